package host

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/loop"
)

func (h *rig) seatsOf(player string) (matches []string) {
	h.t.Helper()
	where := h.Whereabouts(h.t.Context(), PlayerQuery{Player: player, Seats: true, Inbound: true})
	if where.Partial {
		h.t.Fatal("the answer is partial")
	}
	for _, seat := range where.Seats {
		matches = append(matches, seat.Match)
	}
	return matches
}

func TestWhereaboutsOfAnAssignedPlayer(t *testing.T) {
	withHost(t, false, func(h *rig) {
		h.cfg.Peers.Serve(h.Methods()...)
		want := func(player string, matches ...string) {
			h.t.Helper()
			if got := h.seatsOf(player); !slices.Equal(got, matches) {
				h.t.Fatalf("%s has seats in %v, want %v", player, got, matches)
			}
		}
		m1, m2 := h.start("m1"), h.start("m2")
		soon, later := time.Now().Add(5*time.Second), time.Now().Add(time.Minute)
		m1.Reserve(Reservation{Player: "ada", Ticket: "t1", Until: soon}, Reservation{Player: "bob", Until: later})
		m2.Reserve(Reservation{Player: "ada", Ticket: "t2", Until: soon})
		m2.Reserve(Reservation{Player: "ada", Ticket: "t2", Until: later})
		want("ada", "m1", "m2")
		want("bob") // quickplay has only kept a seat
		time.Sleep(10 * time.Second)
		want("ada", "m2")

		h.stop()
		m1.Reserve(Reservation{Player: "late", Until: later})
		if len(h.coming.matches) > 0 {
			h.t.Errorf("the index still has %v", h.coming.matches)
		}
	})
}

func TestAwaitInfoEndsWithItsMatch(t *testing.T) {
	withHost(t, false, func(h *rig) {
		m, began := h.start("m1"), time.Now()
		time.AfterFunc(time.Second, func() { _ = m.Pause(true) })
		i, err := AwaitInfo(h.t.Context(), m.Match.Match, func(i *loop.Info) bool { return i.Paused })
		if late := time.Since(began) - time.Second; err != nil || !i.Paused || late > time.Second/time.Duration(i.Hz) {
			h.t.Fatalf("paused %v, %v late: %v", i.Paused, late, err)
		}
		time.AfterFunc(time.Second, func() { m.Leave(Migrated) })
		if i, err = m.AwaitTick(h.t.Context(), math.MaxUint32); err != nil || i.Outcome != loop.OverMoved {
			h.t.Fatalf("outcome %v: %v", i.Outcome, err)
		}
	})
}

func TestAMatchThatStopsAsEmptyPromisesNoSeat(t *testing.T) {
	withHost(t, false, func(h *rig) {
		m := h.start("m1")
		m.Reserve(Reservation{Player: "ada", Until: time.Now().Add(2 * time.Second)})
		m.StopUnlessAwaited()
		time.Sleep(3 * time.Second)
		if outcome := m.Info().Outcome; outcome != 0 {
			h.t.Fatalf("a match that awaits a player has ended as %v", outcome)
		}
		m.StopUnlessAwaited()
		if m.Reserve(Reservation{Player: "bob", Until: time.Now().Add(time.Minute)}) {
			h.t.Error("a seat is promised before the match's last tick")
		}
		time.Sleep(time.Second)
		if outcome := m.Info().Outcome; outcome != loop.OverEmpty {
			h.t.Errorf("the outcome is %v", outcome)
		}
	})
}
