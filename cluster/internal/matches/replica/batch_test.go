package replica

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/tag"
)

// A batch counts as a whole or not at all.
func TestReceiveBatch(t *testing.T) {
	w := newWorld(t, tag.Game(), 1, 3, nil)
	n := w.join("s")
	w.run(50, false)
	var records []Message
	for range 20 {
		m := *w.nextRecord(n)
		m.Body = bytes.Clone(m.Body)
		records = append(records, m)
	}
	changed := func(i int, change func(*Message)) []Message {
		all := slices.Clone(records)
		change(&all[i])
		return all
	}
	wrongHash := changed(19, func(m *Message) { m.Hash++ })
	for name, batch := range map[string][]Message{
		"no record":       nil,
		"a late start":    records[1:],
		"a gap":           slices.Delete(slices.Clone(records), 5, 6),
		"another epoch":   changed(7, func(m *Message) { m.Epoch++ }),
		"a broken record": changed(7, func(m *Message) { m.Body = []byte{255} }),
		"another hash":    wrongHash,
	} {
		if answer, ok := n.standby.ReceiveBatch(nil, batch); ok || len(answer) > 0 || n.standby.Position().Tick != 50 {
			t.Fatalf("%s: taken, or answered with %x; %+v", name, answer, n.standby.Position())
		}
	}
	answer, ok := n.standby.ReceiveBatch(nil, records[:19])
	ack, err := Parse(answer)
	if !ok || err != nil || ack.Kind != KindAck || ack.Tick != 69 || ack.Hash != w.owner.hashes[69] {
		t.Fatalf("%t, %+v, %v", ok, ack, err)
	}
	if _, state, _ := n.standby.State(nil); loop.StateHash(state) != w.owner.hashes[69] {
		t.Error("the state is not that of the last record")
	}
	var diverged *loop.DivergedError
	_, err = n.standby.Receive(nil, &wrongHash[19])
	if !errors.As(err, &diverged) || diverged.Got != w.owner.hashes[70] {
		t.Errorf("the next record: %v", err)
	}
}
