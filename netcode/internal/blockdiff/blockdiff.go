// Package blockdiff finds the blocks of rows that come and go between state frames. It looks into a group of blocks
// only when that group comes or goes.
package blockdiff

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A Tracker follows the blocks of one channel. The zero Tracker has seen none. It is used by one goroutine.
type Tracker struct {
	known, next []known
	added       []*game.Block
	gone        []uint64
}

type known struct {
	serial uint64
	parts  []uint64 // of a group
}

// Next takes the blocks of a frame, in the order of their serials. It returns those that the last frame lacked, and the
// serials of those that this one lacks. Both lists ascend, have the parts of groups instead of the groups, and are
// valid until the next call.
func (t *Tracker) Next(blocks []*game.Block) (added []*game.Block, gone []uint64) {
	old := t.known
	t.next, t.added, t.gone = t.next[:0], t.added[:0], t.gone[:0]
	for _, b := range blocks {
		for ; len(old) > 0 && old[0].serial < b.Serial(); old = old[1:] {
			t.remove(old[0])
		}
		if len(old) > 0 && old[0].serial == b.Serial() {
			t.next, old = append(t.next, old[0]), old[1:]
		} else {
			t.add(b)
		}
	}
	for _, k := range old {
		t.remove(k)
	}
	t.known, t.next = t.next, t.known
	return t.withoutMoved()
}

func (t *Tracker) add(b *game.Block) {
	k := known{b.Serial(), make([]uint64, len(b.Parts()))}
	for i, part := range b.Parts() {
		k.parts[i] = part.Serial()
	}
	t.next, t.added = append(t.next, k), AppendParts(t.added, b)
}

func (t *Tracker) remove(k known) {
	if t.gone = append(t.gone, k.parts...); len(k.parts) == 0 {
		t.gone = append(t.gone, k.serial)
	}
}

// withoutMoved leaves out the blocks that have only entered or left a group.
func (t *Tracker) withoutMoved() (added []*game.Block, gone []uint64) {
	Sort(t.added)
	slices.Sort(t.gone)
	added, gone, old := t.added[:0], t.gone[:0], t.gone
	for _, b := range t.added {
		for ; len(old) > 0 && old[0] < b.Serial(); old = old[1:] {
			gone = append(gone, old[0])
		}
		if len(old) > 0 && old[0] == b.Serial() {
			old = old[1:]
		} else {
			added = append(added, b)
		}
	}
	return added, append(gone, old...)
}

// AppendParts appends the parts of a group, or else the block itself.
func AppendParts(list []*game.Block, b *game.Block) []*game.Block {
	if len(b.Parts()) == 0 {
		return append(list, b)
	}
	return append(list, b.Parts()...)
}

// Sort orders blocks by their serials.
func Sort(blocks []*game.Block) {
	slices.SortFunc(blocks, func(a, b *game.Block) int { return cmp.Compare(a.Serial(), b.Serial()) })
}
