package lobby

import (
	"testing"
	"time"
)

func (l *lab) seat(player, match string, states ...SeatState) {
	for _, s := range states {
		l.matcher.FollowSeat(SeatReport{player, match, s})
	}
}

// serveFirst lets a wait ahead of b, serves a, and returns the proof of that place.
func (l *lab) serveFirst() int64 {
	since := l.wait("a", "room", 0).Since
	l.clock = l.clock.Add(3 * time.Second)
	l.wait("b", "room", 0)
	l.wantTurns("[a b]", Served)
	l.clock = l.clock.Add(time.Second)
	return since
}

func TestUsedPlaceIsRememberedWhileItsProofIsValid(t *testing.T) {
	l := newLab(t)
	since := l.serveFirst()
	for end := l.clock.Add(usedFor); l.clock.Before(end); l.clock = l.clock.Add(time.Minute) {
		l.matcher.Recount(l.clock)
		if s := l.wait("a", "room", since); s != nil {
			t.Fatalf("a used place: %+v", s)
		}
	}
	l.matcher.Recount(l.clock)
	l.matcher.line.used.use(l.clock, "c", since)
	if s := l.wait("a", "room", since); s != nil {
		t.Errorf("in the older generation: %+v", s)
	}
	for range 2 {
		l.clock = l.clock.Add(usedFor)
		l.matcher.Recount(l.clock)
	}
	if n := l.matcher.UsedPositions(); n != 0 {
		t.Errorf("%d places are kept", n)
	}
}

func TestPlaceIsGivenBackOnce(t *testing.T) {
	for _, back := range []string{"with the proof", "without it", "before the report"} {
		l := newLab(t)
		since, proof := l.serveFirst(), int64(0)
		switch back {
		case "with the proof":
			proof, l.clock = since, l.clock.Add(PositionLife)
			l.wait("b", "room", 0)
		case "before the report":
			proof = l.wait("a", "room", 0).Since
		}
		l.seat("a", "m", SeatLost, SeatGiven, SeatLost, SeatLost)
		if s := l.wait("a", "room", proof); s == nil || s.Since != since {
			t.Fatalf("%s: %+v", back, s)
		}
		l.wantTurns("[a b]", Served)
		l.seat("a", "n", SeatGiven, SeatLost)
		l.seat("a", "m", SeatLost)
		if s := l.wait("a", "room", since); s != nil {
			t.Errorf("%s, a second time: %+v", back, s)
		}
	}
}

func TestPlayerWhoGotInDoesNotGetThePlaceBack(t *testing.T) {
	l := newLab(t)
	since := l.serveFirst()
	l.seat("a", "m", SeatGiven)
	l.seat("a", "another", SeatLost)
	if s := l.wait("a", "room", since); s != nil {
		t.Errorf("for another match: %+v", s)
	}
	l.seat("a", "m", SeatLost, SeatTaken, SeatLost)
	if s := l.wait("a", "room", since); s != nil {
		t.Errorf("after the match has opened again: %+v", s)
	}
}

func TestPlaceIsUsedUpByFreeRoom(t *testing.T) {
	l := newLab(t)
	since := l.clock.Add(-time.Minute).UnixNano()
	l.matcher.Wait(l.clock, "n", Waiter{Player: "a", Since: since, Outcome: Served})
	if s := l.wait("a", "room", since); s != nil {
		t.Errorf("a used place: %+v", s)
	}
}

func TestAbsentPlayerIsForgottenButTheirProofCounts(t *testing.T) {
	l := newLab(t)
	since := l.wait("a", "room", 0).Since
	for _, step := range []struct {
		away  time.Duration
		proof int64
		kept  int
	}{{forgetAfter, 0, 1}, {forgetAfter + time.Second, since, 0}} {
		l.clock = l.clock.Add(step.away)
		l.matcher.Recount(l.clock)
		l.wantTurns("[]")
		if kept := len(l.matcher.line.players); kept != step.kept || l.wait("a", "room", step.proof).Since != since {
			t.Errorf("%+v: %d entries, or the place is lost", step, kept)
		}
	}
}
