package prefetch

import (
	"reflect"
	"unsafe"
)

const (
	minLife, maxLife = 8, 256                // calls of Fetch for which a Set is kept
	maxLines         = 128 << 10 / lineBytes // of a Set; more would push the first ones out of a small cache
	shortArray       = 4                     // elements of an array that count as fields
)

// How many bytes a Set takes of the memory that a field refers to.
const (
	pointerBytes = 256
	stringBytes  = 32
	mapBytes     = 48      // its header
	listBytes    = 4 << 10 // the processor follows a longer list by itself
	spareBytes   = 256     // of the capacity of a shorter list, such as a buffer between two uses
)

// A Set is the memory that a recurring job, such as a tick, uses each time. It keeps none of that memory alive. The
// zero value is ready to use, by one goroutine at a time.
type Set struct {
	spans []span
	lines int // in spans
	life  int // calls of Fetch for which they are kept; short at first, while the job's memory still grows
	age   int // those so far
}

// Fetch prefetches the set. At the first call, and then now and then, it empties the set and has collect fill it.
func (s *Set) Fetch(collect func(*Set)) {
	if !supported {
		return
	}
	if s.age == s.life {
		*s = Set{spans: s.spans[:0], life: min(max(minLife, 2*s.life), maxLife)}
		collect(s)
	}
	s.age++
	fetch(s.spans)
}

// Add adds the value that a pointer points to, without reading it. It ignores nil, and anything but a pointer.
func (s *Set) Add(pointer any) {
	if v := reflect.ValueOf(pointer); v.Kind() == reflect.Pointer {
		s.add(v.Pointer(), v.Type().Elem().Size())
	}
}

// AddList adds the start of a slice to a set, without reading it.
func AddList[T any](s *Set, list []T) {
	first := unsafe.SliceData(list)
	s.addList(uintptr(unsafe.Pointer(first)), len(list), cap(list), unsafe.Sizeof(*first))
}

// AddWithParts is Add, and also adds the start of what the value's pointers, slices, maps and strings refer to. It
// reads those fields, so no other goroutine may be changing them. It does not read what they refer to.
func (s *Set) AddWithParts(pointer any) {
	if v := reflect.ValueOf(pointer); v.Kind() == reflect.Pointer && !v.IsNil() && s.lines < maxLines {
		s.Add(pointer)
		s.addParts(v.Elem())
	}
}

func (s *Set) addParts(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			s.addParts(v.Field(i))
		}
	case reflect.Array:
		for i := range min(v.Len(), shortArray) {
			s.addParts(v.Index(i))
		}
	case reflect.Pointer:
		s.add(v.Pointer(), min(v.Type().Elem().Size(), pointerBytes))
	case reflect.Slice:
		s.addList(v.Pointer(), v.Len(), v.Cap(), v.Type().Elem().Size())
	case reflect.Map:
		s.add(v.Pointer(), mapBytes)
	case reflect.String:
		s.add(v.Pointer(), min(uintptr(v.Len()), stringBytes))
	}
}

func (s *Set) addList(at uintptr, length, capacity int, size uintptr) {
	s.add(at, max(min(uintptr(length)*size, listBytes), min(uintptr(capacity)*size, spareBytes)))
}

func (s *Set) add(at, size uintptr) {
	if at == 0 || s.lines >= maxLines {
		return
	}
	n := len(s.spans)
	s.spans = appendSpans(s.spans, at, size)
	for _, x := range s.spans[n:] {
		s.lines += x.lines()
	}
}
