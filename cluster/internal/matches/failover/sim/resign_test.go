package sim

import (
	"errors"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// A drained node that still runs stays the standby if no other node can be.
func TestSimDrainedStandbyOfTwoKeepsItsCopy(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(2)
		m := w.CreateOn(w.Nodes[0], 1)
		time.Sleep(2 * time.Second)
		w.Operate(202, "POST", "/v1/nodes/"+w.Nodes[1].ID+"/drain", nil)
		if w.Eventually(5*time.Second, func() bool { return !w.Nodes[1].Failover.Copied(m.ID) }) {
			w.Fail("the match has one copy%s", w.Dump(m))
		}
	})
}

// A witness that was replaced in its absence does not wait to be voted out again.
func TestSimReplacedWitnessStopsAtOnce(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		witness := prepareStep(w, plannedStep{nodes: 4}).nodes[asWitness]
		w.Freeze(witness, true)
		time.Sleep(20 * time.Second)
		w.Freeze(witness, false)
		time.Sleep(20 * time.Second)
		if took := w.StopAll(witness); took > 3*time.Second {
			w.Fail("the stop took %v", took)
		}
	})
}

// A stopping standby keeps its seat while its only possible successor is briefly silent.
func TestSimStandbyWaitsForASilentSuccessor(t *testing.T) {
	for _, lead := range []time.Duration{0, 100 * time.Millisecond, 250 * time.Millisecond, 400 * time.Millisecond} {
		simtest.Seeds(t, 1, func(w *simtest.World) {
			r := prepareStep(w, plannedStep{nodes: 3})
			check := func() {
				if r.record().Standby == "" {
					w.Fail("the match has one copy")
				}
			}
			r.onMessage.Store(&check)
			w.Pause(r.nodes[asWitness], true)
			time.AfterFunc(450*time.Millisecond, func() { w.Pause(r.nodes[asWitness], false) })
			time.Sleep(lead)
			w.StopAll(r.nodes[asStandby])
			time.Sleep(time.Second)
			r.onMessage.Store(nil)
		})
	}
}

// A stopping standby does not wait for successors that cannot load the match.
func TestSimStandbyDoesNotWaitForRefusingNodes(t *testing.T) {
	simtest.Seeds(t, 2, func(w *simtest.World) {
		w.Grow(2)
		m := w.CreateOn(w.Nodes[0], 1)
		w.Change = func(c *cluster.Config) {
			def, create := &c.Games[0], c.Games[0].New
			def.Version, def.Loads = 2, []uint32{1}
			def.New = func(s game.Setup) (game.Match, error) {
				if s.Saved != 0 {
					return nil, errors.New("the level is missing")
				}
				return create(s)
			}
		}
		w.Grow(2)
		time.Sleep(3 * time.Second)
		if took := w.StopAll(w.Nodes[1]); took > 10*time.Second {
			w.Fail("the stop took %v%s", took, w.Dump(m))
		}
	})
}
