package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

var crashEvery = flag.Int("crashevery", 7, "TestSimCrashAtEveryMessage kills each node at one in so many messages")

// The roles of nodes before a planned step.
const (
	asOwner = iota
	asStandby
	asWitness
	asSpare
)

var roleNames = [...]string{"owner", "standby", "witness", "spare"}

// plannedStep is something that a cluster does to a match without any fault.
type plannedStep struct {
	name    string
	nodes   int
	begin   func(*stepRun)
	done    func(*stepRun, *guard.Record) bool
	birth   bool          // the match does not exist before
	inexact bool          // it is replicated by state differences
	load    time.Duration // that the game's New takes
	upgrade bool          // all nodes but the owner have a version of the game that the owner cannot load

	switches bool // the step begins just before the match's expensive logic makes it switch to differences
	returns  bool // it begins just before the state of such a match outgrows them
}

func moveTo(role int, name string, nodes int) plannedStep {
	return plannedStep{name: name, nodes: nodes,
		begin: func(r *stepRun) {
			from := r.nodes[asOwner]
			h := from.Host.Get(r.match.ID)
			r.Stopping.Go(func() { _ = from.Failover.Move(context.Background(), h, r.nodes[role].ID) })
		},
		done: func(r *stepRun, now *guard.Record) bool { return now.Owner == r.nodes[role].ID },
	}
}

func stopOf(role, nodes int) plannedStep {
	return plannedStep{name: fmt.Sprintf("stop of the %s of %d", roleNames[role], nodes), nodes: nodes,
		begin: func(r *stepRun) { r.Stop(r.nodes[role], simtest.Grace) },
		done: func(r *stepRun, now *guard.Record) bool {
			return !slices.Contains([]string{now.Owner, now.Standby, now.Witness}, r.nodes[role].ID)
		},
	}
}

func plannedSteps() []plannedStep {
	birth := plannedStep{name: "birth", nodes: 3, birth: true,
		begin: func(r *stepRun) { r.match = r.CreateOn(r.nodes[asOwner], 1) },
		done:  func(r *stepRun, now *guard.Record) bool { return now.Protected && r.seen() },
	}
	slowBirth, slowStop := birth, stopOf(asOwner, 4)
	slowBirth.name, slowBirth.load = "birth of a large level", 800*time.Millisecond
	slowStop.name, slowStop.load = "stop of the owner of a large level", 1200*time.Millisecond
	inexact := moveTo(asStandby, "handover by differences", 3)
	inexact.inexact, inexact.load = true, 800*time.Millisecond
	upgrade := moveTo(asStandby, "handover to a new version", 3)
	upgrade.upgrade = true
	upgrade.done = func(r *stepRun, now *guard.Record) bool { return now.Standby == r.nodes[asWitness].ID }
	switching := moveTo(asStandby, "handover during the switch to differences", 3)
	switching.switches = true
	returning := moveTo(asStandby, "handover during the return to re-execution", 3)
	returning.switches, returning.returns = true, true
	return []plannedStep{
		birth, slowBirth, inexact, upgrade, slowStop, switching, returning,
		moveTo(asStandby, "handover", 3), moveTo(asWitness, "migration to the witness", 3),
		moveTo(asSpare, "migration", 4),
		stopOf(asOwner, 3), stopOf(asStandby, 3), stopOf(asWitness, 3),
		stopOf(asOwner, 4), stopOf(asStandby, 4), stopOf(asWitness, 4),
	}
}

// stepRun is one run of a planned step.
type stepRun struct {
	*simtest.World
	step      plannedStep
	match     *simtest.Match
	nodes     []*simtest.Node               // by role
	onMessage atomic.Pointer[func()]        // is called before a node takes a message about the match
	created   atomic.Pointer[chan struct{}] // hears of the next call of the game's New
	mishaps   simtest.Mishaps
}

func prepareStep(w *simtest.World, step plannedStep) *stepRun {
	r := &stepRun{World: w, step: step}
	w.Exact = !step.inexact
	if step.switches {
		w.Conditions.Load, w.Conditions.Churn = max(0.3, w.Conditions.Load), false
	}
	w.Change = func(c *cluster.Config) {
		def := &c.Games[0]
		if step.upgrade && w.Started > 1 {
			def.Version, def.Loads, def.MinRollback = 2, []uint32{1}, 2
		}
		if step.switches {
			r.mishaps.Apply(def)
		}
		create := def.New
		def.New = func(s game.Setup) (game.Match, error) {
			if c := r.created.Swap(nil); c != nil {
				*c <- struct{}{}
			}
			time.Sleep(step.load)
			return create(s)
		}
		nodetest.Env(c).Receiving = func(kind uint8) {
			if f := r.onMessage.Load(); f != nil && (kind == failover.KindOwnership || kind == failover.KindJournal) {
				(*f)()
			}
		}
	}
	w.Grow(step.nodes)
	time.Sleep(2 * time.Second) // for the lobby
	r.nodes = w.Alive()
	if step.birth {
		return r
	}
	r.match = w.CreateOn(r.nodes[0], 1)
	if !w.Eventually(10*time.Second, func() bool { return w.AllProtected() == nil && r.seen() }) {
		w.T.Fatalf("the match does not start: %v", w.AllProtected())
	}
	record := r.record()
	for role, id := range []string{record.Owner, record.Standby, record.Witness} {
		i := slices.Index(r.nodes, w.ByID(id))
		r.nodes[role], r.nodes[i] = r.nodes[i], r.nodes[role]
	}
	if step.switches {
		r.awaitCheck()
	}
	if step.returns {
		time.Sleep(time.Second)
		r.mishaps.Grows.Store(r.comingTick())
		r.awaitCheck()
	}
	return r
}

// record returns the latest record of any owner.
func (r *stepRun) record() *guard.Record {
	latest := &guard.Record{}
	for _, n := range r.nodes {
		if x := n.Failover.Record(r.match.ID); x != nil && x.Epoch > latest.Epoch {
			latest = x
		}
	}
	return latest
}

func (r *stepRun) seen() bool {
	_, ok := r.match.Players[0].Last()
	return ok
}

// plays reports whether the player gets some more frames.
func (r *stepRun) plays() bool {
	before, _ := r.match.Players[0].Last()
	return r.Eventually(20*time.Second, func() bool {
		f, _ := r.match.Players[0].Last()
		return f.Tick > before.Tick+5
	})
}

// crashAt runs the step, and kills a node when the nodes have received so many messages. It reports false if the step
// was over before.
func (r *stepRun) crashAt(role, message int) bool {
	w, step := r.World, r.step
	victim := r.nodes[role]
	var count atomic.Int64
	var lastOfTwo atomic.Bool // the third node has resigned, and two cannot fail over
	crash := func() {
		if count.Add(1) != int64(message) {
			return
		}
		if step.nodes == 3 && !step.birth {
			x := r.record()
			lastOfTwo.Store(x.Owner == victim.ID && x.Need == guard.NeedWitness && len(w.Alive()) == 2)
		}
		if (w.Seed+uint64(message))%2 == 0 {
			w.Kill(victim)
		} else {
			w.LoseHost(victim)
		}
	}
	r.onMessage.Store(&crash)
	step.begin(r)
	crashed := func() bool { return count.Load() >= int64(message) }
	if !w.Eventually(15*time.Second, func() bool { return crashed() || step.done(r, r.record()) }) {
		w.Fail("the step does not end%s", w.Dump(r.match))
	}
	w.Eventually(step.load+w.Conditions.Tick(), crashed) // until the standby counts
	r.onMessage.Store(nil)
	if !crashed() {
		return false
	}
	unseen := func() bool { return role == asOwner && !r.seen() }
	if !lastOfTwo.Load() && !r.plays() && !unseen() {
		w.Fail("the match is lost%s", w.Dump(r.match))
	}
	w.CheckHistories()
	if len(w.Alive()) == 1 {
		w.Add() // the lobby may wait for a majority of the nodes
	}
	return true
}

// A match survives the crash of any one node at any moment of a planned step. make test-crashes tries all messages.
func TestSimCrashAtEveryMessage(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, step := range plannedSteps() {
		for role := range step.nodes {
			t.Run(step.name+"/"+roleNames[role], func(t *testing.T) {
				message := 1 + (int(*simtest.FirstSeed)+role)%*crashEvery
				for more := true; more && !t.Failed(); message += *crashEvery {
					more = false
					simtest.Share(t, 1, 50, func(w *simtest.World) {
						more = prepareStep(w, step).crashAt(role, message) || more
					})
				}
				t.Logf("last message: %d", message-*crashEvery)
			})
		}
	}
}

// Operators see a match as protected all through a planned step.
func TestSimPlannedStepsStayProtected(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	for _, step := range plannedSteps() {
		if step.birth || step.upgrade {
			continue
		}
		t.Run(step.name, func(t *testing.T) {
			simtest.Seeds(t, 2, func(w *simtest.World) {
				r := prepareStep(w, step)
				check := func() {
					if x := r.record(); !x.Protected && (step.nodes > 3 || x.Need != guard.NeedWitness) {
						w.Fail("%+v", x)
					}
				}
				r.onMessage.Store(&check)
				step.begin(r)
				if !w.Eventually(15*time.Second, func() bool { return step.done(r, r.record()) }) || !r.plays() {
					w.Fail("the step does not end%s", w.Dump(r.match))
				}
				time.Sleep(3 * time.Second)
				r.onMessage.Store(nil)
			})
		})
	}
}

// A match goes back to its previous owner if the target of a handover fails to start it.
func TestSimTargetCannotStart(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		var broken atomic.Value // the address of a node
		w.Exact = false         // so that a standby loads the state when it takes over
		w.Change = func(c *cluster.Config) {
			create, self := c.Games[0].New, c.Listen
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				if broken.Load() == self {
					return nil, errors.New("cannot read the level")
				}
				return create(s)
			}
		}
		w.Grow(2 + int(w.Seed%2))
		r := &stepRun{World: w, nodes: w.Alive()}
		r.match = w.CreateOn(r.nodes[0], 1)
		time.Sleep(3 * time.Second)
		before := r.record()
		broken.Store(w.ByID(before.Standby).Config.Listen)
		if err := r.nodes[0].Failover.Move(w.T.Context(), r.nodes[0].Host.Get(r.match.ID), before.Standby); err != nil {
			w.T.Fatal(err)
		}
		if !r.plays() || r.record().Owner != before.Owner {
			w.Fail("the match is lost%s", w.Dump(r.match))
		}
		w.CheckHistories()
	})
}

// A match survives a crash at the moment at which its creation is acknowledged.
func TestSimCrashAfterTheAcknowledgement(t *testing.T) {
	for _, load := range []time.Duration{0, 1800 * time.Millisecond} {
		simtest.Seeds(t, 3, func(w *simtest.World) {
			r := prepareStep(w, plannedStep{nodes: 3, birth: true, load: load})
			r.match = w.Create(r.nodes[0], 1)
			w.Kill(w.ByID(r.record().Owner))
			if !r.plays() {
				w.Fail("the match is lost%s", w.Dump(r.match))
			}
		})
	}
}

// Matches that have ended take no room from the standbys of the next ones.
func TestSimShortMatchesAreAllProtected(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.MaxMatches = 1 }
		w.Grow(3)
		for range 10 {
			m := w.Create(w.Nodes[0], 0)
			time.Sleep(time.Second)
			if err := w.Protected(m); err != nil {
				w.T.Fatal(err)
			}
			if err := w.End(w.Nodes[0], m.ID, "{}"); err != nil {
				w.T.Fatal(err)
			}
		}
	})
}
