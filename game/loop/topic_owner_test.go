package loop

import (
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestPublicationThatStallsAMatchIsDroppedForTheOthers(t *testing.T) {
	first, second := openAgora(t, nil), openAgora(t, nil)
	for _, text := range []string{`{"Text":"panic"}`, `{"Text":"hang"}`, `{"Text":"fine"}`} {
		d, err := NewDelivery(game.Publication{TopicKey: talk.Of("global"), Data: []byte(text)})
		first.must(err)
		first.must(first.Deliver(d))
		first.must(second.Deliver(d))
	}
	first.run(1)
	second.run(1)
	second.expectHeard("global fine")
	second.expectCounts(map[string]uint64{"failed": 2})
	if first.hangs != 1 || second.hangs != 0 || second.cfg.Stats.Panics.Load() != 1 {
		t.Errorf("the handler has hung %d and %d times", first.hangs, second.hangs)
	}
}
