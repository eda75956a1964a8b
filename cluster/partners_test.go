package cluster

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/scheduler"
)

// strangers counts the matches whose standby is not a partner of their owner.
func (w *simWorld) strangers() (count int) {
	for _, n := range w.alive() {
		partners := n.scheduler.SettledPartners()
		for _, m := range n.Node.host.All() {
			if p, _ := m.Protection(); !p.Protected || !slices.Contains(partners, p.Standby) {
				count++
			}
		}
	}
	return count
}

// Matches have partners as standbys, use other nodes while all partners are down, and return to partners afterwards.
func TestSimPartners(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.growZones("abcabcabcabc")
		time.Sleep(45 * time.Second)
		for range 24 {
			w.create(w.anyNode(w.rng), 0)
		}
		if time.Sleep(time.Second); w.strangers() > 0 {
			w.fail("%d new matches have a standby that is no partner", w.strangers())
		}

		owner := w.nodes[0]
		partners := owner.scheduler.SettledPartners()
		for _, id := range partners {
			w.net.Cut(owner.host, w.byID(id).host, true)
		}
		standby, _, _ := owner.scheduler.Companions("m", scheduler.Want{Standby: true})
		if standby == "" || slices.Contains(partners, standby) {
			w.fail("without the partners %v, the standby is %q", partners, standby)
		}
		w.net.Heal()
		time.Sleep(10 * time.Second)

		w.stop(w.nodes[1], 10*time.Second)
		time.Sleep(10 * time.Second)
		w.kill(w.nodes[2])
		time.Sleep(10 * time.Second)
		w.growZones("bc")
		if !w.eventually(2*time.Minute, func() bool { return w.strangers() == 0 && w.allProtected() == nil }) {
			w.fail("%d matches have kept a standby that is no partner: %v", w.strangers(), w.allProtected())
		}
		time.Sleep(25 * time.Second)
		w.wantThreeZones("in the end")
		for _, n := range w.alive() {
			copies := 0
			for _, m := range w.matches {
				if n.failover.Copied(m.id) {
					copies++
				}
			}
			if copies != n.failover.Copies() {
				w.fail("%s has %d copies, and counts %d", n.name, copies, n.failover.Copies())
			}
		}
	})
}
