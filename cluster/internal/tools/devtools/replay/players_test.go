package replay

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

func TestCountsPlayers(t *testing.T) {
	join := func(number uint32, who journal.Join) journal.Event {
		return journal.Event{Kind: game.EventJoin, Player: number, Join: who}
	}
	from := func(number uint32, samples int) journal.Inputs {
		return journal.Inputs{Player: number, Samples: make([]game.Input, samples)}
	}
	p := players{ids: map[string]bool{}, numbers: map[uint32]bool{}}
	for _, step := range []struct {
		what string
		rec  journal.Record
		want int
	}{
		{"one who was there before", journal.Record{Inputs: []journal.Inputs{from(3, 1)}}, 1},
		{"the same, and a spectator of before", journal.Record{Inputs: []journal.Inputs{from(3, 2), from(4, 0)}}, 1},
		{"a newcomer", journal.Record{Events: []journal.Event{join(5, journal.Join{ID: "a"})}, Inputs: []journal.Inputs{from(5, 1)}}, 2},
		{"a spectator", journal.Record{Events: []journal.Event{join(6, journal.Join{ID: "b", Spectator: true})}}, 2},
		{"the newcomer again, and a bot", journal.Record{Events: []journal.Event{join(7, journal.Join{ID: "a"}), join(8, journal.Join{ID: "c", Bot: true})}}, 3},
	} {
		if p.see(&step.rec); p.count() != step.want {
			t.Errorf("%s: %d players, want %d", step.what, p.count(), step.want)
		}
	}
}
