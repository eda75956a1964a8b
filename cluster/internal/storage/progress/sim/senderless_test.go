package sim

import (
	"net/http"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// tenancy takes a rent from its player once a second, and sends a reward of 500 in the same Step.
type tenancy struct {
	Purse struct{ Gold int32 }
	Rents int32 `show:"all"`
}

func tenancyGame() game.Def {
	reward := structs.Grant[int32]{Name: "reward", Refund: true}
	return structs.Rules[tenancy]{
		Def: game.Def{Name: "tenancy", Version: 1, Hz: 5, Seats: 1, Exact: true, Saves: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Step: func(m *tenancy, t *structs.Tick) {
			if len(t.Players) > 0 && t.N%5 == 0 {
				m.Purse.Gold -= 167
				m.Rents++
				reward.Send(t, "nobody", 500)
			}
		},
		Handlers: []structs.Handler[tenancy]{
			structs.PlayerSave(func(m *tenancy, _ uint32) *struct{ Gold int32 } { return &m.Purse }),
			structs.Receive(reward, func(m *tenancy, _ *structs.Tick, _ uint32, gold int32) error {
				m.Purse.Gold += gold
				return nil
			}),
		},
	}.Game()
}

func TestSimRentEarnsNoRefundOfAReward(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := &fairWorld{RealmWorld: sim.OpenRealm(true, false)}
		w.Games = []game.Def{tenancyGame()}
		w.Boot("")
		_, v := w.Stay("ga", "tenancy", "north")
		time.Sleep(3 * time.Second)
		w.wantAnswer("GET /v1/problems", "", "", http.StatusOK, "game tenancy sends grants with Refund", "SendFrom")
		err := w.hostOf(v).Host.Get(*v.Match.Load()).Look(func(_ uint32, world game.Match) {
			if m := structs.State[tenancy](sandbox.Own(world)); m.Rents == 0 || m.Purse.Gold != -167*m.Rents {
				w.T.Errorf("after %d rents, the player has %d gold", m.Rents, m.Purse.Gold)
			}
		})
		if err != nil {
			w.T.Error(err)
		}
	})
}
