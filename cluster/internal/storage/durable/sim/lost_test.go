package sim

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// wantOutcomeEverywhere checks what each node says of a match that is over: by id, in the list, and to its players.
func wantOutcomeEverywhere(w *simtest.DiskWorld, m *simtest.Match, want string) {
	for _, n := range w.Alive() {
		status, got := w.Call(n, "GET", "/v1/matches/"+m.ID, "", "")
		if status != http.StatusOK || got["outcome"] != want {
			w.Fail("%s answers %d with the outcome %v, want %s", n.Name, status, got["outcome"], want)
		}
		list, _, _ := n.Results.Results(context.Background(), vocab.ResultQuery{Limit: 100})
		if len(list) != 1 || list[0].Outcome != want {
			w.Fail("%s lists %+v, want %s", n.Name, list, want)
		}
		_, own := n.Players.Ended(context.Background(), m.ID, m.Players[0].ID)
		if own == nil || (string(own.Result) == simtest.OverMessage) != (want == "finished") {
			w.Fail("%s tells a player %+v, want %s", n.Name, own, want)
		}
	}
}

// Both folders with a match's result stay away until its first owner has reported it as lost. Then one comes back.
func TestSimRealResultReplacesLost(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(sim *simtest.World) {
		w := sim.UseDisks(sim.Seed%2 == 0)
		w.Adjust = func(c *cluster.Config) { c.Durable, c.SeatHold = sim.Seed%2 == 0, time.Hour }
		w.BootCluster("", "", "")
		m := w.Create(w.AnyNode(w.Rand), 1)
		time.Sleep(4 * time.Second)
		first := w.Crash(w.Hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		w.Refusing.Store(true)
		away := finishAndCrash(w, m)
		w.Refusing.Store(false)
		w.BootCluster("", "", first)
		if !w.Eventually(absenceLimit+time.Minute, func() bool { return len(w.Outcomes(m.ID)) > 0 }) {
			w.Fail("the match was not reported")
		}
		time.Sleep(time.Second)
		wantOutcomeEverywhere(w, m, "lost")
		back := w.BootCluster(away[sim.Seed%2]) // the owner's, with the delivery, or the backup's, without it
		wantOutcomeEverywhere(w, m, "finished")
		time.Sleep(10 * time.Second)
		w.WantOutcomes(m.ID, "lost", "finished")
		data := w.Crash(back...)
		w.BootCluster(data[:len(data)-1]...)
		time.Sleep(5 * time.Second)
		wantOutcomeEverywhere(w, m, "finished")
	})
}

// A match that its owner gives up shows as abandoned while it waits, and then as lost.
func TestSimAbandonedMatchShows(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := &simtest.DiskWorld{World: sim}
		nodes := w.BootCluster("", "", "")
		m := w.Create(nodes[0], 0)
		time.Sleep(2 * time.Second)
		owner := w.Hosts(m)[0]
		for _, n := range nodes {
			if n != owner {
				w.Kill(n)
			}
		}
		time.Sleep(25 * time.Second)
		k := owner.Operator.Counters()
		_, got := w.Call(owner, "GET", "/v1/problems", "", "")
		if k.Stored["abandoned"] != 1 || k.Exits["given up"] != 1 || !strings.Contains(fmt.Sprint(got), "abandoned") {
			w.Fail("stored: %v, exits: %v, problems: %v", k.Stored, k.Exits, got)
		}
		time.Sleep(11 * time.Minute)
		k = owner.Operator.Counters()
		_, got = w.Call(owner, "GET", "/v1/problems", "", "")
		if k.Stored["abandoned"] != 0 || k.Exits["lost"] != 1 || fmt.Sprint(got["problems"]) != "[]" {
			w.Fail("stored: %v, exits: %v, problems: %v", k.Stored, k.Exits, got)
		}
	})
}
