package sim

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// tenancy takes a rent from its player once a second, and sends a reward of 500 in the same Step.
type tenancy struct {
	Purse struct{ Gold int32 }
	Rents int32 `show:"all"`
}

func tenancyGame(name string, rent int32) game.Def {
	reward := structs.Grant[int32]{Name: name + "-reward", Refund: true}
	return structs.Rules[tenancy]{
		Def: game.Def{Name: name, Version: 1, Hz: 5, Seats: 1, Exact: true, Saves: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Step: func(m *tenancy, t *structs.Tick) {
			if len(t.Players) > 0 && t.N%5 == 0 {
				m.Purse.Gold -= rent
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

func TestSimRefundOfAPartialLossIsAProblem(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := &fairWorld{RealmWorld: sim.OpenRealm(true, false)}
		w.Games = []game.Def{tenancyGame("cheap", 166), tenancyGame("partial", 167), tenancyGame("whole", 500)}
		w.Boot("")
		for _, g := range w.Games {
			w.Stay("g"+g.Name, g.Name, "north")
		}
		time.Sleep(3 * time.Second)
		answer := w.wantAnswer("GET /v1/problems", "", "", http.StatusOK, "game partial whose refund rests", "SendFrom")
		if strings.Count(answer, "partial loss") != 1 {
			w.T.Errorf("other games are named too: %s", answer)
		}
	})
}
