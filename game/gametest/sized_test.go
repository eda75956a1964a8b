package gametest_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type quarry struct {
	Miners []miner `show:"predict"`
	Stones []stone `show:"all"`
}

type miner struct {
	Number uint32 `show:"player"`
	X      int32  `show:"linear"`
	Speed  int32  // which prediction lacks
}

type stone struct {
	Weight int32 `show:"all"`
}

// quarryGame has 1,500 rows, and counts the ticks that are predicted.
func quarryGame(speed int32, ticks *int) game.Def {
	return structs.Rules[quarry]{
		Def:   game.Def{Name: "quarry", Version: 1, Seats: 1},
		Start: func(q *quarry, _ game.Setup) error { q.Stones = make([]stone, 1_500); return nil },
		Join: func(q *quarry, _ *structs.Tick, p game.Player) {
			q.Miners = append(q.Miners, miner{Number: p.Number, Speed: speed})
		},
		Step: func(q *quarry, t *structs.Tick) {
			if t.Predicting {
				*ticks++
			}
			for i := range q.Miners {
				q.Miners[i].X += q.Miners[i].Speed
			}
		},
	}.Game()
}

func TestLargeGameHasEachTickPredictedOnce(t *testing.T) {
	var ticks int
	if err := gametest.Verify(quarryGame(0, &ticks), gametest.Options{Runs: 1, Ticks: 1}); err != nil {
		t.Fatal(err)
	}
	if ticks < 1990 || ticks > 2500 {
		t.Errorf("predicted %d ticks, want about 2,000", ticks)
	}
	if gametest.Verify(quarryGame(1, &ticks), gametest.Options{Runs: 1, Ticks: 1}) == nil {
		t.Error("movement that depends on a hidden field has passed")
	}
}
