package failover

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// newFailover makes that of a node that has heard of no other, in a cluster or alone.
func newFailover(t *testing.T, alone bool) *Failover {
	t.Helper()
	log := logtest.New(t).Logger()
	keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
	if err != nil {
		t.Fatal(err)
	}
	edge, err := netcode.New(netcode.Config{Keys: keys, MaxMatches: 10, MaxPlayers: 10, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	var f *Failover
	store, err := results.Open(results.Config{Log: log})
	if err != nil {
		t.Fatal(err)
	}
	p := peers.New(peers.Config{ID: "n1", Log: log})
	if !alone {
		if err := p.Connect(); err != nil {
			t.Fatal(err)
		}
	}
	router := routing.New(routing.Config{Peers: p, Log: log, Results: store})
	h := host.New(host.Config{
		Peers: p, Edge: edge, Keys: keys, Games: host.Games{tag.Game()}, Stats: map[string]*loop.Stats{"tag": loop.NewStats()}, Log: log, Empty: time.Hour,
		Router: router, Results: store, Flush: func(*host.Match) {},
	})
	f = New(Config{
		Peers: p, Router: router, Host: h, Log: log, MaxMatches: 10,
		Scheduler: scheduler.New(scheduler.Config{Peers: p, Host: h, MaxMatches: 10, Connections: edge.Players,
			Overloaded: func() bool { return false }, Copies: func() int { return f.Copies() },
			Copied: func(match string) bool { return f.Copied(match) }}),
	})
	t.Cleanup(func() {
		p.End()
		_ = edge.Shutdown(context.Background())
		h.Wait()
		p.Close()
	})
	return f
}

// A node that has handed a match over says that it is over once the owner after it is gone without a word, and not before: no other node can.
func TestHandedOverToAGoneNode(t *testing.T) {
	f := newFailover(t, true)
	now, dir := time.Now(), f.router.Directory()
	for name, c := range map[string]struct {
		to    *handedOver
		epoch uint32 // of the end; 0: it continues
	}{
		"mine":   {},
		"fresh":  {to: &handedOver{owner: "gone", epoch: 6, at: now}},
		"member": {to: &handedOver{owner: f.self, epoch: 6, at: now.Add(-time.Hour)}},
		"ghost":  {to: &handedOver{owner: "gone", epoch: 6, at: now.Add(-time.Hour)}, epoch: 6},
	} {
		match := "m" + name
		g := f.newGroup(match)
		g.handedOver.Store(c.to)
		f.addLocked(g)
		dir.Put(now, directory.Record{Match: match, Epoch: 5, Since: 5, Seq: 1, Owner: f.self, Standby: "gone", Witness: "w"})
		f.endOrphaned()
		f.forget(g)
		r, ok := dir.Get(match)
		if !ok || r.Live() != (c.epoch == 0) || !r.Live() && (r.State != directory.Ended || r.Epoch != c.epoch) {
			t.Errorf("%s: %+v, %v", name, r, ok)
		}
		if r.Live() {
			r.State = directory.Ended
			dir.Put(now, r)
		}
	}
}

// What a node remembers of matches that it had a part in does not grow for ever: a full book remembers nothing more.
func TestPartsAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := peers.New(peers.Config{ID: "n1"})
		f := New(Config{Peers: p, Router: routing.New(routing.Config{Peers: p})})
		part := func(match string) {
			g, err := f.newOwnerGroup(match, 1)
			if err != nil {
				t.Fatal(err)
			}
			f.drop(g)
		}
		for _, match := range []string{"m1", "m2", "m3"} {
			part(match)
		}
		if got := f.book.Len(); got != 3 {
			t.Errorf("%d matches remembered, want 3", got)
		}
		time.Sleep(bookFor*time.Millisecond + time.Second)
		part("m4")
		if got := f.book.Len(); got != 1 {
			t.Errorf("%d matches remembered after ten minutes, want the new one", got)
		}
	})
}

// A match that could not be made here may be made elsewhere, where this node may then be wanted as a standby.
func TestNoMemoryOfWhatDidNotBegin(t *testing.T) {
	f := newFailover(t, false)
	if err := f.Host(t.Context(), Order{Match: "m1", Spec: vocab.MatchSpec{TickHz: -1}}); err == nil {
		t.Fatal("a match with a negative tick rate was made")
	}
	if tomb := f.book.Tomb("m1"); tomb != (guard.List{}) || f.get([]byte("m1")) != nil {
		t.Errorf("the node believes to have a part in a match that never was: %+v", tomb)
	}
}

// Whatever takes a match away ends the move that was under way: else it could never be moved again if it came back.
func TestMoveEndsWithOwnership(t *testing.T) {
	g := newFailover(t, true).newGroup("m1")
	done := make(chan error, 1)
	g.move = done
	g.stepDown(&guard.Action{Kind: guard.ActStop, Why: guard.Over})
	if g.move != nil || len(done) != 1 {
		t.Error("a move goes on with nothing to move")
	}
}

// A match that another node has too is ended here after a while. One that was here before, and comes back, has that time again: the directory may still
// have it as another node's.
func TestDuplicateIsGivenTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFailover(t, true)
		f.addLocked(f.newGroup("m1"))
		f.router.Relay(directory.Record{Match: "m1", Epoch: 5, Since: 5, Seq: 1, Owner: "n2", Standby: "n1", Witness: "w"})
		run := func() *host.Match {
			m, err := f.host.Start(loop.Config{ID: "m1", Game: tag.Game()}, host.Origin{}, host.Hooks{})
			if err != nil {
				t.Fatal(err)
			}
			return m
		}
		ended := func() bool {
			f.resolveDuplicates()
			events, _ := f.get([]byte("m1")).inbox.take(nil)
			return len(events) > 0
		}
		before := run()
		if ended() {
			t.Error("ended at once")
		}
		before.Retire(loop.OverMoved, "moved")
		<-before.Gone()
		time.Sleep(duplicateGrace + time.Second)
		run()
		if ended() {
			t.Error("ended at once where it had been here before")
		}
		time.Sleep(duplicateGrace + time.Second)
		if !ended() {
			t.Error("not ended, though another node has it")
		}
	})
}

// A drain does not wait for a match longer than it may, and not at all for one that is gone.
func TestMovesHaveAnEnd(t *testing.T) {
	f := newFailover(t, true)
	if err := f.Host(t.Context(), Order{Match: "m1"}); err != nil {
		t.Fatal(err)
	}
	m := f.host.Get("m1")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := left(ctx, m); err == nil {
		t.Error("a match that runs has left")
	}
	if err := f.host.DeleteMatch("m1"); err != nil {
		t.Fatal(err)
	}
	if err := f.MoveAway(t.Context(), m); err != nil {
		t.Errorf("a match that is gone cannot be moved: %v", err)
	}
}

// What other nodes send is bounded, whatever it is; what this node says to itself always arrives.
func TestInboxIsBounded(t *testing.T) {
	m := newInbox()
	for i := range inboxLimit {
		if !m.put(event{kind: eventOwnership}) {
			t.Fatalf("event %d was refused", i)
		}
	}
	for kind, want := range map[eventKind]bool{eventJournal: false, eventSnapshot: false, eventLinkDown: true, eventMatchOver: true} {
		if got := m.put(event{kind: kind}); got != want {
			t.Errorf("event of kind %d taken: %v, want %v", kind, got, want)
		}
	}
	if events, _ := m.take(nil); len(events) != inboxLimit+2 {
		t.Errorf("%d events, want %d", len(events), inboxLimit+2)
	}
	if !m.put(event{kind: eventSnapshot}) {
		t.Error("no room after all events were taken")
	}
}

// The inbox copies bodies into memory that it reuses, so the messages of a tick allocate nothing.
func TestInboxReusesBodies(t *testing.T) {
	m, body := newInbox(), []byte{0}
	var events []event
	allocs := testing.AllocsPerRun(100, func() {
		body[0]++
		want := body[0]
		m.put(event{kind: eventJournal, body: body})
		events, _ = m.take(events)
		body[0]++
		m.put(event{kind: eventJournal, body: body})
		if got := events[0].body[0]; got != want {
			t.Fatalf("a later message changed a body from %d to %d", want, got)
		}
		events, _ = m.take(events)
	})
	if allocs > 0 {
		t.Errorf("%v allocations for two messages", allocs)
	}
}
