package cluster

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"
)

// useDisks gives all nodes a data folder and a webhook, and lets the faults of the schedule restart nodes on them.
func (w *simWorld) useDisks(durable bool) *diskWorld {
	w.disks = &diskWorld{simWorld: w, adjust: func(c *Config) { c.Durable = durable }}
	w.change = w.disks.configure
	return w.disks
}

// replace starts a node in place of one that used a data folder: usually on that folder, and else on a new one.
func (w *diskWorld) replace(data string) {
	if w.rng.IntN(4) == 0 {
		w.away, data = append(w.away, data), ""
	}
	w.boot(data)
}

// outcomes returns the distinct results that the webhook has received of a match.
func (w *diskWorld) outcomes(match string) (list []string) {
	for _, b := range w.delivered(match) {
		if b.Type == "" {
			list = append(list, b.Outcome)
		}
	}
	return list
}

// stored reports whether any data folder has a file of a match, or its result.
func (w *diskWorld) stored(match string) bool {
	folders := slices.Clone(w.away)
	for _, n := range w.alive() {
		folders = append(folders, n.cfg.Data)
	}
	return slices.ContainsFunc(folders, func(data string) bool {
		_, err := os.Stat(matchFile(data, match))
		results, _ := os.ReadFile(data + "/results.jsonl")
		return err == nil || slices.Contains(w.away, data) && bytes.Contains(results, []byte(match))
	})
}

// unaccounted says which match is not in exactly one place: on a node, or at the webhook. With orStored it may be in a
// data folder instead.
func (w *diskWorld) unaccounted(orStored bool) error {
	for _, m := range w.matches {
		hosts, outcomes := len(w.hosts(m)), w.outcomes(m.id)
		if n := hosts + len(outcomes); n > 1 || n == 0 && !(orStored && w.stored(m.id)) {
			return fmt.Errorf("match %s runs on %d nodes, and has the results %q%s", m.id, hosts, outcomes,
				w.beliefs(m))
		}
	}
	return nil
}

// checkAccounts checks, after the last fault, that each match runs, is stored or has one result. It then brings back
// all data folders, after which none may stay stored.
func (w *diskWorld) checkAccounts() {
	time.Sleep(30 * time.Second)
	if !w.eventually(30*time.Second, func() bool { return w.unaccounted(true) == nil }) {
		w.fail("a minute after the last fault: %v", w.unaccounted(true))
	}
	for _, data := range w.away {
		w.boot(data)
	}
	w.away = nil
	time.Sleep(15 * time.Second)
	if !w.eventually(75*time.Second, func() bool { return w.unaccounted(false) == nil }) {
		w.fail("with all data folders back: %v", w.unaccounted(false))
	}
}

// someNodes returns up to n nodes that run, at random.
func (w *simWorld) someNodes(n int) []*simNode {
	nodes := slices.DeleteFunc(w.alive(), func(x *simNode) bool { return x.paused })
	w.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes[:min(n, len(nodes))]
}

// upTo returns a random duration. Short ones are as likely as long ones, so that faults also hit within milliseconds.
func (w *simWorld) upTo(limit time.Duration) time.Duration {
	return time.Duration(w.rng.Int64N(int64(limit>>(3*w.rng.IntN(4))) + 1))
}

// each applies a fault to some nodes, with a pause of up to spread between them.
func each(count int, spread time.Duration, fault func(w *simWorld, n *simNode) (mend func())) func(*simWorld) func() {
	return func(w *simWorld) func() {
		var mends []func()
		for _, n := range w.someNodes(count) {
			mends = append(mends, fault(w, n))
			time.Sleep(w.upTo(spread))
		}
		return func() {
			w.rng.Shuffle(len(mends), func(i, j int) { mends[i], mends[j] = mends[j], mends[i] })
			for _, mend := range mends {
				mend()
				time.Sleep(w.upTo(4 * time.Second))
			}
		}
	}
}

func stopGracefully(w *simWorld, n *simNode) func() { return w.stopAndReplace(n, 10*time.Second) }

// severeFaults may leave any number of nodes. Those whose names begin with "stop" or "cut" end no process by force.
var severeFaults = []simFault{
	{"stop one", each(1, 0, stopGracefully)},
	{"stop two", each(2, 2*time.Second, stopGracefully)},
	{"stop all", each(99, 2*time.Second, stopGracefully)},
	{"kill one", each(1, 0, (*simWorld).killAndReplace)},
	{"kill two", each(2, 2*time.Second, (*simWorld).killAndReplace)},
	{"kill all", each(99, time.Second, (*simWorld).killAndReplace)},
	{"hang and kill", each(1, 0, func(w *simWorld, n *simNode) func() {
		w.pause(n, true)
		time.Sleep(w.upTo(8 * time.Second))
		return w.killAndReplace(n)
	})},
	{"freeze", each(1, 0, func(w *simWorld, n *simNode) func() {
		w.pause(n, true)
		return func() { w.pause(n, false) }
	})},
	{"cut one off", each(1, 0, func(w *simWorld, n *simNode) func() { n.host.Isolate(); return w.net.Heal })},
	{"cut all apart", each(99, 0, func(w *simWorld, n *simNode) func() { n.host.Isolate(); return w.net.Heal })},
	{"cut in two", func(w *simWorld) func() { return w.split(false) }},
}

// outage lets a fault last for a moment, or until owners without a quorum have given their matches up.
func (w *simWorld) outage() {
	time.Sleep([]time.Duration{w.upTo(8 * time.Second), 22 * time.Second}[w.rng.IntN(2)])
}

// A second fault hits a durable cluster during the first, or while it recovers from that. Afterwards every match runs
// or has one result, and nothing that a player saw was taken back.
func TestSimTwoFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 6, func(sim *simWorld) {
		w := sim.useDisks(true)
		w.populateCluster(3 + w.rng.IntN(5)/3*2)
		first, second := severeFaults[w.rng.IntN(len(severeFaults))], severeFaults[w.rng.IntN(len(severeFaults))]
		mend, during := first.do(sim), w.rng.IntN(2) == 0
		if w.outage(); !during {
			mend()
			time.Sleep(w.upTo(8 * time.Second))
		}
		mendSecond := second.do(sim)
		if w.outage(); during {
			mend()
		}
		mendSecond()
		replaced := len(w.away) > 0
		w.checkAccounts()
		w.checkHistories()
		lost := 0
		for _, m := range w.matches {
			lost += len(w.outcomes(m.id))
		}
		gentle := func(f simFault) bool { return f.name[:3] == "sto" || f.name[:3] == "cut" || f.name == "freeze" }
		if lost > 0 && gentle(first) && gentle(second) && !replaced {
			w.fail("%d matches were lost although no process was killed and no folder was missing", lost)
		}
		w.t.Logf("%s virtual, %q and then %q (during: %v), %d matches lost", w.clock(), first.name, second.name, during,
			lost)
	})
}

// Matches end between two faults and during the second one. None gets a second result.
func TestSimEndingsBetweenTwoFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
	}
	seeds(t, 2, func(sim *simWorld) {
		w := sim.useDisks(sim.seed%2 == 0)
		w.populateCluster(3 + w.rng.IntN(2)*2)
		var mends []func()
		for range 2 {
			mends = append(mends, severeFaults[w.rng.IntN(len(severeFaults))].do(sim))
			w.endSome()
			w.outage()
			w.endSome()
		}
		for _, mend := range mends {
			mend()
			time.Sleep(w.upTo(20 * time.Second))
		}
		w.checkAccounts()
	})
}

// endSome asks the owners of about a third of the running matches to end them.
func (w *simWorld) endSome() {
	for _, m := range w.matches {
		if hosts := w.hosts(m); len(hosts) > 0 && !hosts[0].paused && w.rng.IntN(3) == 0 {
			w.quiet.Go(func() { _ = w.end(hosts[0], m.id, simOver) }) // the accounts hold whether it succeeds or not
		}
	}
	time.Sleep(w.upTo(2 * time.Second))
}
