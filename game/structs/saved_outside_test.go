package structs_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

func TestOpenSaveWithASmallerTypeKeepsTheRest(t *testing.T) {
	type hero struct{ Gold, Pets int }
	type town struct {
		Open bool `show:"all"`
		Hero hero
	}
	games := []game.Def{structs.Rules[town]{
		Def:      game.Def{Name: "town", Version: 1, Saves: true},
		Handlers: []structs.Handler[town]{structs.PlayerSave(func(m *town, _ uint32) *hero { return &m.Hero })},
	}.Game()}
	for _, c := range []struct {
		save any
		want string
	}{
		{new(struct{ Gold int }), `{"Gold":1,"Pets":2,"Removed":3}`},
		{new(hero), `{"Gold":1,"Pets":2}`},
	} {
		encode, err := structs.OpenSave(games, []byte(`{"Gold":1,"Pets":2,"Removed":3}`), -1, c.save)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := encode(); string(got) != c.want {
			t.Errorf("%T: %s, %v; want %s", c.save, got, err, c.want)
		}
	}
}

// The other game has no PlayerSave, so its members are in no type that the server knows.
func TestOpenSaveKeepsTheMembersOfAnotherGame(t *testing.T) {
	const stored = `{"Gold":1,"Keys":2}`
	for merged, want := range map[bool]string{false: `{"Gold":0}`, true: `{"Gold":0,"Keys":2}`} {
		var save struct{ Gold int }
		encode, err := structs.OpenSave([]game.Def{{Saves: true, MergedSaves: merged}}, []byte(stored), 0, &save)
		if err != nil {
			t.Fatal(err)
		}
		save.Gold--
		if got, err := encode(); string(got) != want {
			t.Errorf("merged %v: %s, %v; want %s", merged, got, err, want)
		}
	}
}
