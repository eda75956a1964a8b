package client

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/schema"
)

// chunkRows is the size to which a chunk is cut. Rows with the same id stay together beyond it.
const chunkRows = 64

// state is what a player saw at a tick. It never changes, and shares all that is unchanged with the state before.
type state struct {
	tick  uint32
	kinds []rowList
}

// rowList is the rows of one kind in ascending order of id, in chunks that are not empty.
type rowList [][]Row

// rowValues is the content of a Row. It never changes.
type rowValues struct {
	kind   *schema.Kind
	values []int32   // as the server sent them
	texts  []string  // by field; nil if the kind has no texts
	drawn  []float64 // between two states; nil if the row is drawn with values
}

// copyRow copies a row out of a view. It resolves texts at once, because the next node numbers them differently.
func copyRow(v game.View, kind *schema.Kind, id uint32, values []int32) Row {
	r := &rowValues{kind: kind, values: slices.Clone(values)}
	for i := range kind.Fields {
		if !kind.Fields[i].Text {
			continue
		}
		if r.texts == nil {
			r.texts = make([]string, len(values))
		}
		r.texts[i] = game.TextOf(v, values[i])
	}
	return Row{ID: id, of: r}
}

// copyState takes a whole state out of a view.
func copyState(v game.View, kinds []schema.Kind) state {
	s := state{tick: v.Tick(), kinds: make([]rowList, len(kinds))}
	for k := range kinds {
		var rows []Row
		v.Each(uint8(k), func(id uint32, values []int32) { rows = append(rows, copyRow(v, &kinds[k], id, values)) })
		s.kinds[k] = s.kinds[k].add(rows)
	}
	return s
}

// after returns the present state of a view, given the state that after last returned for it and the view's Changes.
func (s state) after(v *delta.State, kinds []schema.Kind, changes []delta.Change, known bool) state {
	if !known {
		return copyState(v, kinds)
	}
	next := state{tick: v.Tick(), kinds: slices.Clone(s.kinds)}
	for len(changes) > 0 {
		k, n := changes[0].Kind, 1
		for n < len(changes) && changes[n].Kind == k {
			n++
		}
		next.kinds[k], changes = s.kinds[k].with(changes[:n], v, &kinds[k]), changes[n:]
	}
	return next
}

// with returns the list after some changes, which ascend by id.
func (l rowList) with(changes []delta.Change, v game.View, kind *schema.Kind) rowList {
	out := make(rowList, 0, len(l)+1)
	var rows []Row // of the chunk at hand, and of small ones before it
	takeBelow := func(end uint64) {
		for ; len(changes) > 0 && uint64(changes[0].ID) < end; changes = changes[1:] {
			if c := &changes[0]; !c.Gone {
				rows = append(rows, copyRow(v, kind, c.ID, c.Values))
			}
		}
	}
	for i, chunk := range l {
		end := uint64(1 << 32)
		if i+1 < len(l) {
			end = uint64(l[i+1][0].ID)
		}
		if len(rows) == 0 && (len(changes) == 0 || uint64(changes[0].ID) >= end) {
			out = append(out, chunk)
			continue
		}
		rows = slices.Grow(rows, len(chunk))
		for _, r := range chunk {
			if takeBelow(uint64(r.ID)); len(changes) == 0 || changes[0].ID != r.ID {
				rows = append(rows, r)
			}
		}
		if takeBelow(end); len(rows) >= chunkRows/4 {
			out, rows = out.add(rows), nil
		}
	}
	takeBelow(1 << 32)
	return out.add(rows)
}

// add appends rows, in chunks of about equal size.
func (l rowList) add(rows []Row) rowList {
	for len(rows) > chunkRows {
		n := len(rows) / ((len(rows) + chunkRows - 1) / chunkRows)
		for n < len(rows) && rows[n].ID == rows[n-1].ID {
			n++
		}
		l, rows = append(l, slices.Clone(rows[:n])), rows[n:] // a copy, so that no chunk keeps the others alive
		if len(rows) <= chunkRows {
			rows = slices.Clone(rows)
		}
	}
	if len(rows) > 0 {
		l = append(l, rows)
	}
	return l
}

// len returns the number of rows.
func (l rowList) len() (n int) {
	for _, chunk := range l {
		n += len(chunk)
	}
	return n
}

// cursor reads a list in ascending order of id.
type cursor struct{ rest rowList }

// skipTo drops the chunks that lie before an id, and returns the first of the others, or nil.
func (c *cursor) skipTo(id uint32) []Row {
	for len(c.rest) > 1 && c.rest[1][0].ID <= id {
		c.rest = c.rest[1:]
	}
	if len(c.rest) == 0 {
		return nil
	}
	return c.rest[0]
}

// shares reports whether the list has the very same chunk.
func (c *cursor) shares(chunk []Row) bool {
	own := c.skipTo(chunk[0].ID)
	return own != nil && &own[0] == &chunk[0]
}

// find returns the counterpart of chunk[i], or nil. Rows with the same id are matched in order.
func (c *cursor) find(chunk []Row, i int) *rowValues {
	id, nth := chunk[i].ID, 0
	for nth < i && chunk[i-nth-1].ID == id {
		nth++
	}
	rows, at := c.skipTo(id), i-nth
	if at >= len(rows) || rows[at].ID != id || at > 0 && rows[at-1].ID == id {
		at, _ = slices.BinarySearchFunc(rows, id, func(r Row, id uint32) int { return cmp.Compare(r.ID, id) })
	}
	if at += nth; at < len(rows) && rows[at].ID == id {
		return rows[at].of
	}
	return nil
}
