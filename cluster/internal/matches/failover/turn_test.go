package failover

import (
	"testing"
	"testing/synctest"

	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/tag"
)

// waitingOwner returns the group of a match without a standby, as if its goroutine waited.
func waitingOwner(t *testing.T) *group {
	f := newFailover(t, true)
	g, err := f.newOwnerGroup("m1", 1)
	if err != nil {
		t.Fatal(err)
	}
	if g.running, err = f.host.Start(loop.Config{ID: "m1", Game: tag.Game()}, host.Origin{}, host.Hooks{}); err != nil {
		t.Fatal(err)
	}
	g.guard.Actions()
	g.turn.Unlock()
	return g
}

func TestSteadyTicksDoNotWakeTheGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, tick := waitingOwner(t), uint32(0)
		ack := guard.Append(nil, "m1", &guard.Message{Kind: guard.KindJack, Epoch: 1, Tenure: 1, Index: 1})
		allocations := testing.AllocsPerRun(100, func() {
			tick++
			g.log(tick)
			g.f.Message("n2", KindOwnership, ack)
		})
		if g.released != tick || len(g.inbox.wake) > 0 || allocations > 0 {
			t.Errorf("tick %d of %d is released, with %d wake-ups and %v allocations", g.released, tick,
				len(g.inbox.wake), allocations)
		}
	})
}

func TestTicksDoNotOvertakeOtherWork(t *testing.T) {
	for name, prepare := range map[string]func(*group){
		"busy":      func(g *group) { g.turn.Lock() },
		"event":     func(g *group) { g.inbox.put(event{kind: eventLate}) },
		"move":      func(g *group) { g.move = make(chan error) },
		"postponed": func(g *group) { g.postponed = []guard.Action{{Kind: guard.ActHold}} },
	} {
		synctest.Test(t, func(t *testing.T) {
			g := waitingOwner(t)
			prepare(g)
			g.log(7)
			if _, tick := g.inbox.take(nil); g.released != 0 || tick != 7 {
				t.Errorf("%s: tick %d is released, and tick %d is queued", name, g.released, tick)
			}
		})
	}
}
