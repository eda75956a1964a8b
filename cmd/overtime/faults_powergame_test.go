package main

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// powerGames is the value of asProgram with which a process hosts the games of TestSoakPower.
const powerGames = "power"

// moveCount is the state of the games "mail" and "live", and their save.
type moveCount struct {
	Moves int32 `show:"all"`
}

var countMoves = structs.Method[struct{}, moveCount]{Name: "count"}

// move counts a move in the state and in the save, and confirms it with its number.
func (m *moveCount) move(t *structs.Tick, player uint32, _ struct{}) error {
	save, err := structs.Saved[moveCount](t, player)
	if err != nil {
		return err
	}
	m.Moves++
	save.Moves++
	t.Tick.Send(game.Own(player), fmt.Append(nil, m.Moves))
	return structs.SetSaved(t, player, save)
}

func (m *moveCount) finish(t *structs.Tick, _ uint32, _ struct{}) error {
	t.Finish(*m)
	return nil
}

// powerProgram hosts the worlds of gold, a game by mail without a timer, and a game in real time. Each round gives its
// players a point on the leaderboard "rounds".
func powerProgram() *server.Program {
	mail := structs.Rules[moveCount]{
		Def:    game.Def{Name: "mail", Version: 1, Hz: 20, Seats: 2, SeatHold: 24 * 3600, Exact: true, Saves: true},
		Result: moveCount{},
		Commands: []structs.Handler[moveCount]{
			structs.Command("move", (*moveCount).move), structs.Command("finish", (*moveCount).finish),
		},
		Handlers: []structs.Handler[moveCount]{
			structs.Handle(countMoves, func(m *moveCount, _ *structs.Tick, _ struct{}) (moveCount, error) {
				return *m, nil
			}),
		},
	}
	live := mail
	live.Def.Name, live.Def.SeatHold = "live", 300
	live.Step = func(*moveCount, *structs.Tick) {}
	return &server.Program{Config: cluster.Config{
		Games: []game.Def{goldRules().Game(), mail.Game(), live.Game()}, Handler: powerRoutes,
		OnResult: func(r cluster.Result, w *cluster.Writes) {
			for _, p := range r.Players {
				w.Add("rounds", p.ID, 1)
			}
		},
	}}
}

// powerRoutes add the state of a match to goldRoutes.
func powerRoutes(n *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", goldRoutes(n))
	mux.HandleFunc("GET /moves/{match}", func(w http.ResponseWriter, r *http.Request) {
		if state, err := cluster.Invoke(r.Context(), n, r.PathValue("match"), countMoves, struct{}{}); err != nil {
			n.Fail(w, err)
		} else {
			_ = json.NewEncoder(w).Encode(state) // the caller asks again
		}
	})
	return mux
}
