package contest

import (
	"fmt"
	"testing"

	"github.com/overtime-server/overtime/game/journal"
)

func TestOptionsOutlastAReservationAndAFlood(t *testing.T) {
	var s State
	tick := &Tick{Facts: Facts{Head: &journal.Header{Hz: 10, Seats: 2}, N: 1}}
	s.KeepOptions(tick, "ada", false, `{"skin":1}`)
	s.Reserve(tick, Reservation{Player: "ada", Until: 300})
	for i := range 1000 {
		s.KeepOptions(tick, fmt.Sprint(i), true, `{"skin":2}`)
	}
	if len(s.options) != 2+spareOptions || s.Options("999", true) == "" || s.Options("999", false) != "" {
		t.Errorf("%d options are kept, and %q for the last spectator", len(s.options), s.Options("999", true))
	}
	for _, c := range []struct {
		tick uint32
		want string
	}{{6000, `{"skin":1}`}, {7000, ""}} {
		s.ExpireReservations(c.tick)
		if got := s.Options("ada", false); got != c.want {
			t.Errorf("tick %d: %q, want %q", c.tick, got, c.want)
		}
	}
}
