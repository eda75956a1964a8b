package cluster

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
)

// checkReceiver runs at the end of every simulation with a webhook. A receiver that drops repeated ids and was sent
// lost must also get the real result, if any node has or sent one.
func (w *diskWorld) checkReceiver() {
	w.hookMu.Lock()
	sent := slices.Clone(w.hooked)
	w.hookMu.Unlock()
	isReal := func(outcome string) bool { return outcome != "" && outcome != admin.OutcomeLost }
	for _, lost := range sent {
		if lost.Outcome != admin.OutcomeLost {
			continue
		}
		exists := slices.ContainsFunc(sent, func(b hookBody) bool { return b.Match == lost.Match && isReal(b.Outcome) })
		for _, n := range w.alive() {
			r, _ := n.results.Get(lost.Match)
			exists = exists || isReal(r.Outcome)
		}
		received := func() bool { return slices.ContainsFunc(w.outcomes(lost.Match), isReal) }
		if exists && !w.eventually(time.Minute, received) {
			w.fail("match %s has a real result, and the receiver ends with %q", lost.Match, w.outcomes(lost.Match))
		}
	}
}

// wantOutcomeEverywhere checks what each node says of a match that is over: by id, in the list, and to its players.
func (w *diskWorld) wantOutcomeEverywhere(m *simMatch, want string) {
	for _, n := range w.alive() {
		status, got := w.call(n, "GET", "/v1/matches/"+m.id, "", "")
		if status != http.StatusOK || got["outcome"] != want {
			w.fail("%s answers %d with the outcome %v, want %s", n.name, status, got["outcome"], want)
		}
		list, _, _ := n.results.Results(context.Background(), admin.ResultQuery{Limit: 100})
		if len(list) != 1 || list[0].Outcome != want {
			w.fail("%s lists %+v, want %s", n.name, list, want)
		}
		_, own := n.players.Ended(context.Background(), m.id, m.players[0].id)
		if own == nil || (string(own.Result) == simOver) != (want == "finished") {
			w.fail("%s tells a player %+v, want %s", n.name, own, want)
		}
	}
}

// Both folders with a match's result stay away until its first owner has reported it as lost. Then one comes back.
func TestSimRealResultReplacesLost(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 2, func(sim *simWorld) {
		w := sim.useDisks(sim.seed%2 == 0)
		w.adjust = func(c *Config) { c.Durable, c.SeatHold = sim.seed%2 == 0, time.Hour }
		w.bootCluster("", "", "")
		m := w.create(w.anyNode(w.rng), 1)
		time.Sleep(4 * time.Second)
		first := w.crash(w.hosts(m)...)[0]
		time.Sleep(5 * time.Second)
		w.refusing.Store(true)
		away := w.finishAndCrash(m)
		w.refusing.Store(false)
		w.bootCluster("", "", first)
		if !w.eventually(absenceLimit+time.Minute, func() bool { return len(w.outcomes(m.id)) > 0 }) {
			w.fail("the match was not reported")
		}
		time.Sleep(time.Second)
		w.wantOutcomeEverywhere(m, "lost")
		back := w.bootCluster(away[sim.seed%2]) // the owner's, with the delivery, or the backup's, without it
		w.wantOutcomeEverywhere(m, "finished")
		time.Sleep(10 * time.Second)
		w.wantOutcomes(m.id, "lost", "finished")
		data := w.crash(back...)
		w.bootCluster(data[:len(data)-1]...)
		time.Sleep(5 * time.Second)
		w.wantOutcomeEverywhere(m, "finished")
	})
}
