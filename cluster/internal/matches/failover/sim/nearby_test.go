package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// addInZones starts a node in each of the zones, which may repeat. A blank is a node that names none.
func addInZones(w *simtest.World, zones ...string) {
	for _, zone := range zones {
		w.Change = func(c *cluster.Config) { c.Zone, nodetest.Env(c).NoAllowance = zone, false }
		w.Add()
	}
	w.Grow(0)
}

// playLargeDifferences plays a match with expensive logic, and with differences that are too large for another zone.
func playLargeDifferences(w *simtest.World, zones ...string) *stepRun {
	w.Exact = true
	w.Conditions.Load, w.Conditions.Churn = max(0.3, w.Conditions.Load), true
	addInZones(w, zones...)
	time.Sleep(2 * time.Second) // for the lobby
	r := &stepRun{World: w, nodes: w.Alive(), match: w.CreateOn(w.Nodes[0], 1)}
	time.Sleep(2 * time.Second)
	r.checkReturned(0) // every match begins with the check of determinism
	time.Sleep(18 * time.Second)
	return r
}

func TestSimLargeDifferencesDoNotLeaveTheZone(t *testing.T) {
	for _, zones := range [][]string{{"a", "b", "c"}, {"", "", ""}} {
		simtest.Seeds(t, 1, func(w *simtest.World) {
			r := playLargeDifferences(w, zones...)
			r.checkReturned(0)
			if r.switched() > 0 {
				w.Fail("the match has switched in the zones %q", zones)
			}
		})
	}
}

// A failover has to load the matches that have switched, so only some of those with a slow New do.
func TestSimSlowLoadsStayWithinTheBudget(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Conditions = simtest.Conditions{Hz: 10, Load: 0.04}
		w.Change = func(c *cluster.Config) {
			c.Zone = "a"
			create := c.Games[0].New
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				time.Sleep(22 * time.Millisecond)
				return create(s)
			}
		}
		w.Grow(3)
		time.Sleep(2 * time.Second) // for the lobby
		for range 3 {
			w.CreateOn(w.Nodes[0], 1)
		}
		time.Sleep(7 * time.Second) // later, rebalancing moves a match to a node with a budget of its own
		if got := (&stepRun{World: w}).switched(); got != 2 {
			w.Fail("%d switches", got)
		}
	})
}

// Later owners in the zone keep the differences, and count them.
func TestSimLargeDifferencesSurviveTheirOwner(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		r := playLargeDifferences(w, "a", "a", "a", "a", "a")
		for _, kill := range []bool{true, false} {
			r.checkRunsOnce(0)
			r.replaceOwner(kill)
			r.checkRunsOnce(time.Second) // which is too short for a new decision
			time.Sleep(12 * time.Second)
			if used := w.Hosts(r.match)[0].Operator.Counters().DifferencesUsed; used < 0.004 || used > 0.006 {
				w.Fail("80 kB/s use %v of the budget", used)
			}
		}
		if r.switched() > 0 {
			w.Fail("a later owner has decided again")
		}
		w.CheckHistories()
	})
}

func TestSimLargeDifferencesEndWhenTheStandbyLeavesTheZone(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		r := playLargeDifferences(w, "a", "a", "a")
		r.checkRunsOnce(0)
		addInZones(w, "b")
		r.nodes = w.Alive()
		if !w.Eventually(time.Minute, func() bool { return r.record().Standby == r.nodes[3].ID }) {
			w.Fail("the standby stays in the zone%s", w.Dump(r.match))
		}
		r.checkReturned(2 * time.Second)
		time.Sleep(12 * time.Second)
		for _, n := range r.nodes {
			if used := n.Operator.Counters().DifferencesUsed; used != 0 {
				w.Fail("%s uses %v of its budget", n.Name, used)
			}
		}
		w.CheckHistories()
	})
}
