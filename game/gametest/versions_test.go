package gametest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// complaints is a test that only notes its failures.
type complaints struct {
	testing.TB
	text string
}

func (c *complaints) Errorf(format string, args ...any) { c.text += fmt.Sprintf(format, args...) }
func (c *complaints) Fatalf(format string, args ...any) { c.Errorf(format, args...) }
func (c *complaints) Error(args ...any)                 { c.text += fmt.Sprint(args...) }
func (c *complaints) Fatal(args ...any)                 { c.Error(args...) }
func (c *complaints) Failed() bool                      { return c.text != "" }

type vault[T any] struct {
	Ticks int32 `show:"all"`
	Gold  T
}

func vaultGame[T any](version uint32, loads []uint32, handlers ...structs.Handler[vault[T]]) game.Def {
	return structs.Rules[vault[T]]{
		Def: game.Def{Name: "vault", Version: version, Loads: loads, Exact: true}, Handlers: handlers,
		Step: func(m *vault[T], _ *structs.Tick) { m.Ticks++ },
	}.Game()
}

func TestCheckVersions(t *testing.T) {
	dir := t.TempDir()
	ending := structs.Migration(2, func(_ *vault[int], t *structs.Tick, _ game.Migration) { t.End(nil) })
	for _, step := range []struct {
		def   game.Def
		want  string
		files int
	}{
		{vaultGame[string](1, nil), "", 1},
		{vaultGame[int](1, nil), "", 1}, // it has not been released
		{vaultGame[int](2, nil), "add 1 to Def.Loads", 1},
		{vaultGame[string](2, []uint32{1}), "Gold", 1},
		{vaultGame(2, []uint32{1}, ending), "migration", 1},
		{vaultGame[int](2, []uint32{1}), "", 2},
		{vaultGame[int](3, []uint32{2}), "", 3},
	} {
		c := &complaints{TB: t}
		gametest.CheckVersions(c, step.def, dir, gametest.Options{Runs: 1, Ticks: 20})
		files, _ := os.ReadDir(dir)
		if c.Failed() != (step.want != "") || !strings.Contains(c.text, step.want) || len(files) != step.files {
			t.Fatalf("version %d, loading %v: %q, and %d files", step.def.Version, step.def.Loads, c.text, len(files))
		}
	}
}

func TestMigrationWritesSavesToTheSim(t *testing.T) {
	var seen []string
	rules := structs.Rules[vault[int]]{
		Def:  game.Def{Version: 1, Saves: true},
		Step: func(_ *vault[int], t *structs.Tick) { seen = append(seen, string(t.Tick.Saved(1))) },
	}
	old, err := gametest.New(ruled(rules), game.Setup{})
	if err != nil {
		t.Fatal(err)
	}
	old.Join(game.Player{ID: "ada"})
	old.Step()
	saved := gametest.Saved{Version: 1, Setup: old.Setup, Tick: old.Tick, Players: old.Players,
		State: old.Match.Save(nil)}

	rules.Def.Version, rules.Def.Loads = 2, []uint32{1}
	rules.Handlers = append(rules.Handlers, structs.Migration(2, func(_ *vault[int], t *structs.Tick, _ game.Migration) {
		t.Tick.Save(1, []byte("7"))
	}))
	seen = nil
	if err := gametest.Rehearse(ruled(rules), saved, 1); err != nil || len(seen) == 0 || seen[0] != "7" {
		t.Errorf("the tick after the migration has the saves %q; %v", seen, err)
	}
}

func TestMigrationMustNotKick(t *testing.T) {
	saved, err := gametest.Snapshot(vaultGame[int](1, nil), gametest.Options{Ticks: 50})
	if err != nil {
		t.Fatal(err)
	}
	kicking := structs.Migration(2, func(_ *vault[int], t *structs.Tick, _ game.Migration) {
		t.Kick(t.Players[0].Number, "")
	})
	err = gametest.Rehearse(vaultGame(2, []uint32{1}, kicking), saved, 1)
	if err == nil || !strings.Contains(err.Error(), "must not end the round or kick") {
		t.Errorf("Rehearse returns %v", err)
	}
}

// Each error for a missing state says what to do, and doing that helps.
func TestAdviceForAMissingState(t *testing.T) {
	dir, o := t.TempDir(), gametest.Options{Runs: 1, Ticks: 20}
	first, second := vaultGame[int](1, nil), vaultGame[int](2, []uint32{1})
	c := &complaints{TB: t}
	gametest.CheckVersions(c, second, dir, o)
	if !strings.Contains(c.text, filepath.Join(dir, "v1.json")+" is missing; run this test once on that version") {
		t.Errorf("CheckVersions without the file: %q", c.text)
	}
	gametest.CheckVersions(t, first, dir, o)
	gametest.CheckVersions(t, second, dir, o)

	c = &complaints{TB: t}
	gametest.Check(c, second, o)
	if !strings.Contains(c.text, "set def.Loads = nil") || strings.Contains(c.text, "that version's source") {
		t.Errorf("a further Check: %q", c.text)
	}
	second.Loads = nil
	gametest.Check(t, second, o)
}
