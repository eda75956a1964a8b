package structs_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

func runManually(t *testing.T, def game.Def) (loop.Manual, *loop.Core, *strings.Builder) {
	t.Helper()
	core, err := loop.NewCore(def, journal.Header{Match: "m", Game: def.Name, Version: 1, Seed: 1, Hz: 30, Every: 1,
		Seats: 2, Format: journal.Latest(), Store: true, LargeSaves: true})
	if err != nil {
		t.Fatal(err)
	}
	log := new(strings.Builder)
	m, err := loop.ContinueManually(loop.Config{ID: "m", Game: def, Epoch: 2,
		Log: slog.New(slog.NewTextHandler(log, nil))}, core)
	if err != nil {
		t.Fatal(err)
	}
	return m, core, log
}

// The hash is that of the bytes, so it is the same for a tree that was loaded, and has another shape.
func TestHashOfCollectionsIsThatOfTheirBytes(t *testing.T) {
	def := define(t, realmRules(9000))
	m, core, _ := runManually(t, def)
	var kept loop.State
	var want []byte
	for tick := range 200 {
		if failure := m.Step(); failure != "" || core.Hash() != loop.StateHash(core.Save()) {
			t.Fatalf("tick %d: the hash differs, or: %s", tick, failure)
		}
		if tick%20 != 0 {
			continue
		}
		if kept.Len() != len(want) || !bytes.Equal(kept.Bytes(), want) {
			t.Fatalf("tick %d: an earlier state has changed", tick)
		}
		want = bytes.Clone(core.Save())
		loaded, err := loop.Upgrade(def, core.Header(), core.TakeSaved(nil))
		if core.TakeState(&kept); err != nil || loaded.Hash() != core.Hash() {
			t.Fatalf("tick %d: the loaded state has another hash, or: %v", tick, err)
		}
	}
}

type quarry[Extra any] struct {
	Stones stones `show:"all"`
	Empty  stones
	Extra  Extra
}

type blast struct{}

type unsaved struct {
	Index []int `save:"-"`
}

// startsAfterPanics runs a game whose timers write and then panic. It returns how often Start has run.
func startsAfterPanics[Extra any](t *testing.T, wrap func(game.Match) game.Match) (starts int) {
	var last stones
	def := define(t, structs.Rules[quarry[Extra]]{
		Def: game.Def{Unattended: true},
		Start: func(q *quarry[Extra], _ game.Setup) error {
			starts++
			for id := uint32(1); id <= 3000; id++ {
				q.Stones.Set(id, stone{ID: id})
			}
			return nil
		},
		Step: func(q *quarry[Extra], t *structs.Tick) {
			if q.Stones.Delete(t.N); t.N%10 == 1 {
				t.After(0.1, blast{})
			}
			last = q.Stones
		},
		Handlers: []structs.Handler[quarry[Extra]]{structs.Timer(func(q *quarry[Extra], _ *structs.Tick, _ blast) {
			q.Stones.Delete(2000)
			panic("blast")
		})},
	})
	inner := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := inner(s)
		return wrap(m), err
	}
	m, core, log := runManually(t, def)
	for range 30 {
		if failure := m.Step(); failure != "" || core.Hash() != loop.StateHash(core.Save()) {
			t.Fatalf("the hash differs, or: %s", failure)
		}
	}
	if last.Len() != 3000-30 || !last.Has(2000) || !strings.Contains(log.String(), "panic: blast") {
		t.Errorf("%d stones are left\n%s", last.Len(), log)
	}
	return starts
}

func TestPanicUndoesWritesToACollection(t *testing.T) {
	if starts := startsAfterPanics[int](t, byValue); starts != 1 {
		t.Errorf("Start has run %d times for a state that is saved whole", starts)
	}
	if starts := startsAfterPanics[unsaved](t, byValue); starts < 4 {
		t.Errorf("Start has run %d times for a state that needs it", starts)
	}
	startsAfterPanics[int](t, func(m game.Match) game.Match { return struct{ game.Match }{m} })
}

func TestLargeMapIsLoggedOnce(t *testing.T) {
	type yard struct {
		Boxes map[int]bool `show:"all"`
	}
	m, _, log := runManually(t, define(t, structs.Rules[yard]{
		Def:   game.Def{Unattended: true},
		Start: func(y *yard, _ game.Setup) error { y.Boxes = map[int]bool{}; return nil },
		Step: func(y *yard, _ *structs.Tick) {
			for range 400 {
				y.Boxes[len(y.Boxes)] = true
			}
		},
	}))
	for range 5 {
		m.Step()
	}
	s := log.String()
	if strings.Count(s, "structs.Collection") != 1 || !strings.Contains(s, "yard.Boxes entries=1200") {
		t.Error(s)
	}
}
