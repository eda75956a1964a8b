package main

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// goldGame is the name of the game of TestSoakGold, and the value of asProgram with which a process hosts it.
const goldGame = "gold"

// treasury is the state of a world. Its vault may be overdrawn, and starts empty, so all gold adds up to 0.
type treasury struct {
	Gold              int32 `show:"all"`
	Seated, Underway  int   // players, and transfers without an outcome
	Arrived, Refunded int
	Unknown, Revivals int
}

// purse is a player's save.
type purse struct {
	Gold  int32
	Gifts int32 // gold that a route has added, which is included in Gold
}

// worldReport is the response of the route /world.
type worldReport struct {
	ID string
	treasury
}

var (
	goldWorlds = []string{"north", "south", "east"}
	caravan    = structs.Transfer[int32]{Name: "caravan"}
	audit      = structs.Method[struct{}, treasury]{Name: "audit"}
)

// trade moves gold at random: between a player's save and the vault, or to another world, with or without the player.
func (m *treasury) trade(t *structs.Tick, player uint32) {
	save, _ := structs.Saved[purse](t, player)
	to, amount := game.Destination{Name: goldWorlds[t.Rand.IntN(len(goldWorlds))]}, int32(1+t.Rand.IntN(99))
	switch t.Rand.IntN(30) {
	case 0, 1, 2:
		m.Gold, save.Gold = m.Gold-amount, save.Gold+amount
	case 3, 4, 5:
		m.Gold, save.Gold = m.Gold+amount, save.Gold-amount
	case 6, 7:
		m.Gold, m.Underway = m.Gold-amount, m.Underway+1
		caravan.Send(t, to, amount)
	case 8:
		save.Gold, m.Underway = save.Gold-amount, m.Underway+1
		caravan.Send(t, to, amount, player)
	default:
		return
	}
	if err := structs.SetSaved(t, player, save); err != nil {
		panic(err)
	}
}

func goldRules() structs.Rules[treasury] {
	return structs.Rules[treasury]{
		Def: game.Def{Name: goldGame, Version: 1, Hz: 10, Seats: 4, SeatHold: 5, Exact: true, Saves: true, Worlds: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Step: func(m *treasury, t *structs.Tick) {
			if m.Seated = len(t.Players); t.Revived {
				m.Revivals++
			}
			for _, p := range t.Players {
				if p.Online {
					m.trade(t, p.Number)
				}
			}
		},
		Handlers: []structs.Handler[treasury]{
			structs.Arrival(caravan, func(m *treasury, _ *structs.Tick, gold int32, _ game.Arrival) {
				m.Gold, m.Arrived = m.Gold+gold, m.Arrived+1
			}),
			structs.Outcome(caravan, func(m *treasury, _ *structs.Tick, gold int32, r game.TransferResult) {
				if m.Underway--; errors.Is(r.Err, game.ErrCallRefused) {
					m.Gold, m.Refunded = m.Gold+gold, m.Refunded+1
				} else if r.Err != nil {
					m.Unknown++
				}
			}),
			structs.Handle(audit, func(m *treasury, _ *structs.Tick, _ struct{}) (treasury, error) { return *m, nil }),
		},
	}
}

// goldRoutes let the test read worlds and saves, and change saves from outside a match.
func goldRoutes(n *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	route := func(pattern string, f func(r *http.Request, name string) (any, error)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if answer, err := f(r, r.PathValue("name")); err != nil {
				n.Fail(w, err)
			} else {
				_ = json.NewEncoder(w).Encode(answer) // the caller asks again
			}
		})
	}
	route("GET /world/{name}", func(r *http.Request, name string) (_ any, err error) {
		var x worldReport
		if x.ID, err = n.Create(r.Context(), cluster.Match{Name: name}); err == nil {
			x.treasury, err = cluster.Invoke(r.Context(), n, x.ID, audit, struct{}{})
		}
		return x, err
	})
	route("GET /purse/{name}", func(r *http.Request, player string) (any, error) {
		return cluster.ReadSave[purse](r.Context(), n, player, goldGame)
	})
	route("POST /gift/{name}", func(r *http.Request, player string) (any, error) {
		return true, cluster.UpdateSave(r.Context(), n, player, goldGame, func(p *purse) error {
			p.Gold, p.Gifts = p.Gold+1, p.Gifts+1
			return nil
		})
	})
	return mux
}

func goldProgram() *server.Program {
	return &server.Program{Config: cluster.Config{Games: []game.Def{goldRules().Game()}, Handler: goldRoutes}}
}
