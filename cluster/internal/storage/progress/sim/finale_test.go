package sim

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// armory has one player, whose swords are their score.
type armory struct {
	Bag    swords
	Player uint32 `show:"all"`
}

type swords struct{ Count int32 }

func (m *armory) Scores(table []game.Score) []game.Score {
	return append(table, game.Score{Player: m.Player, Points: 7 + m.Bag.Count})
}

var (
	smith    = structs.Service[bool, bool]{Name: "smith"}
	buySword = structs.Method[bool, bool]{Name: "buy"} // with true, the match ends in the same tick
)

func armoryGame() game.Def {
	type tick = structs.Tick
	return structs.Rules[armory]{
		Def: game.Def{Name: "armory", Version: 1, Hz: 5, Seats: 1, SeatHold: 1, Exact: true, Saves: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Join: func(m *armory, _ *tick, p game.Player) { m.Player = p.Number },
		Handlers: []structs.Handler[armory]{
			structs.PlayerSave(func(m *armory, _ uint32) *swords { return &m.Bag }),
			structs.Handle(buySword, func(_ *armory, t *tick, ends bool) (bool, error) {
				smith.Call(t, true)
				if ends {
					t.Finish(nil)
				}
				return true, nil
			}),
			structs.Answer(smith, func(m *armory, _ *tick, _, _ bool, err error) error {
				if err == nil {
					m.Bag.Count++
				}
				return nil
			}),
		},
	}.Game()
}

func TestSimPurchaseAtTheEndOutlastsAFault(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	kill := func(w *fairWorld, owner *simtest.Node) { w.Kill(owner) }
	restart := func(w *fairWorld, owner *simtest.Node) { w.Boot(w.ShutDown(0, owner)[0]) }
	for name, c := range map[string]struct {
		nodes           int
		durable, finish bool
		fault           func(w *fairWorld, owner *simtest.Node)
	}{
		"failover":                            {3, false, true, kill},
		"migration":                           {3, false, true, func(w *fairWorld, owner *simtest.Node) { w.Stop(owner, 30*time.Second) }},
		"crash":                               {1, true, true, func(w *fairWorld, _ *simtest.Node) { w.Redeploy(time.Second) }},
		"long outage":                         {1, true, true, func(w *fairWorld, _ *simtest.Node) { w.Redeploy(time.Hour) }},
		"restart":                             {1, true, true, restart},
		"stop after the result, not durable":  {1, false, true, restart},
		"stop before any result, not durable": {1, false, false, restart},
	} {
		t.Run(name, func(t *testing.T) {
			simtest.Run(t, 1, func(sim *simtest.World) {
				w := openFair(sim, c.nodes, false, func(cfg *cluster.Config) {
					cfg.Games, cfg.Durable = append(slices.Clip(cfg.Games), armoryGame()), c.durable
					cfg.Services = append(cfg.Services,
						cluster.Serve(smith, func(context.Context, cluster.Call, bool) (bool, error) {
							time.Sleep(2 * time.Second)
							return true, nil
						}))
				})
				_, v := w.Stay("ga", "armory", "north")
				w.Endure(5 * time.Second)
				id := *v.Match.Load()
				askFair(w, v, buySword, c.finish)
				time.Sleep(time.Second)
				c.fault(w, w.hostOf(v))
				w.Endure(30 * time.Second)
				bag, err := cluster.ReadSave[swords](context.Background(), w.node(), "ga", "armory")
				m := w.Shown(w.Alive()[0], id)
				if bag.Count != 1 || len(m.Scores) != 1 || m.Scores[0].Points != 7 || m.Scores[0].ID != "ga" ||
					c.finish != (m.Outcome == "finished") {
					w.T.Errorf("the save is %+v (%v), and the match %+v", bag, err, m)
				}
			})
		})
	}
}
