package gametest_test

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type (
	manor struct {
		Guests []manorGuest `show:"all"`
	}
	manorGuest struct {
		Number uint32 `show:"player"`
		Role   uint32 `show:"own"`
	}
)

// Nobody sees another guest, and the first one is dead.
func TestTheSightHasAllFiguresAndOnlyOwnSecrets(t *testing.T) {
	sight := game.Viewpoint{Team: game.AnyTeam}
	for _, allowed := range []bool{true, false} {
		def := structs.Rules[manor]{
			Def: game.Def{Name: "manor", Version: 1, Overview: true, SightView: allowed},
			Join: func(m *manor, _ *structs.Tick, p game.Player) {
				m.Guests = append(m.Guests, manorGuest{p.Number, 10 * p.Number})
			},
			Handlers: []structs.Handler[manor]{structs.Sees(func(*manor, uint32, *manorGuest) bool { return false })},
			Reveal:   []any{manorGuest{}},
			Viewpoint: func(_ *manor, p game.Player, granted game.Viewpoint) game.Viewpoint {
				if p.Number == 1 {
					return sight
				}
				return granted
			},
		}.Game()
		sim, err := gametest.New(def, game.Setup{})
		if err != nil {
			t.Fatal(err)
		}
		sim.Join(game.Player{})
		sim.Join(game.Player{})
		sim.Step()
		check := func(name string, view game.View, want ...int32) {
			t.Helper()
			var got []int32
			for _, field := range []string{"number", "role"} {
				for kind, k := range def.Kinds {
					if i := slices.IndexFunc(k.Fields, func(f game.Field) bool { return f.Name == field }); i >= 0 {
						view.Each(uint8(kind), func(_ uint32, row []int32) { got = append(got, row[i]) })
					}
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("allowed %t: %s has the numbers and roles %v, want %v", allowed, name, got, want)
			}
		}
		check("a living player", sim.ViewOf(2), 2, 20)
		if allowed {
			check("the dead player", sim.ViewOf(1), 1, 2, 10)
			check("a broadcast", sim.ViewFrom(sight), 1, 2)
		} else {
			check("the dead player", sim.ViewOf(1), 1, 10)
			check("a broadcast", sim.ViewFrom(sight))
		}
	}
}
