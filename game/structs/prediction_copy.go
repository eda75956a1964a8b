package structs

import (
	"reflect"
	"unsafe"
)

// keptState is a copy of a predicted state, to which a seer can return.
type keptState struct {
	state    unsafe.Pointer
	received keySet // see reader.received

	// lists and lent are memory for the state's own lists of plain elements, by field: in the copy, and after Resume.
	lists, lent []unsafe.Pointer
}

// CanKeep implements binding.Predictor.
func (m *seer) CanKeep() bool { return m.layout.state.unsavedField() == "" }

// Keep implements binding.Predictor.
func (m *seer) Keep() {
	k, n := &m.kept, m.layout.state
	if k.state == nil {
		k.state = n.alloc()
		k.lists, k.lent = make([]unsafe.Pointer, len(n.fields)), make([]unsafe.Pointer, len(n.fields))
	}
	n.cloneInto(k.state, m.state, k.lists)
	k.received.set(&m.reader.received)
}

// Resume implements binding.Predictor.
func (m *seer) Resume() {
	m.layout.state.cloneInto(m.state, m.kept.state, m.kept.lent)
	m.reader.received.set(&m.kept.received)
	m.script.loaded()
}

// cloneInto is clone for a struct. Its lists of plain elements overwrite those of the last call with the same room.
func (n *node) cloneInto(to, from unsafe.Pointer, room []unsafe.Pointer) {
	n.value(to).Set(n.value(from))
	for i := range n.fields {
		f := &n.fields[i]
		p := unsafe.Add(to, f.offset)
		if !f.shares || f.kind != reflect.Slice || f.elem.shares || (*sliceHeader)(p).len == 0 {
			f.unshare(p)
			continue
		}
		length := (*sliceHeader)(p).len
		room[i] = f.withRoom(room[i], length)
		f.copyElements(room[i], 0, p, 0, length)
		*(*sliceHeader)(p) = sliceHeader{(*sliceHeader)(room[i]).data, length, length}
	}
}

// set makes the set a copy of another.
func (s *keySet) set(to *keySet) {
	s.slots, s.used = append(s.slots[:0], to.slots...), append(s.used[:0], to.used...)
	s.last = to.last
}
