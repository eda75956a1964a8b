package replica

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

// A receiver replays the ticks of a pause like any others.
func TestPausedTicksGoAsRecords(t *testing.T) {
	var messages, snapshots [][]byte
	def := drift(0, true, false)
	o := newOwner(t, def, rand.New(rand.NewPCG(1, 1)), 2, func(c *SourceConfig) {
		c.Out = func(_ string, b []byte) bool { messages = append(messages, slices.Clone(b)); return true }
		c.Bulk = func(_ string, b []byte) { snapshots = append(snapshots, b) }
	})
	standby, sent := newStandby(t, def, nil), ""
	answer := func(b []byte, err error) {
		if m, bad := Parse(b); err == nil && bad == nil {
			err = o.src.Receive("s", &m)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	o.src.Add("s")
	postpone, pause := journal.PostponeEvent(), journal.Event{Kind: journal.EventPause, Number: 1}
	resume := journal.Event{Kind: journal.EventPause}
	for _, events := range [][]journal.Event{nil, nil, nil, {pause}, {postpone}, {postpone, resume}, nil, {pause},
		{postpone}} {
		if o.core.Paused() { // a quiet tick, which goes with the next one
			quiet := &journal.Record{Tick: o.core.Tick() + 1, Events: []journal.Event{postpone}}
			answer(nil, o.core.Apply(quiet))
			quiet.Hash = o.core.Hash()
			o.src.Defer(quiet)
		}
		o.apply(t, &journal.Record{Tick: o.core.Tick() + 1, Events: events})
		for ; len(snapshots) > 0; snapshots = snapshots[1:] {
			snap, _ := ParseSnapshot(snapshots[0])
			sent += "S"
			answer(standby.Swap(nil, snap))
		}
		for ; len(messages) > 0; messages = messages[1:] {
			m, _ := Parse(messages[0])
			sent += map[Kind]string{KindRecord: "r", KindDiff: "d"}[m.Kind]
			answer(standby.Receive(nil, &m))
		}
	}
	_, over, err := standby.Promote()
	if !strings.HasSuffix(sent, "rrrrrrrrr") || err != nil || over.Hash != o.core.Hash() || over.Inexact {
		t.Errorf("sent %s; tick %d, inexact %v, error %v", sent, over.Tick, over.Inexact, err)
	}
}
