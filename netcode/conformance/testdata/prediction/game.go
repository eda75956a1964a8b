// The game with which netcode/web/browser/engines.test.ts tests prediction. It makes other versions of it by editing
// the lines that are marked "later" and "misfit", and varies the server with the variables FAST and DELAYED.
package main

import (
	"os"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

type Match struct {
	//later Extras []Spark `show:"all"`
	Players []Player `show:"predict"`
	Shots   []Shot   `show:"predict"`
	Drones  []Drone  `show:"predict=8,past"`
	Buoys   []Buoy   `show:"predict,fade=700,snap=20"`
	Speed   float64  // a prediction that lacks the settings or the map stands still
}

type Player struct {
	//later Level int32 `show:"all"`
	Number  uint32  `show:"player"`
	Title   string  `show:"all"`
	X, Y    float64 `show:"linear"`
	Reports bool    `show:"all"` // the server sees the button Predicting
	Drag    float64 `show:"all"` //misfit
}

type Shot struct {
	ID     uint32  `show:"id"`
	Owner  uint32  `show:"owner"`
	Y      float64 `show:"linear"`
	Sparks []Spark `show:"all"`
}

type Drone struct {
	ID        uint32  `show:"id"`
	X, Y, Age float64 `show:"linear"`
}

// A Buoy drifts when a player slips, which only the server knows.
type Buoy struct {
	ID    uint32  `show:"id"`
	X, Y  float64 `show:"linear"`
	Drift float64
}

type Spark struct {
	Size int32 `show:"all"`
}

// Input has buttons for a shot, for one that only prediction makes, for a wrong move, and to end the module or the
// round.
type Input struct {
	//later Wave bool
	Run, Fire, Dud, Slip, Trap, Win bool

	Look [4]float64 `input:"rotation"`
	Pace [2]float64 `input:"vector"` // beyond the first four axes
}

type Settings struct {
	Speed float64 `show:"all"`
}

type Fired struct{ Player uint32 }

var travel = structs.Transfer[struct{}]{Name: "travel"}

func Game() game.Def {
	def := game.Def{
		Name: "gallery", Version: 1, Hz: 20, Exact: true, Pause: 1, Watchable: true,
		Static: func(game.Setup) []byte { return []byte{0xff, 2} },
		Named:  func(string) ([]byte, error) { return []byte(`{"speed":0.5}`), nil },
	}
	//later def.Version, def.Loads = 2, []uint32{1}
	if os.Getenv("FAST") != "" {
		def.Hz = 128
	}
	delay := 0
	if os.Getenv("DELAYED") != "" {
		delay = 80
	}
	return structs.Rules[Match]{
		InputDelay: delay,
		Def:        def,
		Settings:   structs.Settings(Settings{}, (*Match).configure),
		Start:      (*Match).start,
		Join:       (*Match).join,
		Input:      structs.Input((*Match).control),
		Step:       (*Match).step,
		Messages:   []any{Fired{}},
		Commands:   []structs.Handler[Match]{structs.Command("travel", (*Match).depart)},
		Handlers: []structs.Handler[Match]{
			structs.Outcome(travel, func(*Match, *structs.Tick, struct{}, game.TransferResult) {}),
			structs.Arrival(travel, func(*Match, *structs.Tick, struct{}, game.Arrival) {}),
		},
	}.Game()
}

func (m *Match) configure(s Settings) error {
	m.Speed = s.Speed
	return nil
}

func (m *Match) start(s game.Setup) error {
	if len(s.Static) != 2 || s.Static[0] != 0xff {
		m.Speed = 0
	}
	return nil
}

func (m *Match) join(t *structs.Tick, p game.Player) {
	if t.Hz > 20 && len(m.Drones) == 0 { // the slow match has to become quiet
		m.Drones = []Drone{{ID: t.NewID(), X: 1}, {ID: t.NewID(), X: 100}}
		m.Buoys = []Buoy{{ID: t.NewID(), Drift: 1}, {ID: t.NewID(), Drift: 100}}
	}
	m.Players = append(m.Players, Player{Number: p.Number, Title: "Sir"})
}

func (m *Match) depart(t *structs.Tick, number uint32, _ struct{}) error {
	travel.Send(t, game.Destination{Game: "gallery", Name: "annex"}, struct{}{}, number)
	return nil
}

func (m *Match) control(t *structs.Tick, number uint32, in Input) {
	i := slices.IndexFunc(m.Players, func(p Player) bool { return p.Number == number })
	if i < 0 {
		return
	}
	if in.Run && in.Look[3] == 1 && in.Pace[1] == -1 || in.Slip && t.Predicting {
		m.Players[i].X += m.Speed
	}
	if !t.Predicting {
		sample, _ := t.Input(number)
		m.Players[i].Reports = sample.Buttons&structs.Predicting != 0
	}
	if in.Slip && !t.Predicting {
		for b := range m.Buoys {
			m.Buoys[b].X += m.Buoys[b].Drift
		}
	}
	isLoaded := !slices.ContainsFunc(m.Shots, func(s Shot) bool { return s.Owner == number })
	if isLoaded && (in.Fire || in.Dud && t.Predicting) {
		m.Shots = append(m.Shots, Shot{ID: t.NewID(), Owner: number, Sparks: []Spark{{1}}})
		t.SendPredicted(game.All, number, Fired{number})
	}
	if in.Trap && t.Predicting {
		os.Exit(1)
	}
	if in.Win {
		t.End(nil)
	}
}

func (m *Match) step(t *structs.Tick) {
	for i := range m.Drones {
		m.Drones[i].Age++
	}
	for i := range m.Shots {
		m.Shots[i].Y++
	}
	m.Shots = slices.DeleteFunc(m.Shots, func(s Shot) bool { return s.Y > 0.8*float64(t.Hz) })
}
