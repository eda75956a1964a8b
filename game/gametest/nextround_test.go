package gametest_test

import (
	"reflect"
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestEventsAfterNextRoundAreDeliveredAsQueued(t *testing.T) {
	var got []game.Event
	_, s := enterGame(t, func(t *game.Tick) {
		for _, e := range t.Events {
			got = append(got, game.Event{Kind: e.Kind, Player: e.Player})
		}
	})
	s.Join(game.Player{ID: "b"})
	s.Join(game.Player{ID: "c"})
	s.Step()

	got = nil
	s.Command(3, []byte("lost with its player"))
	s.Leave(3)
	s.Join(game.Player{ID: "d"})
	s.Arrive(game.Arrival{Kind: "door"}, game.Player{ID: "e"})
	s.Command(4, []byte("kept"))
	if err := s.NextRound(); err != nil {
		t.Fatal(err)
	}
	s.Drop(1)
	s.Leave(2)
	s.Leave(5)
	s.Run(2)

	want := []game.Event{
		{Kind: game.EventJoin, Player: 1}, {Kind: game.EventJoin, Player: 2}, {Kind: game.EventJoin, Player: 4},
		{Kind: game.EventJoin, Player: 5}, {Kind: game.EventCommand, Player: 4}, {Kind: game.EventDrop, Player: 1},
		{Kind: game.EventLeave, Player: 2}, {Kind: game.EventLeave, Player: 5},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the game got %v, want %v", got, want)
	}
}
