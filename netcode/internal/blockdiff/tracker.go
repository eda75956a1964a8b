package blockdiff

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A Tracker follows the blocks of one channel. The zero Tracker has seen none. It is used by one goroutine.
type Tracker struct {
	known, kept []*known
	spare       []*known // that stood for blocks without parts
	added       []*game.Block
	gone        []uint64
}

// known stands for a block of the last frame, which may have been reused since.
type known struct {
	serial uint64
	depth  int
	parts  []*known
}

func (k *known) Serial() uint64  { return k.serial }
func (k *known) Depth() int      { return k.depth }
func (k *known) Parts() []*known { return k.parts }

// Next takes the blocks of a frame, in the order of their serials. It returns those that the last frame lacked, and the
// serials of those that this one lacks. Both lists ascend, have the parts of groups instead of the groups, and are
// valid until the next call.
func (t *Tracker) Next(blocks []*game.Block) (added []*game.Block, gone []uint64) {
	if slices.EqualFunc(t.known, blocks, func(k *known, b *game.Block) bool { return k.serial == b.Serial() }) {
		return nil, nil
	}
	t.kept, t.gone = t.kept[:0], t.gone[:0]
	t.known, t.added = Diff(t.known, append(t.added[:0], blocks...), func(k *known, _ *game.Block) bool {
		t.kept = append(t.kept, k)
		return true
	})
	for _, k := range t.known {
		t.gone, t.spare = append(t.gone, k.serial), append(t.spare, k)
	}
	Sort(t.kept)
	t.known = t.appendKnown(t.known[:0], blocks)
	return t.added, t.gone
}

func (t *Tracker) appendKnown(list []*known, blocks []*game.Block) []*known {
	list = slices.Grow(list, len(blocks))
	for _, b := range blocks {
		k := Find(t.kept, b.Serial())
		if k == nil {
			k = t.newKnown()
			*k = known{b.Serial(), b.Depth(), t.appendKnown(nil, b.Parts())}
		}
		list = append(list, k)
	}
	return list
}

func (t *Tracker) newKnown() (k *known) {
	if n := len(t.spare); n > 0 {
		k, t.spare = t.spare[n-1], t.spare[:n-1]
		return k
	}
	return new(known)
}
