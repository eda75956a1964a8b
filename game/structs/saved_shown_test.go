package structs_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// gameSaving returns a game whose save is a T.
func gameSaving[T any]() game.Def {
	type state struct {
		Round int32 `show:"all"`
		Saves map[uint32]*T
	}
	return structs.Rules[state]{
		Def:      game.Def{Name: "g", Version: 1, Saves: true},
		Handlers: []structs.Handler[state]{structs.PlayerSave(func(s *state, p uint32) *T { return s.Saves[p] })},
	}.Game()
}

func TestShownSave(t *testing.T) {
	type Chest struct {
		Gold int32 `show:"own"`
		Trap string
	}
	type Point struct{ X, Y int32 }
	type Hero struct {
		Chest
		Home   Point             `show:"team"`
		Bags   map[string]*Chest `show:"all"`
		Bytes  []byte            `show:"all" json:"b"`
		Secret string
	}
	type untagged struct{ Gold int32 }
	type nested struct{ Chests []Chest }
	type before struct {
		Coins int32 `show:"all"`
		Clue  string
	}
	type after struct {
		Gold int32  `show:"all" save:"Coins"`
		Hint string `save:"Clue"`
	}
	type other struct {
		Pets int32  `show:"all"`
		Clue string `show:"all"`
	}
	renamed, err := structs.Marshal(after{7, "oak"})
	if err != nil {
		t.Fatal(err)
	}
	type games = []game.Def
	for name, c := range map[string]struct {
		games        games
		stored, want string
	}{
		"tags": {
			games{gameSaving[Hero]()},
			`{"Gold":1,"Trap":"t","Home":{"X":2,"Y":3},"Bags":{"a":{"Gold":4,"Trap":"t"},"b":null},` +
				`"b":"AQ==","Secret":"s"}`,
			`{"Gold":1,"Home":{"X":2,"Y":3},"Bags":{"a":{"Gold":4},"b":null},"b":"AQ=="}`,
		},
		"removed":   {games{gameSaving[Hero]()}, `{"gold":1,"Old":2,"Home":{"Z":3}}`, `{"Gold":1,"Home":{}}`},
		"misfit":    {games{gameSaving[Hero]()}, `{"Gold":{"A":1},"Home":[{"A":1}]}`, `{"Gold":null,"Home":null}`},
		"within":    {games{gameSaving[nested]()}, `{"Chests":[{"Gold":1,"Trap":"t"}]}`, `{"Chests":[{"Gold":1}]}`},
		"no tags":   {games{gameSaving[untagged]()}, `{"Gold": 1, "Old": 2}`, `{"Gold": 1, "Old": 2}`},
		"raw":       {games{gameSaving[Hero]()}, `+20 gold`, `+20 gold`},
		"on rows":   {games{{Name: "g"}}, `{"Trap":"t"}`, `{"Trap":"t"}`},
		"old names": {games{gameSaving[after]()}, `{"Coins":7,"Clue":"oak"}`, `{"Gold":7}`},
		"rollback":  {games{gameSaving[before]()}, string(renamed), `{"Coins":7}`},
		"shared": {
			games{gameSaving[other](), gameSaving[before]()},
			`{"Coins":7,"Pets":1,"Clue":"oak"}`, `{"Coins":7,"Pets":1}`,
		},
		"shared and renamed": {games{gameSaving[other](), gameSaving[after]()}, string(renamed), `{"Gold":7}`},
	} {
		if err := c.games[0].Err; err != nil {
			t.Fatal(err)
		}
		if got := structs.ShownSave(c.games, []byte(c.stored)); string(got) != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
