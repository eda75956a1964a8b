package delta

import (
	"cmp"
	"slices"
)

// appendParts appends chunks, with the parts of each group in its place.
func appendParts(list []*chunk, chunks ...*chunk) []*chunk {
	for _, c := range chunks {
		if list = append(list, c.chunks...); len(c.rows) > 0 {
			list = append(list, c)
		}
	}
	return list
}

func sortChunks(list []*chunk) {
	slices.SortFunc(list, func(a, b *chunk) int { return cmp.Compare(a.serial, b.serial) })
}

// findChunk returns the chunk with a serial in a sorted list, or nil.
func findChunk(list []*chunk, serial uint64) *chunk {
	i, ok := slices.BinarySearchFunc(list, serial, func(c *chunk, n uint64) int { return cmp.Compare(c.serial, n) })
	if !ok {
		return nil
	}
	return list[i]
}

// pick sets picked to the chunks with rows that one list has and another lacks. It looks only into the groups that they
// do not share.
func (st *chunkStore) pick(list, other []*chunk) {
	st.picked, st.opened = st.picked[:0], st.opened[:0]
	for _, c := range list {
		for ; len(other) > 0 && other[0] != c && other[0].serial < c.serial; other = other[1:] {
			st.opened = appendParts(st.opened, other[0])
		}
		if len(other) > 0 && other[0] == c {
			other = other[1:]
		} else {
			st.picked = appendParts(st.picked, c)
		}
	}
	st.opened = appendParts(st.opened, other...)
	for _, c := range st.opened {
		c.marked = true
	}
	st.picked = slices.DeleteFunc(st.picked, func(c *chunk) bool { return c.marked || len(c.rows) == 0 })
	for _, c := range st.opened {
		c.marked = false
	}
	clear(st.opened)
}
