package sim

import (
	"context"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// starterGame gives its one player a first save.
func starterGame[T any](version uint32, first T) game.Def {
	return structs.Rules[mint[T]]{
		Def: game.Def{Name: "realm", Version: version, Loads: []uint32{3 - version}, Hz: 5, SeatHold: 2, Saves: true,
			Worlds: true, Named: func(string) ([]byte, error) { return nil, nil }},
		Join:     func(m *mint[T], _ *structs.Tick, _ game.Player) { m.Lot = first },
		Handlers: []structs.Handler[mint[T]]{structs.PlayerSave(func(m *mint[T], _ uint32) *T { return &m.Lot })},
	}.Game()
}

func TestSimASaveGetsItsDefaultsOnce(t *testing.T) {
	type purse struct {
		Coins  int32 `save:"Gold"`
		Energy int32
	}
	simtest.Run(t, *simtest.FirstSeed, func(sim *simtest.World) {
		w, ctx := sim.OpenRealm(true, false), context.Background()
		v1, v2 := starterGame(1, lot{7}), starterGame(2, purse{100, 50})
		visit := func() {
			p, _ := w.Stay("ga", "realm", "mint")
			p.Cancel()
			w.UntilAllSleep()
		}
		deploy := func(def game.Def) {
			w.Games = []game.Def{def}
			w.Redeploy(time.Second)
		}
		want := func(want purse) { // before a visit, and after it
			for range 2 {
				if got, err := cluster.ReadSave[purse](ctx, w.Alive()[0].Node, "ga", "realm"); got != want {
					w.Fail("the save is %v (%v), want %v", got, err, want)
				}
				visit()
			}
		}
		earn := func() {
			err := cluster.UpdateSave(ctx, w.Alive()[0].Node, "ga", "realm", func(l *lot) error { l.Gold++; return nil })
			if err != nil {
				t.Fatal(err)
			}
		}
		w.Games = []game.Def{v1}
		w.Boot("")
		visit()
		deploy(v2)
		want(purse{7, 50})
		deploy(v1)
		visit()
		earn()
		deploy(v2)
		want(purse{8, 50})
		earn() // its type lacks the energy
		want(purse{9, 50})
		leaveOut := func([]byte) ([]byte, error) { return []byte(`{"Coins":9}`), nil }
		if err := w.Alive()[0].Node.UpdateSave(ctx, "ga", "realm", leaveOut); err != nil {
			t.Fatal(err)
		}
		want(purse{9, 0})
	})
}
