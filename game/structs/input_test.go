package structs_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func TestSampleReachesTheInputHandler(t *testing.T) {
	type input struct {
		Jump, Fire bool
		X          float64
		Slot       uint8
		Turn       int8
	}
	type state struct {
		Shown int32 `show:"all"`
		last  input
	}
	sim, err := gametest.New(structs.Rules[state]{
		Def:   game.Def{Name: "sample", Version: 1},
		Input: structs.Input(func(s *state, _ *structs.Tick, _ uint32, in input) { s.last = in }),
	}.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	sim.Input(sim.Join(game.Player{}), structs.Sample(input{Fire: true, X: -7, Slot: 200, Turn: -3}))
	sim.Step()
	if got, want := structs.State[state](sim.Match).last, (input{Fire: true, X: -1, Slot: 200, Turn: -3}); got != want {
		t.Errorf("the handler got %+v, want %+v", got, want)
	}
}
