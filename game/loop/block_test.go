package loop_test

import (
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

type mine struct {
	ID    uint32 `show:"id"`
	Power int32  `show:"all"`
}

type minefield struct {
	Mines   []mine `show:"all"`
	Targets []mine `show:"past"`
}

// censor hides the power of mines after the match in it has put their rows.
type censor struct{ game.Match }

func (c censor) Rows(r *game.Rows) {
	c.Match.Rows(r)
	for _, row := range r.All() {
		clear(r.Values(row))
	}
}

// extra adds a row with the id of a mine.
type extra struct{ game.Match }

func (e extra) Rows(r *game.Rows) {
	e.Match.Rows(r)
	r.Put(game.All, 1<<26|100, 1)
}

// A wrapped match keeps its rows unless the wrapper reads them or adds some.
func TestWrappersAndKeptRows(t *testing.T) {
	for name, c := range map[string]struct {
		wrap  func(game.Match) game.Match
		shown int
		kept  bool
	}{
		"none":     {func(m game.Match) game.Match { return m }, 200, true},
		"embedded": {func(m game.Match) game.Match { return struct{ game.Match }{m} }, 200, true},
		"censor":   {func(m game.Match) game.Match { return censor{m} }, 0, false},
		"extra":    {func(m game.Match) game.Match { return extra{m} }, 200, false},
	} {
		def := structs.Rules[minefield]{
			Def: game.Def{Name: "mines", Version: 1, Unattended: true},
			Start: func(s *minefield, _ game.Setup) error {
				for id := range uint32(200) {
					s.Mines = append(s.Mines, mine{1 + id, 7})
				}
				return nil
			},
		}.Game()
		inner := def.New
		def.New = func(s game.Setup) (game.Match, error) {
			m, err := inner(s)
			return c.wrap(m), err
		}
		core, err := loop.NewCore(def, journal.Header{
			Game: def.Name, Version: def.Version, Hz: 30, Every: 1, Seats: 2, Format: journal.Latest(),
		})
		if err != nil {
			t.Fatal(err)
		}
		for tick := range uint32(10) {
			if err := core.Apply(&journal.Record{Tick: 1 + tick}); err != nil {
				t.Fatal(err)
			}
		}
		rows, shown := game.NewRows(loop.Kinds(def)), 0
		rows.AcceptBlocks()
		core.Rows(rows)
		for _, row := range rows.All() {
			if v := rows.Values(row); v[len(v)-1] == 7 {
				shown++
			}
		}
		if blocks := len(rows.Blocks()); shown != c.shown || blocks > 0 != c.kept {
			t.Errorf("%s: %d blocks, and the power of %d mines is shown", name, blocks, shown)
		}
	}
}
