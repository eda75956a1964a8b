package loop

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

func TestGamesThatShareSavesShareTheirLimit(t *testing.T) {
	var got []int
	for _, def := range WithSharedSaves([]game.Def{
		{Name: "cave", Saves: true, SaveName: "town"},
		{Name: "town", Saves: true, MostSeats: 1000},
		{Name: "chess", Saves: true},
	}) {
		got = append(got, def.SaveLimit())
	}
	if want := []int{game.MaxSave, game.MaxSave, game.MaxDefaultSave}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// mineDef shares the saves of sagaDef, and writes them with SetSaved.
func mineDef() game.Def {
	type mine struct {
		Digs int32 `show:"all"`
	}
	dig := func(_ *mine, t *structs.Tick, player uint32, gold int32) error {
		return structs.SetSaved(t, player, wallet{Gold: gold})
	}
	return structs.Rules[mine]{
		Def:      game.Def{Name: "mine", Version: 1, Exact: true, Saves: true, SaveName: "saga"},
		Commands: []structs.Handler[mine]{structs.Command("dig", dig)},
	}.Game()
}

func TestGamesKeepEachOthersFieldsOfASave(t *testing.T) {
	sequel := sagaDef()
	sequel.Name, sequel.SaveName = "sequel", "saga"
	const stored = `{"Text":"x","Gold":1}`
	for name, c := range map[string]struct {
		games         []game.Def
		format        journal.Format
		command, want string
	}{
		"SetSaved":   {[]game.Def{mineDef(), sagaDef()}, journal.Latest(), "dig 2", `{"Gold":2,"Text":"x"}`},
		"PlayerSave": {[]game.Def{sagaDef(), mineDef()}, journal.Latest(), "note 1", `{"Text":"xx","Gold":1}`},
		"not shared": {[]game.Def{mineDef()}, journal.Latest(), "dig 2", `{"Gold":2}`},
		"one type":   {[]game.Def{sagaDef(), sequel}, journal.Latest(), "note 1", `{"Text":"xx"}`},
		"earlier":    {[]game.Def{mineDef(), sagaDef()}, journal.Format11, "dig 2", `{"Gold":2}`},
	} {
		bubble(t, func(t *testing.T) {
			m, _ := startTest(t, func(cfg *Config) {
				cfg.Game, cfg.Format = WithSharedSaves(c.games)[0], c.format
				cfg.Progress = true
			})
			a := who("a")
			a.Who.Lease, a.Who.Save = 1, stored
			tell(t, m, enter(t, m, "a", a), c.command)
			if got := string(m.core.saves.Of(m.core.savesTick(), 1)); got != c.want {
				t.Errorf("%s: the save is %s, want %s", name, got, c.want)
			}
			var head journal.Header
			ok(t, journal.DecodeHeader(journal.AppendHeader(nil, new(m.Header())), &head))
			if head.MergedSaves != m.Header().MergedSaves {
				t.Errorf("%s: a stored match forgets whether it merges", name)
			}
		})
	}
}
