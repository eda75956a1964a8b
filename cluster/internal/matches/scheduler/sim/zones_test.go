package sim

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// growZones starts one node in each of the zones, which may repeat.
func growZones(w *simtest.World, zones string) {
	for _, zone := range zones {
		w.Change = func(c *cluster.Config) { c.Zone = string(zone) }
		w.Add()
	}
	w.Grow(0)
}

// zonesOf returns the zones of a match's owner, standby and witness.
func zonesOf(w *simtest.World, m *simtest.Match) (zones string) {
	_, got := w.Call(w.Alive()[0], "GET", "/v1/matches/"+m.ID, "", "")
	for _, role := range []string{"owner", "standby", "witness"} {
		id, _ := got[role].(string)
		_, node := w.Call(w.Alive()[0], "GET", "/v1/nodes/"+id, "", "")
		zone, _ := node["zone"].(string)
		zones += zone
	}
	return zones
}

func wantThreeZones(w *simtest.World, when string) {
	for _, m := range w.Matches {
		if z := zonesOf(w, m); len(z) != 3 || z[0] == z[1] || z[0] == z[2] || z[1] == z[2] {
			w.Fail("%s: match %s is in the zones %q", when, m.ID, z)
		}
	}
}

// Matches survive the loss of one zone after another, because they spread out again when a zone is back.
func TestSimZones(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growZones(w, "aabbcc")
		for range 5 {
			w.Create(w.AnyNode(w.Rand), 1)
		}
		time.Sleep(3 * time.Second)
		wantThreeZones(w, "at the start")
		for _, zone := range []string{"a", "b"} {
			for _, n := range w.Alive() {
				if n.Config.Zone == zone {
					w.Kill(n)
				}
			}
			time.Sleep(12 * time.Second)
			for _, m := range w.Matches {
				w.CheckPlaying(m, true)
				if z := zonesOf(w, m); len(z) != 3 || z[0] == z[1] {
					w.Fail("without zone %s, match %s is in the zones %q", zone, m.ID, z)
				}
			}
			growZones(w, zone+zone)
			time.Sleep(25 * time.Second)
			wantThreeZones(w, "after the return of zone "+zone)
		}
		w.StopAll(w.Alive()[0])
		time.Sleep(25 * time.Second)
		wantThreeZones(w, "after a stop")
		w.Eventually(time.Second, func() bool { return w.Passes(w.CheckHistories) })
		w.CheckHistories()
	})
}

// The new node becomes the witness of every match, in the standby's zone, and then takes its share of the matches.
func TestSimRebalancingKeepsStateInTwoZones(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growZones(w, "ab")
		for range 9 {
			w.CreateOn(w.Nodes[0], 1)
		}
		time.Sleep(2 * time.Second)
		growZones(w, "b")
		for range 60 {
			time.Sleep(500 * time.Millisecond)
			for _, m := range w.Matches {
				if z := zonesOf(w, m); len(z) == 3 && z[0] == z[1] {
					w.Fail("match %s is in the zones %q", m.ID, z)
					return
				}
			}
		}
		if n := w.Nodes[2].Host.Count(); n < 2 {
			w.Fail("the new node owns %d of 9 matches", n)
		}
		w.Eventually(time.Second, func() bool { return w.Passes(w.CheckHistories) })
		w.CheckHistories()
	})
}

// If the witness is the only node in another zone, it changes seats with the standby.
func TestSimLoneNodeOfAZoneBecomesTheStandby(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		growZones(w, "aa")
		m := w.Create(w.Nodes[0], 1)
		wantTwoZones := func(when string) {
			time.Sleep(25 * time.Second)
			if z := zonesOf(w, m); len(z) != 3 || z[0] == z[1] {
				w.Fail("%s: the match is in the zones %q", when, z)
			}
			w.CheckPlaying(m, true)
		}
		time.Sleep(2 * time.Second)
		growZones(w, "b")
		wantTwoZones("after the node has joined")
		w.StopAll(w.Nodes[2])
		time.Sleep(5 * time.Second)
		growZones(w, "b")
		wantTwoZones("after it was replaced")
		w.Eventually(time.Second, func() bool { return w.Passes(w.CheckHistories) })
		w.CheckHistories()
	})
}

// Each attempt with a standby that is too far away costs the players a gap, so it must not be repeated at a fixed rate.
func TestSimDistantZoneIsRarelyTried(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates six minutes")
	}
	t.Run("spare nodes", func(t *testing.T) { tryDistantZone(t, "aaa", "bb") })
	t.Run("only the witness", func(t *testing.T) { tryDistantZone(t, "aa", "b") })
}

func tryDistantZone(t *testing.T, nearZones, farZones string) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		const near, far = time.Millisecond, 65 * time.Millisecond
		var joined atomic.Bool
		nearWays := map[*rand.Rand]bool{} // each direction between two hosts has its own generator
		w.Net.Latency(func(way *rand.Rand) time.Duration {
			if joined.Load() && !nearWays[way] {
				return far
			}
			nearWays[way] = true
			return near
		})
		growZones(w, nearZones)
		m := w.Create(w.Nodes[0], 1)
		time.Sleep(3 * time.Second)
		joined.Store(true)
		growZones(w, farZones)
		time.Sleep(100 * time.Second)
		before := w.Laggards()
		time.Sleep(3 * time.Minute)
		if n := w.Laggards(); before == 0 || n > before {
			w.Fail("distant standbys were given up %d times, and then %d more%s", before, n-before, w.Dump(m))
		}
		w.Net.Latency(func(*rand.Rand) time.Duration { return near })
		time.Sleep(time.Minute)
		if z := zonesOf(w, m); len(z) != 3 || z[:2] != "ab" {
			w.Fail("with a fast network, the match is in the zones %q", z)
		}
	})
}
