package structs_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// withSave calls f in a tick in which player 1 has a save, and returns the save afterwards.
func withSave(t *testing.T, save string, f func(*structs.Tick)) string {
	type state struct {
		N int32 `show:"all"`
	}
	sim, err := gametest.New(structs.Rules[state]{
		Def:  game.Def{Name: "saves", Version: 1, Saves: true},
		Step: func(_ *state, t *structs.Tick) { f(t) },
	}.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	sim.Saves = map[uint32][]byte{1: []byte(save)}
	sim.Join(game.Player{Name: "Ada"})
	sim.Step()
	return string(sim.Saves[1])
}

func TestTypedSaves(t *testing.T) {
	type hero struct {
		Gold  int32
		Speed float64
	}
	for _, c := range []struct {
		before, after     string
		speed             float64
		readErr, writeErr bool
	}{
		{before: ``, after: `{"Gold":1,"Speed":0}`},
		{before: `{"Gold":4}`, after: `{"Gold":5,"Speed":0}`},
		{before: `{"Gold":4}`, after: `{"Gold":4}`, speed: math.NaN(), writeErr: true},
		{before: `{"Gold":4,"Speed":"x"}`, after: `{"Gold":4,"Speed":"x"}`, readErr: true, writeErr: true},
		{before: "\x01\x02", after: "\x01\x02", readErr: true, writeErr: true},
	} {
		after := withSave(t, c.before, func(tick *structs.Tick) {
			h, err := structs.Saved[hero](tick, 1)
			if (err != nil) != c.readErr || err != nil && h != (hero{}) {
				t.Errorf("reading %q: %+v, %v", c.before, h, err)
			}
			if err := structs.SetSaved(tick, 1, hero{h.Gold + 1, c.speed}); (err != nil) != c.writeErr {
				t.Errorf("replacing %q: %v", c.before, err)
			}
		})
		if after != c.after {
			t.Errorf("%q became %q, want %q", c.before, after, c.after)
		}
	}
}

func TestSaveWithAnUnexportedField(t *testing.T) {
	withSave(t, "", func(tick *structs.Tick) {
		defer func() {
			if p := fmt.Sprint(recover()); !strings.Contains(p, "export it") {
				t.Errorf("panic: %s", p)
			}
		}()
		_ = structs.SetSaved(tick, 1, struct{ gold int }{1})
	})
}
