package structs_test

import (
	"math"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

func TestInfinitiesReachClients(t *testing.T) {
	type state struct {
		N int32 `show:"all"`
	}
	type Laps struct{ Times []float64 }
	laps := Laps{[]float64{math.Inf(1), math.Inf(-1), math.NaN(), 1.5}}
	s, err := gametest.New(structs.Rules[state]{
		Def: game.Def{Name: "race", Version: 1}, Messages: []any{Laps{}},
		Commands: []structs.Handler[state]{
			structs.Request("best", func(_ *state, t *structs.Tick, _ uint32, _ struct{}) (Laps, error) {
				t.Send(game.All, laps)
				t.Finish(laps)
				return laps, nil
			}),
		},
	}.Game(), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	s.Join(game.Player{})
	const value = `"value":{"times":[2e308,-2e308,null,1.5]}}`
	wantSent(t, s, "best#1 {}", `{"type":"laps",`+value, `{"id":"1",`+value)
	if want := `{"times":[null,null,null,1.5]}`; string(s.Result) != want {
		t.Errorf("the result is %s, want %s", s.Result, want)
	}
}
