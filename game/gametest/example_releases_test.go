package gametest_test

import (
	"encoding/json"
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

type Farm struct {
	Crops   []Crop `show:"all"`
	Farmers map[uint32]*Farmer
}

type Crop struct {
	ID       uint32 `show:"id"`
	Withered bool   `show:"all"` // since version 2
}

type Wither struct{ Crop uint32 }

func (m *Farm) wither(_ *structs.Tick, e Wither) {
	for i := range m.Crops {
		m.Crops[i].Withered = m.Crops[i].Withered || m.Crops[i].ID == e.Crop
	}
}

// startWithering gives the crops that version 1 has planted the timer that new ones get.
func (m *Farm) startWithering(t *structs.Tick, _ game.Migration) {
	for _, crop := range m.Crops {
		t.After(3600, Wither{crop.ID})
	}
}

type Farmer struct {
	Copper int
	Silver int `json:",omitempty"` // until version 1
}

func (f *Farmer) ConvertOldSave() {
	f.Copper, f.Silver = f.Copper+100*f.Silver, 0
}

func (m *Farm) join(_ *structs.Tick, p game.Player) {
	if m.Farmers == nil {
		m.Farmers = map[uint32]*Farmer{}
	}
	m.Farmers[p.Number] = &Farmer{}
}

func (m *Farm) farmer(player uint32) *Farmer { return m.Farmers[player] }

var farm = structs.Rules[Farm]{
	Def:  game.Def{Name: "farm", Version: 2, Loads: []uint32{1}, Saves: true},
	Join: (*Farm).join,
	Handlers: []structs.Handler[Farm]{
		structs.PlayerSave((*Farm).farmer),
		structs.Timer((*Farm).wither),
		structs.Migration(2, (*Farm).startWithering),
	},
}.Game()

// A player returns with a save of version 1.
func Example_saveOfAnEarlierVersion() {
	c := gametest.NewCluster(farm)
	key := gametest.SaveKey{Name: "farm", Player: "ada"}
	c.Saves[key] = json.RawMessage(`{"Silver":5}`)
	_, _, _ = c.Enter(game.Destination{Game: "farm"}, game.Player{ID: "ada"})
	c.Run(2)
	fmt.Println(string(c.Saves[key]))
	// Output: {"Copper":500}
}
