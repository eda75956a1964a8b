package results

import (
	"testing"

	"github.com/overtime-server/overtime/game/loop"
)

func TestEventIDs(t *testing.T) {
	e := loop.Emitted{Tick: 310, Index: 1, Name: "12345678", Data: []byte("9")}
	seen := map[string]bool{"event-m-310-1-e3069283": true} // as v0.4.0 names it
	for e.Timeline = range 3 {
		id := NewEvent("m", "g", e).ID
		if seen[id] != (e.Timeline == 0) {
			t.Errorf("the id in timeline %d is %s", e.Timeline, id)
		}
		seen[id] = true
	}
}
