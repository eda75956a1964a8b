package structs

import (
	"reflect"
	"unsafe"
)

// memo is a long list as a reader last read it. The game may change the state that it is given, so it gets a copy. Only
// the rows that differ from the last ones are decoded, and none is looked at while the revision of the kind stays.
type memo struct {
	decoded
	spare    decoded        // takes turns with decoded
	length   int            // of the list
	received []uint64       // the list's share of reader.received
	lent     unsafe.Pointer // to the slice that the last state got, if the reader reuses lists

	revision, texts uint64 // of the kind and the texts that it was read from; 0 if unknown

	collectionMemo
}

// decoded is a list with the rows that it was decoded from.
type decoded struct {
	list   unsafe.Pointer // to a slice of the table's type, which may be longer than the list
	keys   []uint32
	values []int32 // without the meta columns
}

// memoRows is the number of rows from which a memo saves time.
const memoRows = 32

// fitsMemo reports whether a table is a slice in the root whose elements depend on one row each, and are copied whole.
func (t *table) fitsMemo() bool {
	return t.depth == 1 && t.of.kind == reflect.Slice && !t.predict && !t.indirect && !t.elem.shares &&
		len(t.parts) == 1 && len(t.children) == 0 && len(t.inputs) == 0
}

// remembers reports whether the memo of a kind has the rows of the state that is being read.
func (r *reader) remembers(kind uint8) bool {
	m := &r.memos[kind]
	return m.revision != 0 && m.revision == r.revision(kind) && m.texts != 0 && m.texts == r.revisions.Texts
}

func (r *reader) revision(kind uint8) uint64 {
	if int(kind) >= len(r.revisions.Kinds) {
		return 0
	}
	return r.revisions.Kinds[kind]
}

// listLength returns the length of the list that rows make. It reports false if a packed list lacks rows.
func (t *table) listLength(rows []row) (int, bool) {
	if t.packed == 0 {
		return len(rows), true
	}
	for i := range len(rows) - 1 {
		if int(rows[i].at) != (i+1)*t.packed {
			return 0, false
		}
	}
	length := int(rows[len(rows)-1].at)
	return length, length > (len(rows)-1)*t.packed && length <= len(rows)*t.packed
}

// memorize updates a table's memo from its rows, which are in order. It reports false, and does nothing, if a packed
// list lacks rows.
func (r *reader) memorize(t *table, rows []row) bool {
	length, ok := t.listLength(rows)
	if !ok {
		return false
	}
	part, perRow := t.parts[0], max(1, t.packed)
	m, width := &r.memos[part.kind], len(part.columns)
	hasTexts := false
	for i := range part.columns {
		hasTexts = hasTexts || part.columns[i].encoding == asText
	}
	old := m.decoded
	if hasTexts && (m.texts == 0 || m.texts != r.revisions.Texts) { // texts may have other numbers
		old.keys = nil
	}
	m.decoded, m.spare = m.spare, m.decoded
	m.list, m.keys, m.values = t.of.withRoom(m.list, len(rows)*perRow), m.keys[:0], m.values[:0]
	m.length, m.revision, m.texts, m.received = length, r.revision(part.kind), r.revisions.Texts, m.received[:0]
	first, _ := t.of.elements(m.list)

	var run struct{ from, to, rows int } // of unchanged rows that are yet to be copied
	flush := func() {
		if run.rows > 0 {
			t.of.copyElements(m.list, run.to*perRow, old.list, run.from*perRow, run.rows*perRow)
		}
	}
	next := 0
	for i := range rows {
		values := rows[i].values[part.meta:][:width]
		m.keys, m.values = append(m.keys, rows[i].key), append(m.values, values...)
		from := old.find(rows[i].key, i, &next)
		switch {
		case from < 0 || !equalValues(old.values[from*width:][:width], values):
			r.lacksText = false
			if r.fill(t.of.index(first, i*perRow), part.columns, values); r.lacksText {
				m.texts = 0
			}
		case from == run.from+run.rows && i == run.to+run.rows:
			run.rows++
		default:
			flush()
			run.from, run.to, run.rows = from, i, 1
		}
	}
	flush()
	for i := 0; t.keyIsID && r.sight != nil && i < len(rows); i++ {
		r.at[t.depth].value = t.of.index(first, i*perRow)
		if id, ok := r.at.provisionalID(t); ok && rows[i].key&madeBit == 0 {
			m.received = append(m.received, id)
		}
	}
	return true
}

// find returns the index of a key, or -1. It looks onward from *next, which finds the rows of a list with ascending
// keys after any insertions and removals, and at the index that the row has now.
func (d *decoded) find(key uint32, index int, next *int) int {
	for *next < len(d.keys) && d.keys[*next] < key {
		*next++
	}
	switch {
	case *next < len(d.keys) && d.keys[*next] == key:
		*next++
		return *next - 1
	case index < len(d.keys) && d.keys[index] == key:
		return index
	}
	return -1
}

// recall sets the slice at p to a copy of a table's memo.
func (r *reader) recall(t *table, p unsafe.Pointer) {
	m := &r.memos[t.parts[0].kind]
	if r.reusesLists {
		m.lent = t.of.withRoom(m.lent, m.length)
		*(*sliceHeader)(p) = sliceHeader{(*sliceHeader)(m.lent).data, m.length, m.length}
	} else {
		t.of.makeSlice(p, m.length)
	}
	t.of.copyElements(p, 0, m.list, 0, m.length)
	for _, id := range m.received {
		r.received.add(id)
	}
}

// withRoom returns p if it points to a slice with at least length elements, and otherwise a pointer to a new one.
func (n *node) withRoom(p unsafe.Pointer, length int) unsafe.Pointer {
	if p == nil || (*sliceHeader)(p).len < length {
		p = n.alloc()
		n.makeSlice(p, length+length/4)
	}
	return p
}

// copyElements copies count elements from the slice at src to the slice at dst.
func (n *node) copyElements(dst unsafe.Pointer, to int, src unsafe.Pointer, from, count int) {
	reflect.Copy(n.value(dst).Slice(to, to+count), n.value(src).Slice(from, from+count))
}

// equalValues compares two rows of the same width.
func equalValues(a, b []int32) bool {
	return unsafe.String((*byte)(unsafe.Pointer(unsafe.SliceData(a))), 4*len(a)) ==
		unsafe.String((*byte)(unsafe.Pointer(unsafe.SliceData(b))), 4*len(a))
}
