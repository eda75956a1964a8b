package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// returnStep is the way from state differences back to the replay, and the first ticks after it.
func returnStep() plannedStep {
	var began time.Time
	return plannedStep{name: "return to re-execution", nodes: 3, switches: true, returns: true,
		begin: func(*stepRun) { began = time.Now() },
		done:  func(r *stepRun, _ *guard.Record) bool { return time.Since(began) > 6*r.Conditions.Tick() },
	}
}

// comingTick returns a tick that no copy of the match has stepped.
func (r *stepRun) comingTick() uint32 {
	return r.Hosts(r.match)[0].TickOf(r.match.ID) + 2
}

// shown returns what the admin API says of a match.
func (r *stepRun) shown(m *simtest.Match) vocab.Match { return r.Shown(r.Alive()[0], m.ID) }

// checkReturned checks that the match has a standby that runs its logic, and that no fault is reported.
func (r *stepRun) checkReturned(within time.Duration) {
	replayed := func() bool {
		return r.AllProtected() == nil && r.shown(r.match).Replication == "reexecution" && r.stepsPerTick() == 2
	}
	if !r.Eventually(within, replayed) {
		r.Fail("%d steps a tick; %+v%s", r.stepsPerTick(), r.shown(r.match), r.Dump(r.match))
	}
	for _, n := range r.Alive() {
		errors := nodetest.ClusterErrors(n.Node)
		if errors["replica_divergence"]+errors["replica_diverged"]+errors["replica_malformed"] > 0 {
			r.Fail("%s counts %v", n.Name, errors)
		}
	}
}

// replaceOwner kills or stops the owner, and waits until the match is protected again.
func (r *stepRun) replaceOwner(kill bool) {
	before := r.record()
	if kill {
		r.Kill(r.ByID(before.Owner))
	} else {
		r.Stop(r.ByID(before.Owner), simtest.Grace)
	}
	protected := func() bool { x := r.record(); return x.Owner != before.Owner && x.Protected }
	if !r.Eventually(10*time.Second, protected) {
		r.Fail("not protected again%s", r.Dump(r.match))
	}
	time.Sleep(time.Second)
}

// The way back needs no snapshot, and players do not notice it.
func TestSimReturnIsSeamless(t *testing.T) {
	simtest.Seeds(t, 3, func(w *simtest.World) {
		r := prepareStep(w, returnStep())
		totals := func() map[string]uint64 { return r.nodes[asOwner].Operator.Counters().Cluster.Totals }
		began := time.Now()
		before, logged := totals()["replica_snapshots"], w.Log.String()
		time.Sleep(time.Second)
		r.checkReturned(0)
		if gap := longestGap(r.match.Players[0], began); gap >= 2*w.Conditions.Tick() {
			w.Fail("no frame for %v", gap)
		}
		if now := totals(); now["replica_returned"] != 1 || now["replica_snapshots"] != before {
			w.Fail("%d snapshots before, and now %v", before, now)
		}
		if w.Log.String() != logged || !strings.Contains(r.shown(r.match).ReplicationReason, "outgrown") {
			w.Fail("%+v; logged: %s", r.shown(r.match), w.Log.String()[len(logged):])
		}
		w.CheckHistories()
	})
}

func TestSimCrashAtEveryMessageOfTheReturn(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for role, name := range roleNames[:asSpare] {
		t.Run(name, func(t *testing.T) {
			message := 1
			for more := true; more && !t.Failed(); message++ {
				more = false
				simtest.Share(t, 1, 50, func(w *simtest.World) {
					if r := prepareStep(w, returnStep()); r.crashAt(role, message) {
						more = true
						w.Add()
						r.checkReturned(20 * time.Second)
						w.CheckHistories()
					}
				})
			}
			t.Logf("last message: %d", message-1)
		})
	}
}

// No owner switches again, even if the state is small once more.
func TestSimReturnIsForGood(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 2, func(w *simtest.World) {
		step := returnStep()
		step.nodes = 5
		r := prepareStep(w, step)
		time.Sleep(time.Second)
		r.mishaps.Shrinks.Store(r.comingTick())
		for _, kill := range []bool{true, false} {
			time.Sleep(10 * time.Second)
			r.checkReturned(0)
			r.replaceOwner(kill)
		}
		time.Sleep(10 * time.Second)
		r.checkReturned(0)
		w.CheckHistories()
	})
}

// What the check before the return has missed shows when the standby diverges.
func TestSimDivergenceAfterTheReturnIsReported(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		r := prepareStep(w, returnStep())
		time.Sleep(2 * time.Second)
		r.checkReturned(0)
		r.mishaps.Recalls.Store(r.comingTick())
		time.Sleep(3 * time.Second)
		list := w.Problems(r.nodes[asOwner])
		if m := r.shown(r.match); m.Protected || len(list) != 1 || !strings.Contains(list[0].Text, "Save and Load") {
			w.Fail("%+v; problems: %+v", m, list)
		}
		if list := w.Problems(r.nodes[asStandby]); len(list) != 0 {
			w.Fail("the standby's problems: %+v", list)
		}
	})
}

// Each owner keeps checking a match that has switched.
func TestSimFailedCheckIsReported(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for name, before := range map[string]func(*stepRun){
		"first owner":      func(*stepRun) {},
		"after a crash":    func(r *stepRun) { r.replaceOwner(true) },
		"after a handover": func(r *stepRun) { r.replaceOwner(false) },
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Seeds(t, 2, func(w *simtest.World) {
				step := switchStep()
				step.nodes = 4
				r := prepareStep(w, step)
				time.Sleep(time.Second)
				before(r)
				time.Sleep(25 * time.Second)
				if m := r.shown(r.match); !m.Protected || m.Replication != "differences" || w.Log.Has("Save and Load") {
					w.Fail("before the mistake: %+v", m)
				}
				r.mishaps.Spoils.Store(r.comingTick())
				if !w.Eventually(12*time.Second, func() bool { return !r.shown(r.match).Protected }) {
					w.Fail("still shown as protected")
				}
				owner := w.Hosts(r.match)[0]
				if list := w.Problems(owner); len(list) != 1 || !strings.Contains(list[0].Text, "Save and Load") {
					w.Fail("problems: %+v", list)
				}
				counted := owner.Operator.Counters().Unprotected[host.ReasonFailedCheck]
				if why := r.shown(r.match).Unprotected; counted != 1 || !strings.Contains(why, "spoiled") ||
					!w.Log.Has("Save and Load") {
					w.Fail("%d are counted, for %q", counted, why)
				}
				if !r.plays() {
					w.Fail("the match stands still")
				}

				r.mishaps.Spoils.Store(0)
				next := w.CreateOn(owner, 1)
				time.Sleep(12 * time.Second)
				if m := r.shown(next); m.Replication != "reexecution" || !m.Protected || r.shown(r.match).Protected {
					w.Fail("the next match: %+v", m)
				}
			})
		})
	}
}
