package host

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/rooms"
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

// A node answers with its own method, or like one of v0.4.0.
func TestWhereaboutsOfAnAssignedPlayer(t *testing.T) {
	for _, legacy := range []bool{false, true} {
		withHost(t, false, func(h *rig) {
			methods := h.Methods()
			if legacy {
				delete(methods, playerMethod)
			}
			h.cfg.Peers.Serve(methods)
			want := func(player string, matches ...string) {
				h.t.Helper()
				if got := h.seatsOf(player); !slices.Equal(got, matches) {
					h.t.Fatalf("legacy %v: %s has seats in %v, want %v", legacy, player, got, matches)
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
}

// Nodes of v0.4.0 pass this answer on to players as it is.
func TestLegacyAnswerHasRoomCodes(t *testing.T) {
	withHost(t, false, func(h *rig) {
		id := rooms.NewID()
		h.start(id).Reserve(Reservation{Player: "ada", Ticket: "t1", Until: time.Now().Add(time.Minute)})
		got, err := h.Methods()["seated"](h.t.Context(), "old", []byte(`"ada"`))
		if err != nil || !strings.Contains(string(got), `"code":"`+rooms.Code(id)+`"`) {
			h.t.Fatalf("%s, %v", got, err)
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
