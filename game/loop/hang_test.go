package loop

import (
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

var errHangs = errors.New("it hangs")

// containForASecond is a Config.Contain that gives up what is in a call at two checks in a row.
func containForASecond(_ string, f func(*Watch)) error {
	w, done := new(Watch), make(chan struct{})
	go func() {
		defer close(done)
		f(w)
	}()
	for seen := uint64(0); !w.GiveUp(seen); {
		seen = w.Call()
		select {
		case <-done:
			return nil
		case <-time.After(time.Second):
		}
	}
	return errHangs
}

// hanger is a counter that blocks at one place until it is released.
type hanger struct {
	*counter
	at func(place string)
}

func (h hanger) Step(t *game.Tick)                   { h.at("Step"); h.counter.Step(t) }
func (h hanger) Rows(r *game.Rows)                   { h.at("Rows"); h.counter.Rows(r) }
func (h hanger) Save(b []byte) []byte                { h.at("Save"); return h.counter.Save(b) }
func (h hanger) Load(b []byte) error                 { h.at("Load"); return h.counter.Load(b) }
func (h hanger) Scores(to []game.Score) []game.Score { h.at("Scores"); return h.counter.Scores(to) }

func hangerDef(at func(place string)) game.Def {
	def := counterDef(nil)
	def.New = func(s game.Setup) (game.Match, error) {
		at("New")
		return hanger{&counter{digest: s.Seed}, at}, nil
	}
	def.Door = func(game.Match, game.Visitor) error { at("Door"); return nil }
	def.Bots = func(game.Match) int { at("Bots"); return 0 }
	return def
}

// countingReplica releases each tick at once.
type countingReplica struct {
	m     atomic.Pointer[Match]
	calls atomic.Int32
}

func (r *countingReplica) Checkpoint(uint32, []byte) { r.calls.Add(1) }

func (r *countingReplica) Record(rec *journal.Record) {
	r.calls.Add(1)
	if m := r.m.Load(); m != nil {
		m.Release(rec.Tick)
	}
}

func TestHangEndsTheMatchAndItsReturnHasNoEffect(t *testing.T) {
	for _, place := range []string{"Step", "Rows", "Save", "Load", "Scores", "Door", "Bots", "Look"} {
		for _, replicated := range []bool{false, true} {
			t.Run(fmt.Sprint(place, "/", replicated), func(t *testing.T) {
				bubble(t, func(t *testing.T) { hangAt(t, place, replicated) })
			})
		}
	}
}

func hangAt(t *testing.T, place string, replicated bool) {
	var armed atomic.Bool
	release, replica := make(chan struct{}), new(countingReplica)
	at := func(here string) {
		if here == place && armed.Load() {
			<-release
		}
	}
	m, s := startTest(t, func(c *Config) {
		c.Game, c.Contain = hangerDef(at), containForASecond
		if replicated {
			c.Replica = replica
		}
	})
	replica.m.Store(m)
	ada := enter(t, m, "ada", who("ada"))
	armed.Store(true)
	switch place {
	case "Load":
		ok(t, m.Sample(ada, Sample{Input: game.Input{Seq: 1, Buttons: btnPanic}, Tick: m.Tick() + 1}))
	case "Look":
		go func() { _ = m.Look(func(uint32, game.Match) { at("Look") }) }()
		wait(0)
	}
	bob := &link{name: "bob"}
	ok(t, m.Attach(bob, who("bob")))
	reply, err := m.Knock(who("eve").Who, 0)
	ok(t, err)
	wait(4 * 30)

	last, frames := m.Info(), s.frames
	calls := replica.calls.Load()
	if last.Outcome != OverFailed || s.over != OverFailed || last.Failure != errHangs.Error() {
		t.Fatalf("the sink has outcome %q, and the Info is %+v", s.over, last)
	}
	<-m.Done()
	if !m.Hung() || m.Core() != nil {
		t.Error("the match hands out its core")
	}
	if bob.refused == 0 && bob.joined == 0 || len(reply) != 1 {
		t.Errorf("somebody still waits: %+v, %d replies", bob, len(reply))
	}
	close(release)
	wait(60)
	if m.Info() != last || s.frames != frames || replica.calls.Load() != calls {
		t.Error("the call has had an effect after it returned")
	}
}

func TestHangAtTheStartIsItsError(t *testing.T) {
	for _, place := range []string{"New", "Save", "Scores"} {
		bubble(t, func(t *testing.T) {
			release := make(chan struct{})
			def := hangerDef(func(here string) {
				if here == place {
					<-release
				}
			})
			var present atomic.Bool
			cfg := Config{ID: "m", Game: def, Log: slog.New(slog.DiscardHandler), Contain: containForASecond}
			cfg.Present = func([]string) { present.Store(true) }
			_, err := Start(cfg, noSink{})
			close(release)
			wait(60)
			if err != errHangs || present.Load() {
				t.Errorf("%s: error %v, and the match has been announced: %v", place, err, present.Load())
			}
		})
	}
}

// BenchmarkWatch is what a watch adds to a tick: one call, with the Save inside it.
func BenchmarkWatch(b *testing.B) {
	w := new(Watch)
	for b.Loop() {
		func() {
			defer w.Enter().Leave()
			defer w.Enter().Leave()
		}()
	}
}
