package structs

import (
	"reflect"
	"unsafe"
)

// memo is a long list as a reader last read it. The game may change the state that it is given, so it gets a copy; but
// only the rows that differ from the last ones are decoded.
type memo struct {
	list   unsafe.Pointer // to a slice of the table's type, which may be longer than the list
	values []int32        // of the rows that were decoded into it, in order
}

// memoRows is the number of rows from which a memo saves time.
const memoRows = 32

// fitsMemo reports whether a table is a slice in the root whose elements depend on one row each, and are copied whole.
func (t *table) fitsMemo() bool {
	return t.depth == 1 && t.of.kind == reflect.Slice && !t.predict && !t.indirect && !t.elem.shares &&
		len(t.parts) == 1 && len(t.children) == 0
}

// readByMemo reads the slice at p from its rows, which are in order. It reports false, and does nothing, if a packed
// list lacks rows.
func (r *reader) readByMemo(t *table, p unsafe.Pointer, rows []row) bool {
	part, perRow, length := t.parts[0], max(1, t.packed), len(rows)
	if t.packed > 0 {
		length = int(rows[len(rows)-1].at)
		if length <= (len(rows)-1)*perRow || length > len(rows)*perRow {
			return false
		}
		for i := range len(rows) - 1 {
			if int(rows[i].at) != (i+1)*perRow {
				return false
			}
		}
	}
	m, width, hasTexts := &r.memos[part.kind], len(part.fields), false
	for i := range part.columns {
		hasTexts = hasTexts || part.columns[i].encoding == asText
	}
	if m.list == nil || (*sliceHeader)(m.list).len < len(rows)*perRow {
		m.list, m.values = t.of.alloc(), m.values[:0]
		t.of.makeSlice(m.list, (len(rows)+len(rows)/4)*perRow)
	}
	first, _ := t.of.elements(m.list)
	for i := range rows {
		values, elem := rows[i].values[:width], t.of.index(first, i*perRow)
		if len(m.values) == i*width {
			m.values = append(m.values, values...)
			r.fill(elem, part.columns, values[part.meta:])
		} else if old := m.values[i*width:][:width]; hasTexts || !equalValues(old, values) { // texts are renumbered
			copy(old, values)
			r.fill(elem, part.columns, values[part.meta:])
		}
		if t.keyIsID {
			r.at[t.depth] = entry{value: elem}
			r.noteReceived(t, &rows[i])
		}
	}
	t.of.makeSlice(p, length)
	reflect.Copy(t.of.value(p), t.of.value(m.list))
	return true
}

// equalValues compares two rows of the same width.
func equalValues(a, b []int32) bool {
	return unsafe.String((*byte)(unsafe.Pointer(&a[0])), 4*len(a)) ==
		unsafe.String((*byte)(unsafe.Pointer(&b[0])), 4*len(a))
}
