package game_test

import (
	"fmt"
	"log"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// sprint is a race to a finish line. It implements game.Match.
type sprint struct{ Sprinters []sprinter }

type sprinter struct {
	Player uint32
	X      int32
}

func (m *sprint) Step(t *game.Tick) {
	for _, e := range t.Events {
		switch {
		case e.Kind == game.EventJoin && !t.Player(e.Player).Spectator:
			m.Sprinters = append(m.Sprinters, sprinter{Player: e.Player})
		case e.Kind == game.EventLeave:
			m.Sprinters = slices.DeleteFunc(m.Sprinters, func(s sprinter) bool { return s.Player == e.Player })
		}
	}
	for i := range m.Sprinters {
		s := &m.Sprinters[i]
		in, _ := t.Input(s.Player)
		s.X += game.Clamp(int32(in.Axes[0]), 0, 10) // clients can send any value
		if s.X >= 100 {
			t.End(fmt.Appendf(nil, `{"winner":%d}`, s.Player))
		}
	}
}

func (m *sprint) Rows(r *game.Rows) {
	for _, s := range m.Sprinters {
		r.Add(game.All, s.Player, 0, s.X)
	}
}

func (m *sprint) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *sprint) Load(b []byte) error  { return game.LoadJSON(b, m) }

// This example implements Match directly, and plays one round without a server. Most games use package structs
// instead, which provides Rows, Save and Load.
func Example() {
	def := game.Def{
		Name:    "sprint",
		Version: 1,
		Exact:   true,
		Kinds:   []game.Kind{{Name: "sprinter", Fields: []game.Field{{Name: "x", Bits: 16, Linear: true}}}},
		New:     func(game.Setup) (game.Match, error) { return &sprint{}, nil },
	}
	sim, err := gametest.New(def, game.Setup{})
	if err != nil {
		log.Fatal(err)
	}
	ann, bob := sim.Join(game.Player{Name: "Ann"}), sim.Join(game.Player{Name: "Bob"})
	for !sim.Ended {
		sim.Input(ann, game.Input{Axes: [game.NumAxes]int16{10}})
		sim.Input(bob, game.Input{Axes: [game.NumAxes]int16{7}})
		sim.Step()
	}

	sim.ViewOf(bob).Each(0, func(id uint32, row []int32) { fmt.Println("player", id, "is at", row[0]) })
	fmt.Printf("tick %d: %s\n", sim.Tick, sim.Result)
	// Output:
	// player 1 is at 100
	// player 2 is at 70
	// tick 10: {"winner":1}
}
