//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/maporder"
)

// savedOrder returns the order in which the entries of a map are saved: that of their bytes.
func savedOrder(n *node) (order *maporder.Order, entry []step) {
	// No saved key is the beginning of another, so the values matter only if keys are saved as the same bytes.
	sortBy, byKey := plan(nil, n.key, 0), n.key.isSavedDistinctly()
	by := maporder.SortKey{Append: func(b []byte, entry unsafe.Pointer) []byte {
		if byKey {
			return run(b, sortBy, entry, 1, 0, nil) // a key has no maps
		}
		return run(b, sortBy, entry, 1, 0, new(encoder))
	}}
	if kind := n.key.kind; n.key.isInteger() {
		by.Number = func(key unsafe.Pointer) uint64 { return bits.ReverseBytes64(uint64(loadBits(kind, key))) }
	}
	order = maporder.New(n.typ, by)
	if entry = planEntry(n, order); !byKey {
		sortBy = entry
	}
	return order, entry
}

// isSavedDistinctly reports whether different keys of a map are saved as different bytes. They need not be if a field
// is not saved, or is a float, since each NaN is another key.
func (n *node) isSavedDistinctly() bool {
	switch n.kind {
	case reflect.Array:
		return n.elem.isSavedDistinctly()
	case reflect.Struct:
		return len(n.fields) == n.typ.NumField() &&
			!slices.ContainsFunc(n.fields, func(f field) bool { return !f.isSavedDistinctly() })
	}
	return !n.isFloat()
}

// planEntry returns the steps for a key and its value.
func planEntry(n *node, order *maporder.Order) []step {
	return plan(plan(nil, n.key, 0), n.elem, order.ValueOffset)
}

func (s *step) appendMap(b []byte, p unsafe.Pointer, e *encoder) []byte {
	entries := e.maps.Sorted(s.order, p)
	if len(entries) > e.largestLen {
		e.largestMap, e.largestLen = s.node, len(entries)
	}
	return appendEntries(binary.AppendUvarint(b, uint64(len(entries))+1), s.elem, entries, e)
}

// largeMap is the number of entries from which a map costs more than the rest of a small match's tick.
const largeMap = 1000

// LargeMap tells packages loop and gametest about the largest map that Save has seen. field is "" if it was not large.
func (m *match) LargeMap() (field string, entries int) {
	if e := &m.encoder; e.largestLen >= largeMap {
		return e.largestMap.path, e.largestLen
	}
	return "", 0
}

func appendEntries(b []byte, steps []step, entries []unsafe.Pointer, e *encoder) []byte {
	size := rawSize(steps)
	if size == 0 {
		return run(b, steps, unsafe.Pointer(unsafe.SliceData(entries)), len(entries), viaPointers, e)
	}
	const batch = 128 // entries that stay in the CPU's cache from one step to the next
	at := len(b)
	b = slices.Grow(b, len(entries)*int(size))[:at+len(entries)*int(size)]
	for some := range slices.Chunk(entries, batch) {
		column := at
		for i := range steps {
			copyColumn(unsafe.Pointer(&b[column]), size, some, &steps[i])
			column += int(steps[i].raw)
		}
		at += len(some) * int(size)
	}
	return b
}

// copyColumn copies one run of each entry to places that are stride bytes apart.
func copyColumn(to unsafe.Pointer, stride uintptr, entries []unsafe.Pointer, s *step) {
	switch n := int(s.raw); {
	case n > 32:
		for i, e := range entries {
			from := unsafe.Slice((*byte)(unsafe.Add(e, s.offset)), n)
			copy(unsafe.Slice((*byte)(unsafe.Add(to, uintptr(i)*stride)), n), from)
		}
	case n > 16:
		copyColumnEnds[[16]byte](to, stride, entries, s.offset, n)
	case n >= 8:
		copyColumnEnds[[8]byte](to, stride, entries, s.offset, n)
	case n >= 4:
		copyColumnEnds[[4]byte](to, stride, entries, s.offset, n)
	case n >= 2:
		copyColumnEnds[[2]byte](to, stride, entries, s.offset, n)
	default:
		copyColumnEnds[[1]byte](to, stride, entries, s.offset, n)
	}
}

func copyColumnEnds[Block any](to unsafe.Pointer, stride uintptr, entries []unsafe.Pointer, offset uintptr, n int) {
	for i, e := range entries {
		copyEnds[Block](unsafe.Add(to, uintptr(i)*stride), unsafe.Add(e, offset), n)
	}
}

// sameEntries reports whether entries of a rawSize are saved as some bytes. It copies nothing.
func sameEntries(saved []byte, steps []step, size uintptr, entries []unsafe.Pointer) bool {
	same, column := len(saved) == len(entries)*int(size), 0
	for i := 0; same && i < len(steps); i++ {
		same = sameColumn(unsafe.Pointer(&saved[column]), size, entries, &steps[i])
		column += int(steps[i].raw)
	}
	return same
}

// sameColumn reports whether copyColumn would change nothing.
func sameColumn(to unsafe.Pointer, stride uintptr, entries []unsafe.Pointer, s *step) bool {
	switch n := s.raw; {
	case n > 16:
		for i, e := range entries {
			was := unsafe.Slice((*byte)(unsafe.Add(to, uintptr(i)*stride)), n)
			if !bytes.Equal(was, unsafe.Slice((*byte)(unsafe.Add(e, s.offset)), n)) {
				return false
			}
		}
		return true
	case n >= 8:
		return sameColumnEnds[[8]byte](to, stride, entries, s)
	case n >= 4:
		return sameColumnEnds[[4]byte](to, stride, entries, s)
	case n >= 2:
		return sameColumnEnds[[2]byte](to, stride, entries, s)
	}
	return sameColumnEnds[[1]byte](to, stride, entries, s)
}

func sameColumnEnds[Block comparable](to unsafe.Pointer, stride uintptr, entries []unsafe.Pointer, s *step) bool {
	offset, last := s.offset, s.raw-unsafe.Sizeof(*new(Block))
	for i, e := range entries {
		was, is := unsafe.Add(to, uintptr(i)*stride), unsafe.Add(e, offset)
		if *(*Block)(was) != *(*Block)(is) || *(*Block)(unsafe.Add(was, last)) != *(*Block)(unsafe.Add(is, last)) {
			return false
		}
	}
	return true
}
