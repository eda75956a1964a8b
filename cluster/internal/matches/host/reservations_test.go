package host

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

func TestAPlayerWhoComesAndGoesBetweenTwoInfosHasUsedTheirReservation(t *testing.T) {
	m, until := &Match{reserved: &reservations{over: true}}, time.Now().Add(time.Hour) // so it needs no index
	m.reserved.add([]Reservation{
		{Player: "kicked", Until: until},
		{Player: "left", Ticket: "t1", Until: until},
		{Player: "loads", Ticket: "t2", Until: until},
		{Player: "returns", Until: until},
	})
	pending, used := m.Reservations(&loop.Info{Removed: []string{"kicked"}, Lineup: game.Lineup{
		{ID: "left", Status: game.StatusGone},
		{ID: "loads", Status: game.StatusExpected},
		{ID: "returns", Status: game.StatusGone},
	}})
	slices.Sort(used)
	if !slices.Equal(used, []string{"kicked", "left"}) || len(pending) != 2 || m.Awaited() != 2 {
		t.Errorf("%v have used theirs; %d are awaited: %+v", used, m.Awaited(), pending)
	}
}
