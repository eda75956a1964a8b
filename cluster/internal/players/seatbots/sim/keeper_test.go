package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game/loop"
)

const shortHold = 20 * time.Second

// withoutDefBots is configure for a game that does not set Def.Bots.
func (c *casual) withoutDefBots(cfg *cluster.Config) {
	c.configure(cfg)
	cfg.Games[0].Bots, cfg.SeatHold = nil, shortHold
}

// standing lets things settle, and returns the cluster's only match, in which three bots must be alone.
func (c *casual) standing() *person {
	c.T.Helper()
	time.Sleep(10 * time.Second)
	var all []*host.Match
	for _, n := range c.Alive() {
		all = append(all, n.Host.All()...)
	}
	if len(all) != 1 {
		c.T.Fatalf("the cluster has %d matches, want 1", len(all))
	}
	p := &person{Match: all[0].ID()}
	c.want(p, "bb b")
	c.wantThinking(true)
	return p
}

func TestSimBotsKeepTheirSeats(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = c.withoutDefBots
		w.Boot("")
		first := c.standing()
		ada := c.enter("ada", "quickplay", object{})
		c.want(first, "bb Pb")
		bob := c.enter("bob", "quickplay", object{})
		c.want(bob, "Pb bb")
		if c.hosted(first).Admits("cy") == nil || c.hosted(first).Info().Entered != 4 {
			w.Fail("a bot gives way")
		}
		ada.Leave()
		bob.Leave()
		time.Sleep(shortHold)
		w.Boot(w.Crash(c.owner(first))[0])
		if c.standing().Match != first.Match {
			w.Fail("the bots have left their match")
		}
		if err := c.hosted(first).Kick(loop.FillerID(3), "out"); err != nil {
			w.T.Fatal(err)
		}
		c.want(first, "bb b")
		c.hosted(first).Stop(loop.OverEmpty)
		if c.standing().Match == first.Match {
			w.Fail("the match has not ended")
		}
	})
}

func TestSimBotsTakeNoPromisedSeat(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = c.withoutDefBots
		w.Boot("")
		var people []*person
		for k := range 20 { // each comes at another moment of the bots' arrival
			people = append(people, c.enter(fmt.Sprint("p", k), "quickplay", object{}))
			time.Sleep(time.Duration(k) * 10 * time.Millisecond)
		}
		time.Sleep(12 * time.Second)
		seated := 0
		for _, m := range c.owner(people[0]).Host.All() {
			for _, p := range m.Info().Roster {
				if p.Online && !p.Bot {
					seated++
				}
			}
		}
		if seated != len(people) {
			w.Fail("%d of %d people play", seated, len(people))
		}
	})
}

func TestSimClusterHasOneStandingMatch(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		c := &casual{World: w}
		w.Change = c.withoutDefBots
		w.Grow(4)
		time.Sleep(shortHold) // for the end of any match that a node has started before it knew the others
		first := c.standing()
		entered := c.hosted(first).Info().Entered
		w.Stop(c.owner(first), simtest.Grace)
		c.standing()
		w.Kill(c.owner(first))
		if c.standing().Match != first.Match || c.hosted(first).Info().Entered != entered {
			w.Fail("the bots have not kept their seats")
		}
		c.hosted(first).Stop(loop.OverEmpty)
		c.standing()
	})
}

func TestSimStandingMatchEndsForPlayersInLine(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		c := &casual{World: w.World}
		w.Adjust = func(cfg *cluster.Config) {
			c.withoutDefBots(cfg)
			cfg.MaxMatches = 1
		}
		w.Boot("")
		c.standing()
		ada := c.enter("ada", "rooms?line=new&wait=12s", object{})
		c.want(ada, "P ")
		ada.Leave()
		time.Sleep(shortHold)
		c.standing()
	})
}
