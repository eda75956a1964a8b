package structs_test

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// Matches of earlier formats keep the lag that their hashes were made with.
func TestWithheldSamplesAddNoLag(t *testing.T) {
	for format, want := range map[journal.Format][]float64{
		journal.Latest(): {2.0 / 32, 2.0 / 32, 2.0 / 32}, journal.Format7: {2.0 / 32, 3.0 / 32, 4.0 / 32},
	} {
		var lags []float64
		def := structs.Rules[rangeState]{
			Def:   game.Def{Name: "range", Version: 1, Hz: 32},
			Input: structs.Input(func(*rangeState, *structs.Tick, uint32, rangeInput) {}),
			Step:  func(_ *rangeState, t *structs.Tick) { lags = append(lags, t.Lag(1)) },
		}.Game()
		head := journal.Header{Game: "range", Version: 1, Hz: 32, Every: 1, Seats: 1, Format: format}
		core, err := loop.NewCore(def, head)
		if err != nil {
			t.Fatal(err)
		}
		for _, rec := range []journal.Record{
			{Tick: 1, Events: []journal.Event{{Kind: game.EventJoin, Player: 1, Join: journal.Join{ID: "a"}}}},
			{Tick: 2},
			{Tick: 3, Inputs: []journal.Inputs{{Player: 1, Samples: []game.Input{{Seq: 1, Seen: 1}}}}},
			{Tick: 4}, {Tick: 5},
		} {
			if err := core.Apply(&rec); err != nil {
				t.Fatal(err)
			}
		}
		if got := lags[len(lags)-3:]; !slices.Equal(got, want) {
			t.Errorf("format %d: lags %v, want %v", format, got, want)
		}
	}
}
