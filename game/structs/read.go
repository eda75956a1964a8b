package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/heapsort"
)

// reader builds a state from the rows that one player has: the inverse of writer. Prediction and bots use it.
type reader struct {
	rows     [][]row // by kind
	bits     keyBits
	at       cursor
	text     func(value int32) string
	sight    *game.Sight // is told which rows are predicted; nil for bots
	owned    int         // rows at the front of sight.Own that are the player's
	body     int         // rows at the front of those that are the player's body
	controls *controls   // of the game, for the sight
	// received has the ids from the server that look provisional, such as negative ones; see cursor.provisionalID.
	received keySet
	made     map[uint32]uint32 // the owners of the elements that prediction has made, by id

	memos     []memo // by kind
	revisions game.Revisions
	// reusesLists says that a state is not used after the next one is read, so that its long lists can be overwritten.
	reusesLists bool
	lacksText   bool // fill has met a text that may still arrive
}

type row struct {
	in, at, key uint32
	values      []int32
}

func (r *reader) reset(l *layout, revisions game.Revisions) {
	if r.at == nil {
		r.at, r.rows, r.bits = make(cursor, l.depth), make([][]row, len(l.kinds)), l.bits
		r.memos = make([]memo, len(l.kinds))
	}
	r.revisions = revisions
	r.received.reset()
	for kind := range r.rows {
		r.rows[kind] = r.rows[kind][:0]
	}
}

// add takes a row. The rows of one kind must come in ascending order of id. A kind that the reader remembers
// needs none.
func (r *reader) add(kind uint8, id uint32, values []int32) {
	r.rows[kind] = append(r.rows[kind], row{key: r.bits.keyOf(id), values: values})
}

// read overwrites the shown fields of a state.
func (r *reader) read(l *layout, state unsafe.Pointer) {
	r.sort(l.root)
	r.table(l.root, state, 0)
}

// sort orders the rows of each table's first part by parent, and then as the elements are ordered.
func (r *reader) sort(t *table) {
	rows, ordered := r.rows[t.parts[0].kind], true
	for i := range rows {
		x := &rows[i]
		if t.hasIn {
			x.in = uint32(x.values[0])
		}
		if t.hasAt {
			x.at = uint32(x.values[t.parts[0].meta-1])
		} else if t.rankPart != nil {
			if ranked := r.partOf(t, t.rankPart, x); ranked != nil {
				x.at = uint32(ranked.values[len(t.rankPart.fields)-1])
			}
		}
		ordered = ordered && (i == 0 || rows[i-1].before(x))
	}
	if !ordered {
		heapsort.Sort(len(rows), func(i, j int) bool { return rows[i].before(&rows[j]) },
			func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	}
	for _, child := range t.children {
		r.sort(child)
	}
}

func (a *row) before(b *row) bool {
	return a.in < b.in || a.in == b.in && (a.at < b.at || a.at == b.at && a.key < b.key)
}

// search returns the index of the first row for which before is false.
func search(rows []row, before func(*row) bool) int {
	low, high := 0, len(rows)
	for low < high {
		if middle := (low + high) / 2; before(&rows[middle]) {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}

func (r *reader) table(t *table, parent unsafe.Pointer, parentKey uint32) {
	rows := r.rows[t.parts[0].kind]
	if t.hasIn {
		rows = rows[search(rows, func(x *row) bool { return x.in < parentKey }):]
		rows = rows[:search(rows, func(x *row) bool { return x.in == parentKey })]
	}
	p := unsafe.Add(parent, t.offset)
	switch {
	case t.of.collection != nil:
		*(*pages)(p) = pages{r.collection(t, rows), t.of}
	case r.remembers(t.parts[0].kind), len(rows) >= memoRows && t.fitsMemo() && r.memorize(t, rows):
		r.recall(t, p)
	case t.packed > 0:
		r.packed(t, p, rows)
	case t.of.kind == reflect.Slice:
		if *(*sliceHeader)(p) = (sliceHeader{}); len(rows) > 0 {
			first := t.of.makeSlice(p, len(rows))
			for i := range rows {
				r.element(t, &rows[i], entry{value: t.of.index(first, i)})
			}
		}
	case t.of.kind == reflect.Map:
		t.of.makeMap(p)
		for i := range rows {
			e := entry{t.of.key.alloc(), t.of.elem.alloc()}
			r.fill(e.key, t.mapKey, rows[i].values[t.parts[0].meta-len(t.mapKey):])
			r.element(t, &rows[i], e)
			t.of.put(p, e.key, e.value)
		}
	default: // an array, a pointer or a struct: its slots exist already
		first, length, stride := t.slots(parent)
		for i := 0; i < length && t.indirect; i++ {
			*(*unsafe.Pointer)(unsafe.Add(first, uintptr(i)*stride)) = nil
		}
		for i := range rows {
			if at := rows[i].at; at < uint32(length) {
				r.element(t, &rows[i], entry{value: unsafe.Add(first, uintptr(at)*stride)})
			}
		}
	}
}

// element reads one element into a slot of its container.
func (r *reader) element(t *table, first *row, slot entry) {
	if t.indirect {
		*(*unsafe.Pointer)(slot.value) = t.elem.alloc()
	}
	elem := t.follow(slot.value)
	r.at[t.depth] = entry{slot.key, elem}
	for _, p := range t.parts {
		if x := r.partOf(t, p, first); x != nil {
			r.fill(elem, p.columns, x.values[p.meta:])
		}
	}
	if r.predicted(t) && t.players == nil {
		r.markParts(t, first)
	}
	if r.sight != nil {
		r.repeatInputs(t, elem)
	}
	r.noteProvisional(t, first)
	for _, child := range t.children {
		r.table(child, elem, first.key)
	}
	if r.predicted(t) && t.players != nil { // only now is its variant known
		r.markParts(t, first)
	}
}

func (r *reader) markParts(t *table, first *row) {
	for _, p := range t.parts {
		if r.partOf(t, p, first) != nil {
			r.mark(t, r.bits.rowID(p.kind, first.key))
		}
	}
}

// noteProvisional notes the id of the element that is being visited, if it looks provisional.
func (r *reader) noteProvisional(t *table, first *row) {
	switch id, ok := r.at.provisionalID(t); {
	case !ok:
	case first.key&madeBit == 0:
		r.received.add(id)
	case t.owner != nil && r.made != nil:
		r.made[uint32(id)] = r.at.number(t.owner)
	}
}

// partOf returns an element's row in a part, or nil. first is its row in the first part.
func (r *reader) partOf(t *table, p *part, first *row) *row {
	if p == t.parts[0] {
		return first
	}
	rows := r.rows[p.kind]
	if i := search(rows, func(x *row) bool { return x.key < first.key }); i < len(rows) && rows[i].key == first.key {
		return &rows[i]
	}
	return nil
}

// predicted reports whether some elements of a table may be predicted.
func (r *reader) predicted(t *table) bool { return t.predict && r.sight != nil }

func (r *reader) fill(elem unsafe.Pointer, columns []column, values []int32) {
	for i := range columns {
		if c := &columns[i]; c.encoding == asText {
			*c.text(elem) = r.text(values[i])
			r.lacksText = r.lacksText || values[i] != 0 && *c.text(elem) == ""
		} else if c.encoding == asRotation {
			c.turn(elem, values[i:], 1)
		} else {
			c.set(elem, values[i])
		}
	}
}

func (r *reader) packed(t *table, p unsafe.Pointer, rows []row) {
	if t.of.kind == reflect.Slice {
		if *(*sliceHeader)(p) = (sliceHeader{}); len(rows) > 0 {
			// The list ends at a gap: a slow client may lack rows.
			n := 1
			for n < len(rows) && int(rows[n-1].at) == n*t.packed {
				n++
			}
			t.of.makeSlice(p, int(min(rows[n-1].at, uint32(n*t.packed))))
		}
	}
	part := t.parts[0]
	first, length := t.of.elements(p)
	for _, x := range rows {
		if x.at == 0 || x.at > uint32(length) {
			continue
		}
		start := int(x.at-1) / t.packed * t.packed
		columns := part.columns[:(int(x.at)-start)*len(part.columns)/t.packed]
		r.fill(t.of.index(first, start), columns, x.values[part.meta:])
		if r.predicted(t) {
			r.mark(t, r.bits.rowID(part.kind, x.key))
		}
	}
}
