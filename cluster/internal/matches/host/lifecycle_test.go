package host

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode"
	"github.com/overtime-server/overtime/netcode/token"
)

// rig is a Host on a single node.
type rig struct {
	*Host
	t       *testing.T
	flushed atomic.Int32
}

// withHost runs a test in virtual time.
func withHost(t *testing.T, durable bool, test func(h *rig)) {
	synctest.Test(t, func(t *testing.T) {
		log, p := logtest.New(t).Logger(), peers.New(peers.Config{ID: "n1"})
		keys, err := token.NewKeyring([]token.Key{token.GenerateKey()})
		edge, edgeErr := netcode.New(netcode.Config{Keys: keys, MaxMatches: 10, MaxPlayers: 10, Log: log})
		store, storeErr := results.Open(results.Config{Log: log})
		if err := errors.Join(err, edgeErr, storeErr); err != nil {
			t.Fatal(err)
		}
		h := &rig{t: t}
		h.Host = New(Config{
			Peers: p, Router: routing.New(routing.Config{Peers: p, Results: store,
				Log: log}), Results: store, Edge: edge,
			Locator: locator.New(p, true), Keys: keys, Games: Games{tag.Game()}, Stats: map[string]*loop.Stats{"tag": loop.NewStats()}, Log: log,
			Empty: time.Hour, Stores: durable, Durable: durable, Flush: func(*Match) { h.flushed.Add(1) },
		})
		defer p.Close()
		defer h.stop()
		test(h)
	})
}

func (h *rig) stop() {
	if !h.stopping.Load() {
		h.Shutdown()
		_ = h.cfg.Edge.Shutdown(context.Background())
		h.Wait()
	}
}

func (h *rig) start(id string) *Match {
	m, err := h.Start(loop.Config{ID: id, Game: tag.Game()}, Origin{}, Hooks{})
	if err != nil {
		h.t.Fatal(err)
	}
	h.cfg.Router.Announce(directory.Record{Match: id, Epoch: 1})
	time.Sleep(time.Second)
	return m
}

// outcome returns that of a match's result, or "".
func (h *rig) outcome(id string) string {
	r, _ := h.cfg.Results.Get(id)
	return r.Outcome
}

func TestExits(t *testing.T) {
	for exit, want := range map[Exit]struct {
		outcome string
		flushes int32
	}{
		Ended: {"shutdown", 1}, Lost: {"failed", 1}, Migrated: {}, Outvoted: {}, GivenUp: {"", 1}, Parked: {"", 1},
		Asleep: {"", 1},
	} {
		withHost(t, true, func(h *rig) {
			m := h.start("m1")
			m.Leave(exit)
			m.Leave(Outvoted) // the first call counts
			<-m.Gone()
			synctest.Wait()
			if m.Exit() != exit || h.Get("m1") != nil || h.outcome("m1") != want.outcome ||
				h.flushed.Load() != want.flushes {
				t.Errorf("%v: left as %v with the outcome %q and %d flushes", exit, m.Exit(), h.outcome("m1"),
					h.flushed.Load())
			}
			wantErr := vocab.ErrMoved // nobody is told of an end that has no result
			if want.outcome != "" {
				wantErr = vocab.ErrOver
			}
			if _, err := h.Find("m1"); !errors.Is(err, wantErr) {
				t.Errorf("%v: Find says %v", exit, err)
			}
			if r, _ := h.cfg.Router.Record("m1"); r.Over() != (want.outcome != "") {
				t.Errorf("%v: the directory has %+v", exit, r)
			}
		})
	}
}

func TestMatchThatHasEndedKeepsItsResult(t *testing.T) {
	withHost(t, true, func(h *rig) {
		m := h.start("m1")
		m.Stop(loop.OverFinished)
		<-m.Done()
		m.Leave(Parked)
		<-m.Gone()
		h.Lose(vocab.Match{ID: "m1"}, vocab.MatchSpec{}, nil, "a stale file")
		if m.Exit() != Ended || h.outcome("m1") != "finished" {
			t.Errorf("left as %v with the outcome %q", m.Exit(), h.outcome("m1"))
		}
	})
}

func TestShutdown(t *testing.T) {
	for durable, want := range map[bool]Exit{true: Parked, false: Ended} {
		withHost(t, durable, func(h *rig) {
			before := h.start("m1")
			h.Shutdown()
			late := h.start("m2")
			_ = h.cfg.Edge.Shutdown(context.Background())
			h.Wait()
			for _, m := range []*Match{before, late} {
				if m.Exit() != want || (h.outcome(m.ID()) == "shutdown") == durable {
					t.Errorf("durable %v: %s left as %v with the outcome %q", durable, m.ID(), m.Exit(),
						h.outcome(m.ID()))
				}
			}
		})
	}
}

func TestLostMatchGetsAResultThatAllNodesFind(t *testing.T) {
	withHost(t, true, func(h *rig) {
		lost := directory.Record{Match: "m1", Epoch: 4, Since: 1, Seq: 1, Owner: "gone", State: directory.Lost}
		h.cfg.Router.Directory().Apply(time.Now(), []directory.Record{lost})
		spec := vocab.MatchSpec{Seats: 2}
		h.Lose(vocab.Match{ID: "m1", Online: 2, Protected: true}, spec, []byte("key"), "its node crashed")
		got, err := h.Match("m1")
		if err != nil || got.Outcome != vocab.OutcomeLost || got.Online != 0 || got.Protected || got.Ended.IsZero() {
			t.Errorf("%+v, %v", got, err)
		}
		if sum, ok := h.Made("m1"); !ok || sum != Sum(spec) {
			t.Error("its idempotency key would create another match")
		}
		if r, _ := h.cfg.Router.Record("m1"); !r.Over() || r.Owner != "n1" {
			t.Errorf("the directory has %+v", r)
		}
	})
}
