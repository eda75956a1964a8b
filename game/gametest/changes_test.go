package gametest_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
	"github.com/overtime-server/overtime/game/structs"
)

// No simulated match puts anything into these fields.
type (
	withGold   struct{ Gold int }
	withCoins  struct{ Coins int }
	withText   struct{ Gold string }
	withDate   struct{ Gold time.Time }
	withByte   struct{ Gold uint8 }
	withFloat  struct{ Gold float64 }
	withSingle struct{ Gold float32 }
	withQuotes struct {
		Gold int `json:",string"`
	}
	withGems    struct{ Gold, Gems int }
	withOldName struct {
		Coins int `save:"Gold"`
	}
	Sprout struct{}
	Mature struct{}
	metal  uint8
)

const (
	iron metal = iota
	bronze
	steel
	metals
)

type estate[T any] struct {
	Open  bool `show:"all"`
	Chest []T
	Stock [metals]metal
}

// release returns a game with a type in its state, a type of saves and a timer, for any version.
func release[State, Save, Event any](version uint32) game.Def {
	def := game.Def{Version: version, Saves: true}
	if version > 1 {
		def.Loads = []uint32{version - 1}
	}
	return ruled(structs.Rules[estate[State]]{
		Def: def,
		Join: func(m *estate[State], t *structs.Tick, p game.Player) {
			_, err := structs.Saved[Save](t, p.Number)
			m.Open, m.Stock = err == nil, [...]metal{iron, bronze, steel}
		},
		Handlers: []structs.Handler[estate[State]]{structs.Timer(func(*estate[State], *structs.Tick, Event) {})},
	})
}

var firstRelease = release[withGold, withGold, Sprout]

func checkedIn(t *testing.T, dir string, def game.Def, dropped ...string) *transcript {
	c := &transcript{complaints: complaints{TB: t}}
	gametest.CheckVersions(c, def, dir, gametest.Options{Strict: true, Runs: 1, Ticks: 20, Dropped: dropped})
	return c
}

func TestChangesOfStoredTypes(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	otherSaves := func(version uint32) game.Def {
		def := firstRelease(version)
		def.SaveName = "other"
		return def
	}
	for name, c := range map[string]struct {
		next     func(uint32) game.Def
		at, lost string // at is "" if nothing has changed
	}{
		"renamed in the state":  {release[withCoins, withGold, Sprout], "withCoins", "withCoins.Gold"},
		"renamed in the save":   {release[withGold, withCoins, Sprout], "withCoins", "withCoins.Gold"},
		"renamed in both":       {release[withCoins, withCoins, Sprout], "withCoins", "withCoins.Gold"},
		"renamed with a tag":    {release[withOldName, withOldName, Sprout], "", ""},
		"another type":          {release[withGold, withText, Sprout], "withText", "type of withText.Gold"},
		"narrower in the save":  {release[withGold, withByte, Sprout], "withByte", "type of withByte.Gold"},
		"narrower in the state": {release[withByte, withGold, Sprout], "withByte", "type of withByte.Gold"},
		"number to date":        {release[withGold, withDate, Sprout], "withDate", "type of withDate.Gold"},
		"less precise":          {release[withGold, withSingle, Sprout], "withSingle", "type of withSingle.Gold"},
		"quoted":                {release[withGold, withQuotes, Sprout], ",string", "type of withQuotes.Gold"},
		"wider":                 {release[withFloat, withGold, Sprout], "withFloat", ""},
		"added to the save":     {release[withGold, withGems, Sprout], "Gems", ""},
		"renamed timer":         {release[withGold, withGold, Mature], "Mature", "timer Sprout"},
		"another save name":     {otherSaves, "v1.json", "saves probe"},
		"added":                 {release[withGems, withGold, Sprout], "Gems", ""},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			checkedIn(t, dir, firstRelease(1)).expect(t)
			for range 2 { // a failure keeps the file
				if got := checkedIn(t, dir, c.next(1)); c.at == "" {
					got.expect(t)
				} else {
					got.expect(t, "version", c.at)
				}
			}
			if c.lost != "" {
				checkedIn(t, dir, c.next(2)).expect(t, "dropped", c.at)
			}
			checkedIn(t, dir, c.next(2), c.lost).expect(t)
		})
	}
}

func TestSavesOutlastLoads(t *testing.T) {
	dir := t.TempDir()
	checkedIn(t, dir, firstRelease(1)).expect(t)
	next := release[struct{ Other int }, withCoins, Mature]
	gametest.CheckVersions(&transcript{complaints: complaints{TB: t}}, next(2), dir, gametest.Options{Ticks: 20})
	checkedIn(t, dir, next(3)).expect(t, "dropped", "withCoins")
}

func TestLossOutlastsAWarning(t *testing.T) {
	for _, next := range []func(uint32) game.Def{
		release[withCoins, withGold, Sprout], release[withGold, withCoins, Sprout],
	} {
		dir := t.TempDir()
		checkedIn(t, dir, firstRelease(1)).expect(t)
		for range 2 {
			c := &transcript{complaints: complaints{TB: t}}
			gametest.CheckVersions(c, next(1), dir, gametest.Options{Runs: 1, Ticks: 20})
			if c.Failed() || !strings.Contains(c.log, "withCoins.Gold") {
				t.Fatalf("got %q, and the log %q", c.text, c.log)
			}
		}
		checkedIn(t, dir, next(2)).expect(t, "dropped", "withCoins")
		checkedIn(t, dir, firstRelease(2)).expect(t, "dropped", "withGold") // the changed build may be the deployed one
	}
}

func TestSavesAreComparedWithoutLoads(t *testing.T) {
	dir, next := t.TempDir(), release[withGold, withCoins, Sprout](2)
	next.Loads = nil
	checkedIn(t, dir, firstRelease(1)).expect(t)
	if c := checkedIn(t, dir, next); !strings.Contains(c.text, `"state of version 1" to Options.Dropped`) {
		t.Errorf("got %q", c.text)
	}
	checkedIn(t, dir, next, "state of version 1").expect(t, "dropped", "withCoins")
}

func TestEveryLossOfAVersionIsKept(t *testing.T) {
	dir, last := t.TempDir(), release[withGold, Sprout, Sprout]
	for _, def := range []game.Def{firstRelease(1), release[withGold, withCoins, Sprout](1), last(1)} {
		gametest.CheckVersions(&transcript{complaints: complaints{TB: t}}, def, dir, gametest.Options{Ticks: 20})
	}
	checkedIn(t, dir, last(2), "Sprout.Gold").expect(t, "dropped", "Sprout")
	checkedIn(t, dir, last(2), "Sprout.Coins").expect(t, "dropped", "Sprout")
}

func TestAddedFieldKeepsTheStateOfAnInexactGame(t *testing.T) {
	dir, first, next := t.TempDir(), firstRelease(1), release[withGems, withGold, Sprout](1)
	first.Exact, next.Exact = false, false
	checkedIn(t, dir, first).expect(t)
	gametest.CheckVersions(&transcript{complaints: complaints{TB: t}}, next, dir, gametest.Options{Ticks: 20})
	checkedIn(t, dir, next).expect(t, "version", "Gems")
}

func TestRefusedStateOutlastsAWarning(t *testing.T) {
	dir, next := t.TempDir(), release[withText, withGold, Sprout]
	checkedIn(t, dir, firstRelease(1)).expect(t)
	gametest.CheckVersions(&transcript{complaints: complaints{TB: t}}, next(1), dir, gametest.Options{Ticks: 20})
	checkedIn(t, dir, next(2)).expect(t, "dropped", "estate")
}

// relic has no valid zero value.
type relic struct{ name *string }

func (r relic) MarshalText() ([]byte, error) { return []byte(*r.name), nil }

type trove[T any] struct {
	Relics []relic
	Bags   map[string][]T
}

func TestChangesDeepInASaveWithItsOwnEncoders(t *testing.T) {
	dir := t.TempDir()
	checkedIn(t, dir, release[withGold, trove[withGold], Sprout](1)).expect(t)
	checkedIn(t, dir, release[withGold, trove[withGems], Sprout](1)).expect(t, "version", "Gems")
	checkedIn(t, dir, release[withGold, trove[withCoins], Sprout](2)).expect(t, "dropped", "withCoins")
}

func TestRenumberedConstant(t *testing.T) {
	dir := t.TempDir()
	checkedIn(t, dir, firstRelease(1)).expect(t)
	path := filepath.Join(dir, "v1.json")
	data, _ := os.ReadFile(path)
	if strings.Contains(string(data), `"metals"`) {
		t.Error("the number of constants is recorded as one of them")
	}
	data = []byte(strings.Replace(string(data), `"steel":"2"`, `"steel":"1"`, 1))
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	checkedIn(t, dir, firstRelease(2)).expect(t, "dropped", "metal")
	checkedIn(t, dir, firstRelease(2), "constant steel").expect(t)
}

// Up to v0.6.0, a version's file is a Saved alone.
func TestChangesSinceAReleasedFile(t *testing.T) {
	dir := t.TempDir()
	k, err := gametest.Snapshot(firstRelease(1), gametest.Options{Ticks: 20})
	if err != nil {
		t.Fatal(err)
	}
	data, _ := json.Marshal(k)
	if err := os.WriteFile(filepath.Join(dir, "v1.json"), data, 0o600); err != nil {
		t.Fatal(err)
	}
	checkedIn(t, dir, release[withCoins, withGold, Sprout](2)).expect(t, "dropped", "withCoins")
	if c := checkedIn(t, dir, firstRelease(2)); !strings.Contains(c.log, "saves since version 1 are not checked") {
		t.Errorf("got the log %q", c.log)
	}
	checkedIn(t, dir, firstRelease(1)).expect(t)
}

type ledger[T any] struct{ Entry T }

func (*ledger[T]) Step(*game.Tick)        {}
func (*ledger[T]) Rows(*game.Rows)        {}
func (m *ledger[T]) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *ledger[T]) Load(b []byte) error  { return game.LoadJSON(b, m) }

func ledgerGame[T any](version uint32, loads ...uint32) game.Def {
	return game.Def{
		Name: "ledger", Version: version, Loads: loads, Exact: true,
		Kinds: []game.Kind{{Name: "entry", Fields: []game.Field{{Name: "gold", Bits: 8}}}},
		New:   func(game.Setup) (game.Match, error) { return &ledger[T]{}, nil },
	}
}

func TestRenamedFieldOnRows(t *testing.T) {
	dir := t.TempDir()
	checkedIn(t, dir, ledgerGame[withGold](1)).expect(t)
	checkedIn(t, dir, ledgerGame[withGems](1)).expect(t, "version", "type ledger")
	checkedIn(t, dir, ledgerGame[withCoins](2, 1)).expect(t, "dropped", "type ledger")
	checkedIn(t, dir, ledgerGame[withCoins](2, 1), "ledger.Entry.Gold").expect(t)
}
