package loop

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// nameTeller tells everybody the name that it finds with each rename.
type nameTeller struct{}

func (nameTeller) Rows(*game.Rows)      {}
func (nameTeller) Save(b []byte) []byte { return b }
func (nameTeller) Load([]byte) error    { return nil }

func (nameTeller) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind != game.EventRename {
			continue
		}
		name := t.Player(e.Player).Name
		if name == "bomb" {
			panic(name)
		}
		t.Send(game.All, []byte(name))
	}
}

func withRenames(c *Config) {
	c.Format = journal.Latest()
	c.Game = game.Def{Name: "names", Version: 1, Exact: true, Renames: true, Kinds: counterDef(nil).Kinds,
		New: func(game.Setup) (game.Match, error) { return nameTeller{}, nil }}
}

// selfNamed is a player whose token is from the player API.
func selfNamed(id string) Attach {
	return Attach{Who: journal.Join{ID: id, Name: id, Renames: true}}
}

func rename(t *testing.T, m *Match, id, name string) {
	t.Helper()
	reply, err := m.Rename(id, name)
	ok(t, err)
	ok(t, (<-reply).Err)
	wait(2)
}

func wantNames(t *testing.T, m *Match, want ...string) {
	t.Helper()
	var got []string
	for _, p := range m.Info().Roster {
		got = append(got, p.Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the players are %q, want %q", got, want)
	}
}

func TestRenameNeedsTheGameTheFormatAndTheToken(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Config, *journal.Join)
		want   []string
	}{
		"all of them":  {func(*Config, *journal.Join) {}, []string{"Ada"}},
		"another game": {func(c *Config, _ *journal.Join) { c.Game.Renames = false }, nil},
		"format 9":     {func(c *Config, _ *journal.Join) { c.Format = journal.Format9 }, nil},
		"a backend":    {func(_ *Config, who *journal.Join) { who.Renames = false }, nil},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				at := selfNamed("a")
				m, _, _ := startFollowed(t, 0, func(cfg *Config) {
					withRenames(cfg)
					c.change(cfg, &at.Who)
				})
				a := enter(t, m, "a", at)
				rename(t, m, "a", "Ada")
				rename(t, m, "a", "Ada")
				rename(t, m, "nobody", "Bo")
				if got := a.texts(); !slices.Equal(got, c.want) {
					t.Errorf("the game has heard of %q, want %q", got, c.want)
				}
				wantNames(t, m, append(c.want, "a")[0])
			})
		})
	}
}

func TestRenamesDuringAPauseAreOneEventAfterAMigration(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _, _ := startFollowed(t, 0, withRenames)
		a := enter(t, m, "a", selfNamed("a"))
		enter(t, m, "b", Attach{Who: journal.Join{ID: "b", Name: "signed"}})
		ok(t, m.Pause(true))
		rename(t, m, "a", "Ad")
		rename(t, m, "a", "Ada")
		m.Retire(OverMoved, "moved")
		<-m.Done()
		core, err := Upgrade(m.cfg.Game, m.Header(), m.Core().Save())
		ok(t, err)
		cfg := Config{ID: "m", Epoch: m.cfg.Epoch, Game: m.cfg.Game, Log: m.cfg.Log}
		m, err = Continue(cfg, core, &sink{t: t, cfg: cfg})
		ok(t, err)
		defer stop(m)
		a = enter(t, m, "a", resume(a))
		wantNames(t, m, "Ada", "signed")
		ok(t, m.Pause(false))
		wait(2)
		rename(t, m, "a", "Adele")
		rename(t, m, "b", "Bo")
		wantNames(t, m, "Adele", "signed")
		if got := a.texts(); !slices.Equal(got, []string{"Ada", "Adele"}) {
			t.Errorf("the game has heard of %q", got)
		}
	})
}

func TestRenameThatPanicsCostsOnlyItsEvent(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _, _ := startFollowed(t, 0, withRenames)
		a := enter(t, m, "a", selfNamed("a"))
		rename(t, m, "a", "bomb")
		wantNames(t, m, "bomb")
		rename(t, m, "a", "Ada")
		if got := a.texts(); !a.holds() || !slices.Equal(got, []string{"Ada"}) {
			t.Errorf("the game has heard of %q, and the link is %+v", got, a)
		}
	})
}
