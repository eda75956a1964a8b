package structs_test

import (
	"maps"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func TestWhatThePlaygroundAsks(t *testing.T) {
	type Common struct {
		Turn uint32 `show:"all"`
		Due  uint32
	}
	type Card struct {
		Rank  int32 `show:"all" json:"value"`
		Worth int32
	}
	type Chest struct {
		Gold int32 `show:"all"`
		Trap bool
	}
	type State struct {
		Common
		Pile   []Card                            `show:"all" save:"Heap"`
		Top    *Card                             `show:"all"`
		Dice   [2]int32                          `show:"all"`
		Chests structs.Collection[uint32, Chest] `show:"all"`
		Deck   []Card
		Pot    struct{ X, Y float64 } `show:"vector,scale=10"`
	}
	type Settings struct {
		Cards int  `show:"all"`
		Cheat bool `json:"cheat,omitempty"`
	}
	def := structs.Rules[State]{
		Def:      game.Def{Name: "cards", Version: 1},
		Settings: structs.Settings(Settings{Cards: 5}, func(*State, Settings) error { return nil }),
		Step:     func(*State, *structs.Tick) {},
	}.Game()
	if def.Err != nil {
		t.Fatal(def.Err)
	}
	m, _ := def.Unstarted(game.Setup{})
	asked := m.(interface {
		DefaultSettings() []byte
		ShownPaths() map[string]string
	})
	if got := string(asked.DefaultSettings()); got != `{"cards":5,"cheat":false}` {
		t.Errorf("the settings are %s", got)
	}
	want := map[string]string{
		"state": "state", "state.Common.Turn": "state.turn", "state.Common.Due": "", "state.Deck": "",
		"state.Heap": "state.pile", "state.Heap[]": "state.pile[]",
		"state.Heap[].Rank": "state.pile[].value", "state.Heap[].Worth": "",
		"state.Top": "state.top", "state.Top.Rank": "state.top.value", "state.Top.Worth": "",
		"state.Pot": "state.pot", "state.Pot.X": "state.pot.x", "state.Pot.Y": "state.pot.y",
		"state.Dice": "state.dice", "state.Dice[]": "state.dice[]",
		"state.Chests": "state.chests", "state.Chests[]": "state.chests[]",
		"state.Chests[].Gold": "state.chests[].gold", "state.Chests[].Trap": "",
	}
	if got := asked.ShownPaths(); !maps.Equal(got, want) {
		t.Errorf("the paths are %q", got)
	}
}
