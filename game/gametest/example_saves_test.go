package gametest_test

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Mine struct {
	Miners []*Miner `show:"all"`
}

type Miner struct {
	Number uint32 `show:"player"`
	Sack   Sack   `show:"own"`
}

// Sack is the save.
type Sack struct {
	Gold int32 `show:"own"`
}

var mineGame = structs.Rules[Mine]{
	Def:      game.Def{Name: "mine", Version: 1, Exact: true, Saves: true},
	Handlers: []structs.Handler[Mine]{structs.PlayerSave((*Mine).sack)},
	Join: func(m *Mine, _ *structs.Tick, p game.Player) {
		m.Miners = append(m.Miners, &Miner{p.Number, Sack{Gold: 10}}) // what a new player starts with
	},
	Leave: func(m *Mine, _ *structs.Tick, player uint32) {
		m.Miners = slices.DeleteFunc(m.Miners, func(x *Miner) bool { return x.Number == player })
	},
	Commands: []structs.Handler[Mine]{structs.Command("dig", (*Mine).dig)},
}.Game()

// sack tells the server where a player's save is.
func (m *Mine) sack(player uint32) *Sack {
	for _, x := range m.Miners {
		if x.Number == player {
			return &x.Sack
		}
	}
	return nil
}

func (m *Mine) dig(_ *structs.Tick, player uint32, _ struct{}) error {
	m.sack(player).Gold++
	return nil
}

// A player brings their gold from one match to the next.
func ExampleCluster_saves() {
	c := gametest.NewCluster(mineGame)
	first, ada, _ := c.Enter(game.Destination{Game: "mine"}, game.Player{ID: "ada"})
	first.Command(ada, []byte("dig"))
	c.Step()
	first.Leave(ada)
	c.Run(2)
	second, ada, _ := c.Enter(game.Destination{Game: "mine"}, game.Player{ID: "ada"})
	c.Step()
	fmt.Println(structs.State[Mine](second.Match).sack(ada).Gold)
	// Output: 11
}

type Pit struct {
	Fighters []*Fighter `show:"all"`
	Dropped  int32      `show:"all"`
}

type Fighter struct {
	Number uint32 `show:"player"`
	Health int32  `show:"all"`
	Gear   Gear   `show:"own"`
}

// Gear is the save.
type Gear struct {
	Gold, Level int32 `show:"own"`
}

type Respawn struct{ Player uint32 }

var pitGame = structs.Rules[Pit]{
	Def: game.Def{Name: "pit", Version: 1, Exact: true, Saves: true},
	Join: func(m *Pit, _ *structs.Tick, p game.Player) {
		m.Fighters = append(m.Fighters, &Fighter{Number: p.Number, Health: 1, Gear: Gear{Gold: 10, Level: 1}})
	},
	Leave: func(m *Pit, _ *structs.Tick, player uint32) {
		m.Fighters = slices.DeleteFunc(m.Fighters, func(f *Fighter) bool { return f.Number == player })
	},
	Step:     (*Pit).step,
	Commands: []structs.Handler[Pit]{structs.Command("hit", (*Pit).hit)},
	Handlers: []structs.Handler[Pit]{structs.PlayerSave((*Pit).gear), structs.Timer((*Pit).respawn)},
}.Game()

func (m *Pit) gear(player uint32) *Gear {
	for _, f := range m.Fighters {
		if f.Number == player {
			return &f.Gear
		}
	}
	return nil
}

func (m *Pit) hit(_ *structs.Tick, _ uint32, target uint32) error {
	for _, f := range m.Fighters {
		if f.Number == target {
			f.Health--
		}
	}
	return nil
}

func (m *Pit) step(t *structs.Tick) {
	for _, f := range m.Fighters {
		if f.Health <= 0 {
			m.Dropped += f.Gear.Gold
			f.Gear.Gold = 0 // 1. Change the save.
			t.After(3, Respawn{f.Number})
		}
	}
	m.Fighters = slices.DeleteFunc(m.Fighters, func(f *Fighter) bool { return f.Health <= 0 }) // 2. Remove the dead.
}

func (m *Pit) respawn(t *structs.Tick, r Respawn) {
	if t.Player(r.Player).Number == 0 { // they have left
		return
	}
	// 3. The server fills in the save after this handler.
	m.Fighters = append(m.Fighters, &Fighter{Number: r.Player, Health: 1})
}

// A fighter who dies drops their gold, and returns with their level.
func ExampleCluster_death() {
	c := gametest.NewCluster(pitGame)
	sim, ada, _ := c.Enter(game.Destination{Game: "pit"}, game.Player{ID: "ada"})
	c.Step()
	*structs.State[Pit](sim.Match).gear(ada) = Gear{Gold: 50, Level: 7}
	c.Step()
	sim.Command(ada, fmt.Append(nil, "hit ", ada))
	c.Step()
	fmt.Println(string(sim.Saves[ada]))
	c.Run(4 * sim.Setup.Hz)
	pit := structs.State[Pit](sim.Match)
	fmt.Println(pit.Dropped, *pit.gear(ada))
	// Output:
	// {"Gold":0,"Level":7}
	// 50 {0 7}
}
