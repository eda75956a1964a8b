package game

import (
	"cmp"
	"slices"
)

// Parts returns the blocks of which [Rows.Group] has made b, ordered by serial number, and nothing for any other block.
// The caller must not modify the slice.
func (b *Block) Parts() []*Block { return b.rows.blocks }

// Depth returns 0 for a block without parts, and otherwise one more than the depth of its deepest part.
func (b *Block) Depth() int { return b.depth }

// Group replaces the blocks that were added after from with one block for each of their channels, and appends those to
// list. Repeating such a group costs as much as repeating one of its parts. The caller must release the groups. Nothing
// but blocks, which may be groups, may have been added after from.
func (r *Rows) Group(list []*Block, from Mark) []*Block {
	parts, first := r.blocks[from.blocks:], len(list)
	sortBlocks(parts)
	var g *Block
	for _, part := range parts {
		if g == nil || g.channel != part.channel {
			g = r.newBlock(part.channel, 0)
			list = append(list, g)
		}
		g.rows.hold(part)
		g.bytes, g.digest, g.depth = g.bytes+part.bytes, g.digest+part.digest, max(g.depth, part.depth+1)
		if part.age() > g.age() {
			g.touched = part.touched
		}
	}
	r.replace(from, list[first:])
	return list
}

// replace puts blocks in the place of what was added after from.
func (r *Rows) replace(from Mark, blocks []*Block) {
	r.Rewind(from)
	for _, b := range blocks {
		r.hold(b)
	}
}

func sortBlocks(blocks []*Block) {
	slices.SortFunc(blocks, func(a, b *Block) int {
		return cmp.Or(cmp.Compare(a.channel, b.channel), cmp.Compare(a.serial, b.serial))
	})
}
