package sim

import (
	"bytes"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// switchStep is the switch from replay to state differences, and the first ticks after it.
func switchStep() plannedStep {
	var began time.Time
	return plannedStep{name: "switch to differences", nodes: 3, switches: true,
		begin: func(*stepRun) { began = time.Now() },
		done: func(r *stepRun, _ *guard.Record) bool {
			return r.switched() > 0 && time.Since(began) > 5*r.Conditions.Tick()
		},
	}
}

// switched returns how often the nodes that live have switched a match to differences.
func (r *stepRun) switched() (count uint64) {
	for _, n := range r.Alive() {
		count += n.Operator.Counters().Cluster.Totals["replica_switched"]
	}
	return count
}

// awaitCheck returns when the owner loads a copy of the match, which is the last step before a switch or a return.
func (r *stepRun) awaitCheck() {
	created := make(chan struct{}, 1)
	r.created.Store(&created)
	select {
	case <-created:
	case <-time.After(10 * time.Second):
		r.T.Fatal("the owner does not check the match")
	}
}

// stepsPerTick returns how many nodes run the game logic.
func (r *stepRun) stepsPerTick() int {
	const ticks = 10
	before := r.Book.Steps()
	time.Sleep(ticks * r.Conditions.Tick())
	return (r.Book.Steps() - before + ticks/2) / ticks
}

// checkRunsOnce checks that the match has a standby that does not run its logic, and that no fault is reported.
func (r *stepRun) checkRunsOnce(within time.Duration) {
	if !r.Eventually(within, func() bool { return r.AllProtected() == nil && r.stepsPerTick() == 1 }) {
		r.Fail("%d steps a tick; %v%s", r.stepsPerTick(), r.AllProtected(), r.Dump(r.match))
	}
	for _, n := range r.Alive() {
		errors := nodetest.ClusterErrors(n.Node)
		for _, name := range []string{"replica_divergence", "replica_diverged", "replica_malformed"} {
			if errors[name] > 0 {
				r.Fail("%s counts %s", n.Name, name)
			}
		}
	}
	if r.Log.Has("deterministic") {
		r.Fail("the log blames the game")
	}
}

// The switch needs no snapshot, and players do not notice it.
func TestSimSwitchIsSeamless(t *testing.T) {
	simtest.Seeds(t, 3, func(w *simtest.World) {
		r := prepareStep(w, switchStep())
		snapshots := func() uint64 { return r.nodes[asOwner].Operator.Counters().Cluster.Totals["replica_snapshots"] }
		began := time.Now()
		before, logged := snapshots(), w.Log.String()
		time.Sleep(time.Second)
		r.checkRunsOnce(0)
		if gap := longestGap(r.match.Players[0], began); gap >= 2*w.Conditions.Tick() || snapshots() != before {
			w.Fail("no frame for %v; %d snapshots", gap, snapshots()-before)
		}
		if r.switched() != 1 || w.Log.String() != logged {
			w.Fail("%d switches; logged: %s", r.switched(), w.Log.String()[len(logged):])
		}
		w.CheckHistories()
	})
}

// Unlike TestSimCrashAtEveryMessage, this always tries all messages, and also checks how the match goes on.
func TestSimCrashAtEveryMessageOfTheSwitch(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for role, name := range roleNames[:asSpare] {
		t.Run(name, func(t *testing.T) {
			message := 1
			for more := true; more && !t.Failed(); message++ {
				more = false
				simtest.Share(t, 1, 50, func(w *simtest.World) {
					if r := prepareStep(w, switchStep()); r.crashAt(role, message) {
						more = true
						w.Add()
						r.checkRunsOnce(20 * time.Second)
						w.CheckHistories()
					}
				})
			}
			t.Logf("last message: %d", message-1)
		})
	}
}

// No later owner or standby goes back to the replay.
func TestSimSwitchIsForGood(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		step := switchStep()
		step.nodes = 6
		r := prepareStep(w, step)
		time.Sleep(time.Second)
		for _, change := range []func(*guard.Record){
			func(x *guard.Record) { w.Kill(w.ByID(x.Standby)) },
			func(x *guard.Record) { w.Kill(w.ByID(x.Owner)) },
			func(x *guard.Record) { w.Stop(w.ByID(x.Owner), simtest.Grace) },
		} {
			before := r.record()
			change(before)
			protected := func() bool { x := r.record(); return x.Epoch > before.Epoch && x.Protected }
			if !w.Eventually(10*time.Second, protected) {
				w.Fail("not protected again%s", w.Dump(r.match))
			}
			r.checkRunsOnce(time.Second) // which is too short for a new decision
			time.Sleep(2 * time.Second)
		}
		if r.switched() > 0 {
			w.Fail("a later owner has decided again")
		}
		w.CheckHistories()
	})
}

// padded is a ledger whose state has further bytes that never change.
type padded struct {
	game.Match
	padding []byte
}

func (m padded) Save(b []byte) []byte { return append(m.Match.Save(b), m.padding...) }
func (m padded) Load(b []byte) error  { return m.Match.Load(bytes.TrimSuffix(b, m.padding)) }

func TestSimMatchesThatKeepTheReplay(t *testing.T) {
	heavy := simtest.Conditions{Hz: 10, Load: 0.02}
	for name, c := range map[string]struct {
		simtest.Conditions
		create time.Duration
		size   int
	}{
		"light":             {Conditions: simtest.Conditions{Hz: 10, Load: 0.0002}},
		"large differences": {Conditions: simtest.Conditions{Hz: 10, Load: 0.02, Churn: true}},
		"large state":       {Conditions: heavy, size: 300 << 10},
		"slow New":          {Conditions: heavy, create: 5 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Conditions = c.Conditions
				var copies atomic.Int32
				w.Change = func(config *cluster.Config) {
					create := config.Games[0].New
					config.Games[0].New = func(s game.Setup) (game.Match, error) {
						copies.Add(1)
						time.Sleep(c.create)
						m, err := create(s)
						return padded{m, make([]byte, c.size)}, err
					}
				}
				w.Grow(3)
				r := &stepRun{World: w, nodes: w.Alive(), match: w.Create(w.Nodes[0], 1)}
				time.Sleep(time.Second)
				before := copies.Load()
				time.Sleep(20 * time.Second)
				if steps := r.stepsPerTick(); steps != 2 || r.switched() > 0 {
					w.Fail("%d steps a tick, %d switches", steps, r.switched())
				}
				if tried := copies.Load() > before; tried != (c.create > 0) {
					w.Fail("a load was tried: %t", tried)
				}
			})
		})
	}
}

// The pause after the crash of an owner of expensive matches is at most a fifth longer than with the replay. A pause
// is a whole number of ticks, so this adds up those of crashes at five moments of a tick.
func TestSimSwitchKeepsThePauseOfAFailover(t *testing.T) {
	total := func(churn bool) (sum time.Duration) {
		for moment := range time.Duration(5) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Conditions = simtest.Conditions{Hz: 20, Load: 0.1, Churn: churn}
				r := prepareStep(w, plannedStep{nodes: 3, birth: true, load: 9 * time.Millisecond}) // nearly too slow
				for range 4 {
					w.CreateOn(r.nodes[asOwner], 1)
				}
				time.Sleep(8*time.Second + moment*w.Conditions.Tick()/5)
				if got := r.switched(); churn && got != 0 || !churn && got != 4 {
					w.Fail("%d switches", got)
				}
				began := time.Now()
				w.Kill(r.nodes[asOwner])
				time.Sleep(3 * time.Second)
				for _, p := range w.Players {
					sum += longestGap(p, began)
				}
				w.CheckHistories()
			})
		}
		return sum
	}
	if replay, differences := total(true), total(false); differences > replay*12/10 {
		t.Errorf("the pauses took %v with the replay, and %v with differences", replay, differences)
	}
}
