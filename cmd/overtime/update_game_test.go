package main

import (
	"encoding/json"
	"net/http"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// This file is also compiled into the previous release, so it may use only what that release has.

// quarryName is the value of asProgram with which a process runs quarryProgram.
const quarryName = "quarry"

// quarry is the state of all its games. Each stone that a player digs counts for the match, their score and their save.
type quarry struct {
	Stones   int32 `show:"all"`
	Dug      map[uint32]int32
	Underway int32 // transfers without an outcome
	Failed   int32 // transfers
}

// pack is a player's save.
type pack struct{ Stones int32 }

var (
	cart   = structs.Transfer[int32]{Name: "cart"}
	survey = structs.Method[struct{}, quarry]{Name: "survey"}
)

func (m *quarry) Scores(s []game.Score) []game.Score {
	for player, stones := range m.Dug {
		s = append(s, game.Score{Player: player, Points: stones})
	}
	return s
}

func (m *quarry) dig(t *structs.Tick, player uint32, _ struct{}) error {
	save, err := structs.Saved[pack](t, player)
	if err != nil {
		return err
	}
	m.Stones++
	m.Dug[player]++
	save.Stones++
	return structs.SetSaved(t, player, save)
}

// travel takes the player to another world, with all stones of this one.
func (m *quarry) travel(t *structs.Tick, player uint32, to string) error {
	cart.Send(t, game.Destination{Name: to}, m.Stones, player)
	m.Stones, m.Underway = 0, m.Underway+1
	return nil
}

// quarryGames returns quarry, which has worlds and runs in real time, and slow-quarry, which is turn-based.
func quarryGames() []game.Def {
	rules := structs.Rules[quarry]{
		Def:   game.Def{Name: "quarry", Version: 1, Hz: 10, Seats: 4, Exact: true, Saves: true, SaveName: "pack"},
		Start: func(m *quarry, _ game.Setup) error { m.Dug = map[uint32]int32{}; return nil },
		Commands: []structs.Handler[quarry]{
			structs.Command("dig", (*quarry).dig),
			structs.Command("travel", (*quarry).travel),
			structs.Command("finish", func(_ *quarry, t *structs.Tick, _ uint32, _ struct{}) error {
				t.Finish(nil)
				return nil
			}),
		},
		Handlers: []structs.Handler[quarry]{
			structs.Arrival(cart, func(m *quarry, _ *structs.Tick, stones int32, _ game.Arrival) {
				m.Stones += stones
			}),
			structs.Outcome(cart, func(m *quarry, _ *structs.Tick, _ int32, r game.TransferResult) {
				m.Underway--
				if r.Err != nil {
					m.Failed++
				}
			}),
			structs.Handle(survey, func(m *quarry, _ *structs.Tick, _ struct{}) (quarry, error) { return *m, nil }),
		},
	}
	slow := rules
	slow.Def.Name, slow.NextDeadline = "slow-quarry", func(*quarry) uint32 { return 0 }
	slow.Def.Clock = true // which is a section of its state
	rules.Def.Worlds, rules.Def.Named = true, func(string) ([]byte, error) { return nil, nil }
	return []game.Def{rules.Game(), slow.Game()}
}

// quarryRoutes let the test read the state of a match, which wakes it, and a player's save.
func quarryRoutes(n *cluster.Node) http.Handler {
	mux := http.NewServeMux()
	respond := func(w http.ResponseWriter, answer any, err error) {
		if err != nil {
			n.Fail(w, err)
		} else {
			_ = json.NewEncoder(w).Encode(answer) // the caller asks again
		}
	}
	mux.HandleFunc("GET /survey/{match}", func(w http.ResponseWriter, r *http.Request) {
		state, err := cluster.Invoke(r.Context(), n, r.PathValue("match"), survey, struct{}{})
		respond(w, state, err)
	})
	mux.HandleFunc("GET /pack/{player}", func(w http.ResponseWriter, r *http.Request) {
		save, err := cluster.ReadSave[pack](r.Context(), n, r.PathValue("player"), "pack")
		respond(w, save, err)
	})
	return mux
}

func quarryProgram() *server.Program {
	return &server.Program{Config: cluster.Config{Games: quarryGames(), Handler: quarryRoutes}}
}
