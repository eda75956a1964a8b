package delta

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/internal/blockdiff"
)

// This file finds the chunks that snapshots have in common, also inside groups. Most are in the same place in both, so
// one quick pass takes those, and package blockdiff the rest.

func (c *chunk) Serial() uint64  { return c.serial }
func (c *chunk) Depth() int      { return c.depth }
func (c *chunk) Parts() []*chunk { return c.chunks }

// findChunks gives the snapshot a chunk for each block: one from before, or else one that it lists in store.unfilled.
func (s *Snapshot) findChunks(before []*chunk, blocks []*game.Block) {
	st := s.store
	st.others, st.unmatched, st.moved, st.unfilled = st.others[:0], st.unmatched[:0], st.moved[:0], st.unfilled[:0]
	for _, b := range blocks {
		for ; len(before) > 0 && before[0].serial < b.Serial(); before = before[1:] {
			st.others = append(st.others, before[0])
		}
		var c *chunk
		if len(before) > 0 && before[0].serial == b.Serial() && !before[0].moving {
			c, before = before[0], before[1:]
			c.refs++
		} else {
			st.unmatched = append(st.unmatched, b)
		}
		s.chunks = append(s.chunks, c)
	}
	st.others = append(st.others, before...)
	st.others, st.unmatched = blockdiff.Diff(st.others, st.unmatched, func(c *chunk, _ *game.Block) bool {
		if !c.moving {
			st.moved = append(st.moved, c)
		}
		return !c.moving
	})
	blockdiff.Sort(st.moved)
	for i, c := range s.chunks {
		if c == nil {
			s.chunks[i] = s.chunkFor(blocks[i])
		}
	}
	clear(st.others)
	clear(st.unmatched)
	clear(st.moved)
}

// chunkFor returns a reference to the chunk of a block that is new, or has entered or left a group.
func (s *Snapshot) chunkFor(b *game.Block) *chunk {
	st := s.store
	c := blockdiff.Find(st.moved, b.Serial())
	if c == nil {
		c = st.newChunk(s, b.Serial(), len(b.Rows().Loose()))
		for _, part := range b.Parts() {
			c.chunks = append(c.chunks, s.chunkFor(part))
		}
		c.depth, st.unfilled = b.Depth(), append(st.unfilled, unfilled{c, b})
	}
	c.refs++
	return c
}

// pick sets picked to the chunks with rows that one list has and another lacks.
func (st *chunkStore) pick(list, other []*chunk) {
	st.picked, st.others = st.picked[:0], st.others[:0]
	for _, c := range list {
		for ; len(other) > 0 && other[0] != c && other[0].serial < c.serial; other = other[1:] {
			st.others = append(st.others, other[0])
		}
		if len(other) > 0 && other[0] == c {
			other = other[1:]
		} else {
			st.picked = append(st.picked, c)
		}
	}
	if len(st.picked) > 0 {
		same := func(a, b *chunk) bool { return a == b }
		st.picked, st.others = blockdiff.Diff(st.picked, append(st.others, other...), same)
		st.picked = slices.DeleteFunc(st.picked, func(c *chunk) bool { return len(c.rows) == 0 })
	}
	clear(st.others)
}

// shareResting adds the largest parts of a chunk that do not move, and for which ok returns true. The caller must sort
// the snapshot's chunks.
func (s *Snapshot) shareResting(c *chunk, ok func(*chunk) bool) {
	if !c.moving && ok(c) {
		s.share(c)
		return
	}
	for _, part := range c.chunks {
		s.shareResting(part, ok)
	}
}
