package mapindex

import (
	"bytes"
	"reflect"
	"slices"
	"unsafe"
)

// index is the sorted entries of a large map. Groups and slots are numbered through all its tables.
//
// It keeps the tables and the strings in its copy of the keys alive, so an equal address means the same memory.
type index struct {
	tables []table
	full   []slotSet // by group
	texts  []string  // the key of each slot, full or not, if keys are strings
	plain  []byte    // if they are not

	entries []unsafe.Pointer
	slots   []uint32 // of the entries
}

// changes is what differs between a map and its index.
type changes struct {
	gone    []slotSet // by group; all empty between updates
	goneIn  []uintptr // the groups in which it is not
	entries []unsafe.Pointer
	slots   []uint32 // of those entries, which are new
	probe   []byte
}

// release lets go of the map, and keeps the memory.
func (x *index) release() {
	clear(x.tables)
	clear(x.texts)
	clear(x.entries)
	x.tables, x.texts, x.entries, x.slots = x.tables[:0], x.texts[:0], x.entries[:0], x.slots[:0]
}

// reset makes x the index of tables without entries. It reuses no memory that is far too large, or else every index
// would grow to the size of the largest.
func (x *index) reset(tables []table, key reflect.Type) {
	groups := 0
	for _, t := range tables {
		groups += int(t.groups)
	}
	if x.release(); cap(x.full) > 4*groups+64 {
		*x = index{}
	}
	x.tables, x.full = append(x.tables, tables...), zeroed(x.full, groups)
	if key.Kind() == reflect.String {
		x.texts = zeroed(x.texts, groups*groupSlots)
	} else {
		x.plain = zeroed(x.plain, groups*groupSlots*int(key.Size()))
	}
}

func zeroed[T any](list []T, length int) []T {
	list = slices.Grow(list[:0], length)[:length]
	clear(list)
	return list
}

// update makes x the index of the map that has s.tables.
func (x *index) update(s *visits) {
	key, c := s.typ.Key(), &s.changes
	if !slices.Equal(x.tables, s.tables) { // another map, or one that has grown
		x.reset(s.tables, key)
	}
	keys, size := unsafe.Pointer(unsafe.SliceData(x.plain)), key.Size()
	if len(x.texts) > 0 {
		keys = unsafe.Pointer(unsafe.SliceData(x.texts))
	}
	if len(c.gone) < len(x.full) {
		c.gone = make([]slotSet, len(x.full))
	}
	number := uintptr(0) // of a group
	for _, t := range x.tables {
		for g := uintptr(0); g < t.groups; g++ {
			g += s.layout.sameGroups(unsafe.Add(t.first, g*s.layout.size), x.full[number+g:number+t.groups],
				unsafe.Add(keys, (number+g)*groupSlots*size), size)
			if g < t.groups {
				x.compareGroup(s, unsafe.Add(t.first, g*s.layout.size), number+g, keys, size)
			}
		}
		number += t.groups
	}
	if len(c.goneIn) > 0 {
		x.remove(c)
	}
	if len(c.entries) > 0 {
		x.insert(s)
	}
}

// sameGroups counts the groups, from the first on, that are certain to have the given full slots and keys of a size.
func (l *groupLayout) sameGroups(first unsafe.Pointer, full []slotSet, keys unsafe.Pointer, size uintptr) uintptr {
	switch size {
	case 1:
		return sameGroups[[1]byte](l, first, full, keys)
	case 2:
		return sameGroups[[2]byte](l, first, full, keys)
	case 4:
		return sameGroups[[4]byte](l, first, full, keys)
	case 8:
		return sameGroups[[8]byte](l, first, full, keys)
	case 16:
		return sameGroups[[16]byte](l, first, full, keys)
	}
	return 0
}

// sameGroups compares the keys of empty slots too, which is faster than skipping them.
func sameGroups[Key comparable](l *groupLayout, first unsafe.Pointer, full []slotSet, keys unsafe.Pointer) uintptr {
	size, offset, step := l.size, l.first, l.slot
	copies := unsafe.Slice((*[groupSlots]Key)(keys), len(full))
	for g := range full {
		group := unsafe.Add(first, uintptr(g)*size)
		k, p := &copies[g], unsafe.Add(group, offset)
		q := unsafe.Add(p, 4*step)
		if fullSlots(group) != full[g] ||
			k[0] != *(*Key)(p) || k[1] != *(*Key)(unsafe.Add(p, step)) ||
			k[2] != *(*Key)(unsafe.Add(p, 2*step)) || k[3] != *(*Key)(unsafe.Add(p, 3*step)) ||
			k[4] != *(*Key)(q) || k[5] != *(*Key)(unsafe.Add(q, step)) ||
			k[6] != *(*Key)(unsafe.Add(q, 2*step)) || k[7] != *(*Key)(unsafe.Add(q, 3*step)) {
			return uintptr(g)
		}
	}
	return uintptr(len(full))
}

// compareGroup adds the changes of a group to s.changes, and copies its keys.
func (x *index) compareGroup(s *visits, group unsafe.Pointer, number uintptr, keys unsafe.Pointer, size uintptr) {
	both := x.full[number] & fullSlots(group)
	var other slotSet // have another key
	for i := range uintptr(groupSlots) {
		slot := number*groupSlots + i
		was, is := unsafe.Add(keys, slot*size), s.layout.slotAt(group, i)
		switch {
		case len(x.texts) > 0: // assigning to an entry may change only the address of its key
			if both&slotBit(i) != 0 && x.texts[slot] != *(*string)(is) {
				other |= slotBit(i)
			}
			x.texts[slot] = *(*string)(is)
		case !bytes.Equal(unsafe.Slice((*byte)(was), size), unsafe.Slice((*byte)(is), size)):
			other |= slotBit(i)
			copy(unsafe.Slice((*byte)(was), size), unsafe.Slice((*byte)(is), size))
		}
	}
	c, was, is := &s.changes, x.full[number], fullSlots(group)
	x.full[number] = is
	if gone := was & (other | ^is); gone != 0 {
		c.gone[number], c.goneIn = gone, append(c.goneIn, number)
	}
	for came := is & (other | ^was); came != 0; came &= came - 1 {
		i := lowestSlot(came)
		c.entries, c.slots = append(c.entries, s.layout.slotAt(group, i)), append(c.slots, uint32(number*groupSlots+i))
	}
}

// remove removes the entries that are gone.
func (x *index) remove(c *changes) {
	to, from, gone := 0, 0, c.gone // the entries from there on are yet to be moved
	move := func(end int) {
		if to != from {
			copy(x.entries[to:], x.entries[from:end])
			copy(x.slots[to:], x.slots[from:end])
		}
		to, from = to+end-from, end+1
	}
	for i, slot := range x.slots {
		if gone[slot/groupSlots]&slotBit(uintptr(slot%groupSlots)) != 0 {
			move(i)
		}
	}
	move(len(x.slots))
	x.entries, x.slots = slices.Delete(x.entries, to, len(x.entries)), x.slots[:to]
	for _, number := range c.goneIn {
		gone[number] = 0
	}
	c.goneIn = c.goneIn[:0]
}

// insert sorts the new entries, and merges them in from the last to the first.
func (x *index) insert(s *visits) {
	c, end := &s.changes, len(x.entries) // the old entries before end are yet to be moved
	x.entries, x.slots = append(x.entries, c.entries...), append(x.slots, c.slots...)
	compare := func(old unsafe.Pointer, key []byte) int {
		c.probe = s.sortKey(c.probe[:0], old)
		return bytes.Compare(c.probe, key)
	}
	for i, e := range slices.Backward(s.sorter.sort(c.entries, s.sortKey)) {
		at := 0
		if end > 0 {
			at, _ = slices.BinarySearchFunc(x.entries[:end], s.sorter.keyOf(e), compare)
			copy(x.entries[at+i+1:], x.entries[at:end])
			copy(x.slots[at+i+1:], x.slots[at:end])
		}
		x.entries[at+i], x.slots[at+i], end = c.entries[e.index], c.slots[e.index], at
	}
	clear(c.entries)
	c.entries, c.slots = c.entries[:0], c.slots[:0]
}
