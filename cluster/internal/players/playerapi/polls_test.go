package playerapi

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
)

func TestExcuses(t *testing.T) {
	for _, lenient := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			p := polls{lenient: lenient}
			later := func(want bool, what string) {
				t.Helper()
				time.Sleep(30 * time.Second)
				got, _ := p.handle(t.Context(), "", []controller.Poller{{Ticket: "t", Player: "ann"}})
				if len(got) != 1 || got[0].Excused != want {
					t.Errorf("lenient %v, %s: %+v", lenient, what, got)
				}
			}
			p.excuse("t", []string{"ann"}, netip.Addr{}, time.Now())
			later(true, "before the first poll")
			p.begin("t", "ann", netip.Addr{}, time.Now())(false, 0)
			later(lenient, "after a poll")
			p.begin("t", "ann", netip.Addr{}, time.Now())(true, 0)
			p.excuse("t", []string{"ann"}, netip.Addr{}, time.Now())
			later(false, "after hanging up, although another member has asked for the ticket again")
		})
	}
}

func TestPresence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p polls
		after := func(d time.Duration, want bool, what string) {
			t.Helper()
			time.Sleep(d)
			got, _ := p.handle(t.Context(), "", []controller.Poller{{Ticket: "t", Player: "ann"}})
			if present := len(got) == 1 && !got[0].Away; present != want {
				t.Errorf("%s: present is %v", what, present)
			}
		}
		after(0, false, "before the first poll")
		end := p.begin("t", "ann", netip.Addr{}, time.Now())
		after(maxWait, true, "during a long poll")
		end(false, 0)
		after(pollGrace-time.Second, true, "between two polls")
		after(time.Second, false, "when the next poll is overdue")
		time.Sleep(10 * time.Second)
		p.begin("t", "ann", netip.Addr{}, time.Now())(false, 0)
		after(20*time.Second, true, "a client that pauses for 15 s")
		p.begin("t", "ann", netip.Addr{}, time.Now())(true, 0)
		after(0, false, "after hanging up")
		for range 2 {
			p.begin("t", "ann", netip.Addr{}, time.Now())(false, 15*time.Second)
			after(15*time.Second, true, "at the end of a rest")
		}
		after(pollGrace, false, "when the poll after a rest is overdue")
	})
}
