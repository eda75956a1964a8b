// Farm is the server on which the console's test does support work: a game with worlds, saves and grants, and one
// without. The game code of the world "swamp" fails.
package main

import (
	"errors"
	"slices"

	_ "modernc.org/sqlite"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/server"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/game/tag"
)

type Farm struct {
	Name    string `show:"all"`
	Farmers []*Farmer
	Visits  int32
}

type Farmer struct {
	Number uint32
	Save   Save
}

type Save struct {
	Gold  int64
	Seed  uint64
	Motto string
	Barn  Barn
}

type Barn struct {
	Open  bool
	Tools []Tool
}

type Tool struct {
	Name   string
	Serial uint64
}

var (
	gold = structs.Grant[int64]{Name: "gold"}
	tool = structs.Grant[Tool]{Name: "tool"}
)

func (f *Farm) save(player uint32) *Save {
	if i := slices.IndexFunc(f.Farmers, func(x *Farmer) bool { return x.Number == player }); i >= 0 {
		return &f.Farmers[i].Save
	}
	return nil
}

func (f *Farm) join(_ *structs.Tick, p game.Player) {
	f.Visits++
	barn := Barn{Tools: []Tool{{"hoe", 1}}}
	f.Farmers = append(f.Farmers, &Farmer{p.Number, Save{Gold: 10, Seed: 1<<64 - 1, Motto: p.Name, Barn: barn}})
}

func (f *Farm) leave(_ *structs.Tick, player uint32) {
	f.Farmers = slices.DeleteFunc(f.Farmers, func(x *Farmer) bool { return x.Number == player })
}

func (f *Farm) step(*structs.Tick) {
	if f.Name == "swamp" {
		panic("the ground gives way")
	}
}

func (f *Farm) receiveGold(_ *structs.Tick, player uint32, amount int64) error {
	f.save(player).Gold += amount
	return nil
}

func (f *Farm) receiveTool(_ *structs.Tick, player uint32, x Tool) error {
	barn := &f.save(player).Barn
	if len(barn.Tools) == 2 {
		return errors.New("the barn is full")
	}
	barn.Tools = append(barn.Tools, x)
	return nil
}

func main() {
	farm := structs.Rules[Farm]{
		Def: game.Def{Name: "farm", Version: 1, Saves: true, Worlds: true,
			Named: func(string) ([]byte, error) { return nil, nil }},
		Start: func(f *Farm, s game.Setup) error { f.Name = s.Name; return nil },
		Join:  (*Farm).join,
		Leave: (*Farm).leave,
		Step:  (*Farm).step,
		Handlers: []structs.Handler[Farm]{
			structs.PlayerSave((*Farm).save),
			structs.Receive(gold, (*Farm).receiveGold),
			structs.Receive(tool, (*Farm).receiveTool),
		},
	}
	server.Main(cluster.Config{Games: []game.Def{tag.Game(), farm.Game()}})
}
