package loop

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/structs"
)

// skirmish declares what a player owns before their body.
type skirmish struct {
	Crates []struct {
		ID uint32 `show:"id"`
	} `show:"predict"`
	Grenades []grenade `show:"predict"`
	Soldiers []soldier `show:"predict"`
}

type grenade struct {
	ID    uint32 `show:"id"`
	Owner uint32 `show:"owner"`
}

type soldier struct {
	Number uint32 `show:"player"`
	Darts  []struct {
		X int32 `show:"linear"`
	} `show:"all"`
	Horse *struct {
		X int32 `show:"linear"`
	} `show:"all"`
}

func skirmishGame(start func()) game.Def {
	return structs.Rules[skirmish]{
		Def: game.Def{Name: "skirmish", Version: 1},
		Start: func(m *skirmish, _ game.Setup) error {
			start()
			return structs.Unmarshal([]byte(`{"Crates": [{"ID": 1}], "Grenades": [{"ID": 1, "Owner": 1},
				{"ID": 2, "Owner": 1}, {"ID": 3, "Owner": 2}], "Soldiers": [{"Number": 2},
				{"Number": 1, "Darts": [{"X": 1}, {"X": 2}], "Horse": {"X": 1}}]}`), m)
		},
	}.Game()
}

// devMatch hides the optional methods of a match, as overtime dev does.
type devMatch struct{ game.Match }

func (m devMatch) Sandboxed() game.Match { return m.Match }

func underDev(def game.Def) game.Def {
	create := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := create(s)
		return devMatch{m}, err
	}
	return def
}

// seerOf returns a function that names the kinds of the rows that player 1 predicts, in order.
func seerOf(t *testing.T, def game.Def) func() []string {
	head := journal.Header{Game: def.Name, Version: 1, Hz: 30, Every: 1, Seats: 2, Format: journal.Latest()}
	c, err := NewCore(def, head)
	ok(t, err)
	rows, kinds := game.NewRows(def.Kinds), map[uint32]string{}
	c.world.Rows(rows)
	var all []game.SightRow
	for _, r := range rows.All() {
		all = append(all, game.SightRow{ID: r.ID, Kind: r.Kind, Values: rows.Values(r)})
		kinds[r.ID] = def.Kinds[r.Kind].Name
	}
	slices.SortFunc(all, func(a, b game.SightRow) int { return int(a.ID) - int(b.ID) })
	see := (&Match{core: c}).Seer()
	return func() (names []string) {
		sight := game.Sight{Me: 1, Rows: all}
		see(&sight)
		for _, id := range sight.Own {
			names = append(names, kinds[id])
		}
		return names
	}
}

func TestSeerPutsTheBodyFirstAndStartsNoMatch(t *testing.T) {
	starts := 0
	plain := skirmishGame(func() { starts++ })
	for _, def := range []game.Def{plain, underDev(plain)} {
		see := seerOf(t, def)
		starts = 0
		got := see()
		if len(got) != 7 || got[0] != "state/soldiers[]" || got[1] != "state/soldiers[]/horse?" ||
			got[6] != "state/crates[]" || starts != 0 {
			t.Errorf("after %d calls of Start, the rows are %q", starts, got)
		}
	}
}

// A game on rows has only Def.New.
func TestSeerCreatesAMatchInTheBackgroundAndDropsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var starts atomic.Int32
		def := underDev(skirmishGame(func() { starts.Add(1); time.Sleep(time.Second) }))
		def.Unstarted = nil
		see := seerOf(t, def)
		for round := range int32(2) {
			began := time.Now()
			if got := append(see(), see()...); len(got) > 0 || time.Since(began) > 0 {
				t.Fatalf("the match waited %v for %q", time.Since(began), got)
			}
			for range 3 {
				time.Sleep(seerIdle - time.Second)
				if got := see(); len(got) != 7 || starts.Load() != round+2 {
					t.Fatalf("after %d starts, the rows are %q", starts.Load(), got)
				}
			}
			time.Sleep(seerIdle + time.Second)
		}
	})
}
