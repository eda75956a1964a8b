package structs

import (
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

type (
	stake struct {
		Number uint32 `show:"player"`
		Card   string `show:"own"`
		Plan   string `show:"team"`
	}
	base struct {
		Team uint32 `show:"teamid"`
		Code string `show:"team"`
	}
	scout struct {
		Owner uint32 `show:"owner"`
	}
	showdown struct {
		Stakes []stake           `show:"all"`
		Bases  []*base           `show:"all"`
		Scouts []scout           `show:"team"`
		Notes  map[uint32]string `show:"player,team"`
		Hint   string            `show:"team"`
		Any    any               `show:"all"`
	}
	casino struct {
		Pot int32 `show:"all"`
	}
)

func TestTagsHideFieldsOfMessagesAndResults(t *testing.T) {
	message := showdown{
		Stakes: []stake{{1, "ace", "left"}, {2, "two", "right"}}, Bases: []*base{{1, "red"}, {2, "blue"}},
		Scouts: []scout{{1}, {2}}, Notes: map[uint32]string{1: "one", 2: "other"}, Hint: "go",
		Any: struct {
			Number uint32 `show:"player"`
			Secret string `show:"team"`
		}{2, "boxed"},
	}
	const (
		public = `{"stakes":[{"number":1},{"number":2}],"bases":[{"team":1},{"team":2}],"any":{"number":2}}`
		red    = `{"stakes":[{"number":1,"plan":"left"},{"number":2}],"bases":[{"team":1,"code":"red"},{"team":2}],` +
			`"scouts":[{"owner":1}],"notes":{"1":"one"},"hint":"go","any":{"number":2}}`
		whole = `{"stakes":[{"number":1,"card":"ace","plan":"left"},{"number":2,"card":"two","plan":"right"}],` +
			`"bases":[{"team":1,"code":"red"},{"team":2,"code":"blue"}],"scouts":[{"owner":1},{"owner":2}],` +
			`"notes":{"1":"one","2":"other"},"hint":"go","any":{"number":2,"secret":"boxed"}}`
	)
	want := map[game.Channel]string{
		game.All: public, game.Team(0): public, game.Overview: public, game.TeamView(0): public,
		game.Team(1): red, game.TeamView(1): red, game.Own(1): whole,
	}
	for _, format := range []journal.Format{journal.Format11, journal.Latest()} {
		checked := false
		def := Rules[casino]{
			Def: game.Def{Name: "casino", Version: 1}, Messages: []any{showdown{}}, Result: showdown{},
			Step: func(_ *casino, tick *Tick) {
				checked = true
				for to, value := range want {
					if format == journal.Format11 {
						value = whole
					}
					if got := string(tick.openMessage(to, message)); got != `{"type":"showdown","value":`+value {
						t.Errorf("format %d: %v gets %s, want %s", format, to, got, value)
					}
					if got := string(tick.encodeResult(message)); to == game.All && got != value {
						t.Errorf("format %d: the result is %s, want %s", format, got, value)
					}
				}
			},
		}.Game().WithDefaults()
		core, err := loop.NewCore(def, journal.Header{
			Format: format, Game: def.Name, Version: 1, Match: "m", Hz: def.Hz, Every: 1, Seats: def.Seats,
		})
		if err != nil {
			t.Fatal(err)
		}
		err = core.Apply(&journal.Record{Tick: 1, Events: []journal.Event{
			{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a", Team: 1}},
			{Kind: game.EventJoin, Player: 2, Join: journal.Join{ID: "b", Team: 2}},
		}})
		if err != nil || !checked {
			t.Fatalf("no step has run: %v", err)
		}
		if types := string(def.TypeScript()); !strings.Contains(types, "readonly card?: string;") {
			t.Errorf("the types promise a hidden field:\n%s", types)
		}
	}
}
