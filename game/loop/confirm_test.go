package loop

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// banker changes the save of the first player in tick 3, and ignores commands.
type banker struct{ diary }

func (banker) Step(t *game.Tick) {
	if t.N == 3 {
		t.Save(1, []byte("interest"))
	}
}

func TestTicksWithCommandsAndSavesConfirm(t *testing.T) {
	def := game.Def{Name: "bank", Version: 1, Saves: true}
	def.New = func(game.Setup) (game.Match, error) { return banker{}, nil }
	c, err := NewCore(def, journal.Header{Game: "bank", Version: 1, Hz: 30, Every: 1, Seats: 1, Format: journal.Latest(),
		Store: true})
	if err != nil {
		t.Fatal(err)
	}
	command := journal.Event{Kind: game.EventCommand, Player: 1, Number: 1, Data: []byte("x")}
	for _, tick := range []struct {
		what   string
		events []journal.Event
		want   bool
	}{
		{"a join", []journal.Event{{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a", Lease: 1}}}, false},
		{"nothing", nil, false},
		{"a change of a save", nil, true},
		{"a save that waits for the store", nil, false},
		{"a pause", []journal.Event{{Kind: journal.EventPause, Number: 1}}, false},
		{"a command that waits", []journal.Event{command}, true},
		{"a command that has waited", []journal.Event{{Kind: journal.EventPause}}, true},
	} {
		rec := &journal.Record{Tick: c.Tick() + 1, Events: tick.events}
		if err := c.Apply(rec); err != nil || c.Confirms(rec) != tick.want {
			t.Errorf("%s: confirms %t, error %v", tick.what, c.Confirms(rec), err)
		}
	}
}
