package lobby

import (
	"testing"
	"time"
)

// waitTwice lets a wait for a room before the host does, and later with that place in a ticket against b too.
func (l *lab) waitTwice() (since int64) {
	since = l.wait("a", "room", 0).Since
	l.clock = l.clock.Add(3 * time.Second)
	l.wait("host", "room", 0)
	l.clock = l.clock.Add(3 * time.Second)
	c := add("t", 2, "a", "b")
	c.Add.Polled, c.Add.Since = true, l.clock.UnixNano()
	l.want(c, nil)
	l.matcher.Attend(l.clock, c.Add.ID, Polling, "", 0)
	for _, p := range l.cycle() {
		l.matcher.Park(l.clock, &p, Full)
	}
	if got := l.matcher.Prove(Proof{Ticket: c.Add.ID, Player: "a", Since: since}); got != since {
		l.t.Fatalf("the ticket has arrived at %d, want %d", got, since)
	}
	return since
}

func TestTicketUsesUpThePlaceThatItHasProved(t *testing.T) {
	l := newLab(t)
	since := l.waitTwice()
	l.wait("host", "room", 0)
	l.wantTurns("[ab host]", Served)
	if spot := l.wait("a", "room", since); spot != nil {
		t.Errorf("the place counts again: %+v", spot)
	}
}

func TestTicketLosesAPlaceThatIsUsedElsewhere(t *testing.T) {
	l := newLab(t)
	since := l.waitTwice()
	l.matcher.Wait(l.clock, "n", Waiter{Player: "a", Since: since, Outcome: Served})
	l.wait("host", "room", 0)
	l.matcher.Recount(l.clock)
	l.wantTurns("[host ab]", Served)
}
