package cluster

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/failover"
)

// simPlans are what operators do: they move matches, and drain nodes and replace them.
var simPlans = []simFault{
	{"move", func(w *simWorld) func() {
		m, to := w.matches[w.rng.IntN(len(w.matches))], w.pick(2)
		hosts := w.hosts(m)
		if len(hosts) == 0 || to == nil || to == hosts[0] {
			return nil
		}
		h := hosts[0].Node.host.Get(m.id)
		w.quiet.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), failover.MoveTime)
			defer cancel()
			_ = hosts[0].failover.Move(ctx, h, to.id) // it may fail: the match goes on all the same
		})
		return func() {}
	}},
	{"drain", func(w *simWorld) func() {
		n := w.pick(leastNodes + 1)
		if n == nil || n.scheduler.Draining() {
			return nil
		}
		_ = operator{n.Node, n.Node.host}.Drain(context.Background(), n.id)
		return func() {
			if !n.dead && !n.stopped {
				w.killAndReplace(n)()
			}
		}
	}},
}

// TestSimOperator: matches are moved and nodes drained, first in peace, when nothing may be lost, then while things break.
func TestSimOperator(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 2, func(w *simWorld) {
		if w.seed%2 == 0 {
			w.useDisks(true)
		}
		w.populate()
		w.plans = simPlans
		names := []string{}
		for range 6 {
			if p := simPlans[w.rng.IntN(len(simPlans))]; w.breakOne(p) {
				names = append(names, p.name)
			}
		}
		time.Sleep(2 * failover.MoveTime) // the last one may have just begun, and a match that has just moved is not protected yet
		w.checkCalm(true)
		names = append(names, w.chaos(20*time.Second)...)
		if w.disks != nil {
			w.disks.checkAccounts()
		}
		lost := 0
		w.settle(func() { lost = w.checkCalm(false) })
		w.checkHistories()
		w.t.Logf("%s virtual, %d of %d matches lost, %d of %d players misled, %d left waiting, %v", w.clock(), lost, len(w.matches), w.misled, len(w.players), w.waiting, names)
	})
}

// simOver is the result with which an operator ends a match. Players get it as a message too.
const simOver = `"over"`

// TestSimEndings: an operator ends matches while things break. Once that is answered they are over everywhere, go on nowhere, and the result is
// delivered. Every other match continues or has a result too.
func TestSimEndings(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 2, func(w *simWorld) {
		w.useDisks(w.seed%2 == 0)
		w.grow(5)
		for range 6 {
			w.create(w.anyNode(w.rng), 2)
		}
		time.Sleep(2 * time.Second)
		ended := make([]bool, len(w.matches))
		var all sync.WaitGroup
		for i, m := range w.matches {
			rng := w.fork()
			all.Go(func() {
				time.Sleep(time.Duration(rng.Int64N(int64(15 * time.Second))))
				for try := 0; try < 20 && !ended[i]; try++ {
					if n := w.anyNode(rng); n != nil {
						m.asked = true
						ended[i] = w.end(n, m.id, simOver) == nil
					}
					time.Sleep(500 * time.Millisecond)
				}
			})
		}
		names := w.trouble(15*time.Second, "kill", "stop", "cut", "loss", "isolate", "partition")
		all.Wait()
		done := 0
		checkEndings := func() {
			done = 0
			for i, m := range w.matches {
				if ended[i] {
					done++
					w.checkEnding(m)
				}
			}
		}
		w.settle(checkEndings)
		w.disks.checkAccounts()
		w.settle(checkEndings) // with all data folders back
		w.checkHistories()
		w.t.Logf("%s virtual, %d of %d ends were answered, faults %v", w.clock(), done, len(w.matches), names)
	})
}

// checkEnding checks a match whose end was answered. Its players may wait while its result is only in a folder that is
// away.
func (w *simWorld) checkEnding(m *simMatch) {
	if hosts := w.hosts(m); len(hosts) > 0 {
		w.fail("match %s still runs on %d nodes%s", m.id, len(hosts), w.dump(m))
	}
	for _, n := range w.alive() {
		if r, ok := n.router.Record(m.id); ok && r.Live() {
			w.fail("match %s: %s has the record %+v", m.id, n.name, r)
		}
	}
	known := len(w.disks.away) == 0 || slices.ContainsFunc(w.alive(), func(n *simNode) bool {
		return n.results.HasEnded(m.id)
	})
	for _, p := range m.players {
		if over, _ := p.over(); !over && known {
			w.fail("match %s is over, player %s was not told", m.id, p.id)
		}
	}
	w.disks.wantOutcomes(m.id, "finished")
}

// TestSimTwoNodes: what a cluster of two does under each setting. Silence ends no match and makes none run twice, also where each node is out of
// the other's reach: the owner goes on alone. When a node dies, those that it owned go on with the setting available, and are lost with the
// setting safe; all others go on.
func TestSimTwoNodes(t *testing.T) {
	for _, policy := range []TwoNodes{TwoNodesSafe, TwoNodesAvailable} {
		t.Run(string(policy), func(t *testing.T) {
			seeds(t, 1, func(w *simWorld) { w.twoNodes(policy) })
		})
	}
}

func (w *simWorld) twoNodes(policy TwoNodes) {
	w.change = func(c *Config) { c.TwoNodes = policy }
	w.grow(2)
	for range 4 {
		w.create(w.anyNode(w.rng), 2)
	}
	time.Sleep(3 * time.Second)
	names := []string{}
	for len(names) < 4 {
		f := simFaults[w.rng.IntN(len(simFaults))]
		if f.name != "cut" && f.name != "loss" { // the others need more nodes
			f = simFault{"pause", func(w *simWorld) func() {
				n := w.pick(2)
				w.pause(n, true)
				return func() { w.pause(n, false) }
			}}
		}
		if mend := f.do(w); mend != nil {
			names = append(names, f.name)
			time.Sleep(time.Duration(w.rng.Int64N(int64(4 * time.Second))))
			mend()
			time.Sleep(8 * time.Second)
		}
	}
	w.checkEach(w.matches)
	if policy == TwoNodesAvailable && !w.eventually(40*time.Second, func() bool { return w.allProtected() == nil }) { // a node that was slow again and again stands by after 30 s
		w.fail("%v", w.allProtected())
	}
	victim := w.pick(2)
	var stay []*simMatch
	for _, m := range w.matches {
		if h := w.hosts(m); policy == TwoNodesAvailable || len(h) == 1 && h[0] != victim {
			stay = append(stay, m)
		}
	}
	w.kill(victim)
	time.Sleep(3 * time.Second)
	w.add()
	w.settle(func() {
		for _, m := range w.matches {
			if len(w.hosts(m)) == 0 {
				w.checkLost(m)
			}
		}
		w.checkEach(stay)
	})
	w.checkHistories()
	w.t.Logf("%s virtual, %d of %d matches went on, faults %v", w.clock(), len(stay), len(w.matches), names)
}

// checkEach checks that each of some matches runs on one node and that its players play.
func (w *simWorld) checkEach(matches []*simMatch) {
	for _, m := range matches {
		if hosts := w.hosts(m); len(hosts) != 1 {
			w.fail("match %s runs on %d nodes%s", m.id, len(hosts), w.dump(m))
			continue
		}
		w.checkPlaying(m, true)
	}
}
