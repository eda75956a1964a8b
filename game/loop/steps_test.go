package loop

import (
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestFailedStepCostsOnlyItself(t *testing.T) {
	for _, key := range []journal.Key{{}, {1}} {
		s := openStall(t, 1, func(c *Config) { c.Key = key })
		s.step = func(b *bazaar, t *structs.Tick) {
			b.Gold++
			if t.Rand.IntN(5) == 0 {
				t.Send(game.All, Hawk{})
				panic("no path")
			}
		}
		for range 400 {
			s.send(1, "x")
			s.run(1)
		}
		b, failed := s.state(), int32(s.cfg.Stats.FailedSteps.Load())
		if failed < 40 || failed > 160 || b.Gold != 410-failed || len(b.Notes) != 400 || len(s.messages(1)) != 400 {
			t.Errorf("%d steps have failed, leaving %d gold and %d notes", failed, b.Gold, len(b.Notes))
		}
		if log := s.log.String(); strings.Count(log, "\n") != 1 || !strings.Contains(log, "steps_test.go") {
			t.Errorf("the log has %s", log)
		}
	}
}

func TestCommandThatSpoilsStepIsStillDropped(t *testing.T) {
	s := openStall(t, 1, nil)
	s.step = func(b *bazaar, _ *structs.Tick) {
		if b.Broken {
			panic("broken")
		}
	}
	s.send(1, "break")
	s.run(2)
	if b := s.state(); b.Broken || b.Steps != 4 || s.cfg.Stats.FailedSteps.Load() != 0 {
		t.Errorf("%+v", b)
	}
}

func TestEventsAreJudgedWhileStepFails(t *testing.T) {
	s := openStall(t, 1, nil)
	s.step = func(*bazaar, *structs.Tick) { panic("broken") }
	for _, words := range []string{"pay refuse", "pay pay solvent", "kept"} {
		s.send(1, words)
	}
	s.run(1)
	if b := s.state(); b.Gold != 10 || !slices.Equal(b.Notes, []string{"kept"}) || len(s.messages(1)) != 3 {
		t.Errorf("%+v, and the replies %q", b, s.messages(1))
	}
}

func TestAnswerForStepWaitsForOneThatSucceeds(t *testing.T) {
	s := openStall(t, 1, nil)
	s.step = func(b *bazaar, t *structs.Tick) {
		if t.N == 3 {
			s.must(t.Tick.Call(game.Call{Service: "oracle"}))
		}
		if t.N == 4 || t.N == 5 {
			panic("broken")
		}
		for _, a := range t.Answers {
			b.Notes = append(b.Notes, string(a.Reply))
		}
	}
	s.run(1)
	s.must(s.Resolve(s.core.Calls()[0].Number, []byte("sword"), nil))
	s.run(4)
	if got := s.state().Notes; !slices.Equal(got, []string{"sword"}) {
		t.Errorf("the game has got %q", got)
	}
}

func TestMatchFailsIfItsStepsKeepFailing(t *testing.T) {
	runaway := &dynamic.Failure{Text: "stopped", Runaway: true}
	for name, c := range map[string]struct {
		format journal.Format
		what   any
		fails  func(tick uint32) bool
		ends   uint32 // 0: never
	}{
		"always":             {0, "broken", func(uint32) bool { return true }, 2 + 100},
		"all but some":       {0, "broken", func(tick uint32) bool { return tick%90 != 0 }, 0},
		"in format 11":       {journal.Format11, "broken", func(uint32) bool { return true }, 3},
		"three runaways":     {0, runaway, func(tick uint32) bool { return tick%290 == 0 }, 870},
		"runaways far apart": {0, runaway, func(tick uint32) bool { return tick%300 == 0 }, 0},
	} {
		s := openStall(t, 1, func(cfg *Config) { cfg.Hz, cfg.Format = 10, c.format })
		s.step = func(_ *bazaar, t *structs.Tick) {
			if c.fails(t.N) {
				panic(c.what)
			}
		}
		for i := 0; i < 1300 && (Manual{s.Match}).Step() == ""; i++ {
		}
		if s.failure.tick != c.ends {
			t.Errorf("%s: the match fails in tick %d, want %d", name, s.failure.tick, c.ends)
		}
	}
}
