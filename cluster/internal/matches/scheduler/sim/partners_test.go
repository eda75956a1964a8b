package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// strangers counts the matches whose standby is not a partner of their owner.
func strangers(w *simtest.World) (count int) {
	for _, n := range w.Alive() {
		partners := n.Scheduler.SettledPartners()
		for _, m := range n.Host.All() {
			if p, _ := m.Protection(); !p.Protected || !slices.Contains(partners, p.Standby) {
				count++
			}
		}
	}
	return count
}

// Matches have partners as standbys, use other nodes while all partners are down, and return to partners afterwards.
func TestSimPartners(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growZones(w, "abcabcabcabc")
		time.Sleep(45 * time.Second)
		for range 24 {
			w.Create(w.AnyNode(w.Rand), 0)
		}
		if time.Sleep(time.Second); strangers(w) > 0 {
			w.Fail("%d new matches have a standby that is no partner", strangers(w))
		}

		owner := w.Nodes[0]
		partners := owner.Scheduler.SettledPartners()
		for _, id := range partners {
			w.Net.Cut(owner.Machine, w.ByID(id).Machine, true)
		}
		standby, _, _ := owner.Scheduler.Companions("m", scheduler.Want{Standby: true})
		if standby == "" || slices.Contains(partners, standby) {
			w.Fail("without the partners %v, the standby is %q", partners, standby)
		}
		w.Net.Heal()
		time.Sleep(10 * time.Second)

		w.Stop(w.Nodes[1], 10*time.Second)
		time.Sleep(10 * time.Second)
		w.Kill(w.Nodes[2])
		time.Sleep(10 * time.Second)
		growZones(w, "bc")
		if !w.Eventually(2*time.Minute, func() bool { return strangers(w) == 0 && w.AllProtected() == nil }) {
			w.Fail("%d matches have kept a standby that is no partner: %v", strangers(w), w.AllProtected())
		}
		time.Sleep(25 * time.Second)
		wantThreeZones(w, "in the end")
		for _, n := range w.Alive() {
			copies := 0
			for _, m := range w.Matches {
				if n.Failover.Copied(m.ID) {
					copies++
				}
			}
			if copies != n.Failover.Copies() {
				w.Fail("%s has %d copies, and counts %d", n.Name, copies, n.Failover.Copies())
			}
		}
	})
}
