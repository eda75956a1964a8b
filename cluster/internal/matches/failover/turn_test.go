package failover

import (
	"testing"
	"testing/synctest"
	"time"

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

// protectedOwner is waitingOwner in epoch 2, with standby n2 and witness n3, and with tick 1 released.
func protectedOwner(t *testing.T) *group {
	g := waitingOwner(t)
	receive := func(m guard.Message, from ...string) {
		for _, node := range from {
			g.guard.Receive(g.now(), node, &m)
		}
	}
	g.guard.Logged(g.now(), 1)
	g.guard.Offer(g.now(), "n2", "n3")
	receive(guard.Message{Kind: guard.KindEnlisted, Epoch: 1}, "n2", "n3")
	receive(guard.Message{Kind: guard.KindJack, Epoch: 1, Tenure: 1, Index: 1}, "n2")
	receive(guard.Message{Kind: guard.KindTold, Epoch: 2}, "n2", "n3")
	receive(guard.Message{Kind: guard.KindJack, Epoch: 2, Tenure: 1, Index: 1}, "n2")
	time.Sleep(2 * time.Second)
	g.guard.Tick(g.now()) // ends the timers of the enlistment
	g.guard.Actions()
	if r := g.guard.Record(); !r.Protected {
		t.Fatalf("the match is not protected: %+v", r)
	}
	return g
}

func TestTimerFiresOnlyIfTheStandbyStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, tick := protectedOwner(t), uint32(2)
		for ; tick < 150; tick++ {
			g.log(tick)
			time.Sleep(3 * time.Millisecond)
			ack := guard.Message{Kind: guard.KindJack, Epoch: 2, Tenure: 1, Index: tick}
			g.f.Message("n2", KindOwnership, guard.Append(nil, "m1", &ack))
			time.Sleep(30 * time.Millisecond)
			if g.released != tick || len(g.inbox.wake) > 0 {
				t.Fatalf("tick %d of %d is released, with %d wake-ups", g.released, tick, len(g.inbox.wake))
			}
		}
		g.log(tick)
		time.Sleep(time.Duration(g.guard.Deadline()-g.now()) * time.Millisecond)
		synctest.Wait()
		if len(g.inbox.wake) == 0 {
			t.Error("the group sleeps through its standby's deadline")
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

// After a copy has hung, another goroutine continues with the group. What arrives while it reads must not be lost.
func TestNoEventIsLostAfterAbandonedRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := waitingOwner(t)
		readUntilDump := func() chan string {
			dump := make(chan string)
			g.inbox.put(event{kind: eventDump, dump: dump})
			go func() {
				defer func() { _ = recover() }() // of the abandoned one, which must not continue
				g.read()
			}()
			synctest.Wait()
			return dump
		}
		<-readUntilDump() // leaves memory for further events
		synctest.Wait()
		abandoned := readUntilDump()
		reading := readUntilDump()
		g.inbox.put(event{kind: eventLate})
		<-reading
		synctest.Wait()
		if events, _ := g.inbox.take(nil); len(events) != 1 || events[0].kind != eventLate {
			t.Errorf("the inbox has %+v", events)
		}
		close(abandoned)
	})
}
