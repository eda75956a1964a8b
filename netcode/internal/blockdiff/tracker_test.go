package blockdiff

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
)

func TestOnlyBlocksThatComeOrGoAreReported(t *testing.T) {
	rows, r := game.NewRows([]game.Kind{{Fields: []game.Field{{Bits: 8}}}}), game.NewRand(1)
	rows.AcceptBlocks()
	var tracker Tracker
	var blocks [12]*game.Block
	for frame := range 200 {
		var added []*game.Block
		var gone []uint64
		rows.Reset()
		group := rows.Mark()
		for i, old := range blocks {
			if mark := rows.Mark(); old == nil || r.Chance(1, 10) {
				rows.Put(game.All, uint32(i+1), 0)
				blocks[i] = rows.Seal(mark)
				if added = append(added, blocks[i]); old != nil {
					gone = append(gone, old.Serial())
				}
			} else {
				rows.Repeat(old)
			}
			if r.Chance(1, 4) {
				rows.Group(nil, group)
				group = rows.Mark()
			}
		}
		if r.Chance(1, 3) {
			rows.Group(nil, game.Mark{})
		}
		rows.Sort()
		slices.Sort(gone)
		if a, g := tracker.Next(rows.Blocks()); !slices.Equal(a, added) || !slices.Equal(g, gone) {
			t.Fatalf("frame %d: %d have come and %v have gone, want %d and %v", frame, len(a), g, len(added), gone)
		}
		if a, g := tracker.Next(rows.Blocks()); len(a)+len(g) > 0 {
			t.Fatalf("frame %d differs from itself", frame)
		}
	}
}
