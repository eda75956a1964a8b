package gametest_test

import (
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Garden struct {
	Owner    string
	Seeds    int32     `show:"all"`
	Pumpkins int32     `show:"all"`
	NextGift game.Time // from when the daily reward can be claimed
}

type Ripen struct{}

func (m *Garden) claim(t *structs.Tick, _ uint32, _ struct{}) error {
	if t.Now() < m.NextGift {
		return errors.New("come back tomorrow")
	}
	m.Seeds, m.NextGift = m.Seeds+1, t.Now().Next(game.Day, 0) // midnight UTC
	return nil
}

func (m *Garden) plant(t *structs.Tick, _ uint32, _ struct{}) error {
	if m.Seeds == 0 {
		return errors.New("you have no seeds")
	}
	m.Seeds--
	t.At(t.Now()+8*game.Hour, Ripen{})
	return nil
}

func (m *Garden) ripen(*structs.Tick, Ripen) { m.Pumpkins++ }

func (m *Garden) door(v game.Visitor) error {
	if v.ID != m.Owner && v.Free <= 1 {
		return errors.New("this garden is full")
	}
	return nil
}

var garden = structs.Rules[Garden]{
	Def: game.Def{Name: "garden", Version: 1, Clock: true, Worlds: true,
		Named: func(string) ([]byte, error) { return nil, nil }},
	Start: func(m *Garden, s game.Setup) error { m.Owner = s.Name; return nil },
	Door:  (*Garden).door,
	Commands: []structs.Handler[Garden]{
		structs.Command("claim", (*Garden).claim), structs.Command("plant", (*Garden).plant),
	},
	Handlers: []structs.Handler[Garden]{structs.Timer((*Garden).ripen)},
}.Game()

func ExampleSim_Sleep() {
	s, _ := gametest.New(garden, game.Setup{Name: "ada"})
	ada := s.Join(game.Player{ID: "ada"})
	for range 3 {
		s.Command(ada, []byte("claim"))
		s.Command(ada, []byte("plant"))
		s.Step()
		s.Sleep(10 * game.Hour)
	}
	fmt.Println(structs.State[Garden](s.Match).Pumpkins) // two days have begun
	// Output: 2
}
