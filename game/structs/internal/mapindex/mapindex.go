// Package mapindex visits the entries of Go maps in a fixed order, tick after tick, at little more than the cost of a
// slice.
//
// One range loop over a map costs more than saving and comparing the same elements in a slice, and its order is random.
// So this package reads the runtime's hash tables in place. It keeps pointers to the entries in order, and finds the
// insertions and removals since the last visit by comparing the tables with a copy of their keys.
//
// The runtime's layout is not a public interface. It is used only with the release of Go and the architectures for
// which it was reviewed, and is verified before its first use. Everywhere else, entries are copied by reflection and
// sorted at each visit, with the same results.
package mapindex

import (
	"reflect"
	"unsafe"
)

// An Order is a map type with an order of its entries. It is read-only, and safe for concurrent use.
//
// An entry is a pointer to a key, which the value follows; see [Order.Value].
type Order struct {
	ValueOffset uintptr // from the key to the value, in bytes
	Boxed       bool    // the entry has a pointer to the value instead

	typ     reflect.Type
	sortKey func(b []byte, entry unsafe.Pointer) []byte
	layout  *groupLayout // nil if entries are copied
	copied  reflect.Type // an entry, if they are
	kept    bool         // large maps have an index
}

// New returns an order for the maps of a type. sortKey appends the bytes by which an entry is sorted. byKey says that
// these depend on the key alone, and differ for different keys; otherwise a map is sorted at each visit.
func New(t reflect.Type, sortKey func(b []byte, entry unsafe.Pointer) []byte, byKey bool) *Order {
	return newOrder(knownRuntime(), t, sortKey, byKey)
}

func newOrder(r *runtimeLayout, t reflect.Type, sortKey func([]byte, unsafe.Pointer) []byte, byKey bool) *Order {
	o := &Order{typ: t, sortKey: sortKey}
	if r != nil {
		o.layout = r.groupLayout(t)
	}
	if o.layout == nil {
		fields := []reflect.StructField{{Name: "Key", Type: t.Key()}, {Name: "Value", Type: t.Elem()}}
		o.copied = reflect.StructOf(fields)
		o.ValueOffset = o.copied.Field(1).Offset
		return o
	}
	o.ValueOffset, o.Boxed = o.layout.value, o.layout.boxed
	o.kept = byKey && (t.Key().Kind() == reflect.String || isPlain(t.Key()))
	return o
}

// isPlain reports whether a comparable type has no pointers.
func isPlain(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array:
		return isPlain(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if !isPlain(t.Field(i).Type) {
				return false
			}
		}
		return true
	}
	return t.Kind() <= reflect.Complex128
}

// Value returns a pointer to the value of an entry.
func (o *Order) Value(entry unsafe.Pointer) unsafe.Pointer {
	if o.Boxed {
		return *(*unsafe.Pointer)(unsafe.Add(entry, o.ValueOffset))
	}
	return unsafe.Add(entry, o.ValueOffset)
}

// Store must follow a change to the value of an entry of the map at p.
func (o *Order) Store(p, entry unsafe.Pointer) {
	if o.layout == nil {
		e := reflect.NewAt(o.copied, entry).Elem()
		o.at(p).SetMapIndex(e.Field(0), e.Field(1))
	}
}

func (o *Order) at(p unsafe.Pointer) reflect.Value { return reflect.NewAt(o.typ, p).Elem() }

// lengthAt returns the length of the map at p, which does not depend on its type.
func lengthAt(p unsafe.Pointer) int { return len(*(*map[struct{}]struct{})(p)) }

// indexFrom is the number of entries from which a map has an index.
const indexFrom = 16

// A Visitor visits the maps of one state in passes. It is fastest if each pass visits the same maps in the same
// sequence; the results never depend on that. It keeps the maps of the last two passes alive. The zero Visitor is ready
// for use, by one goroutine at a time.
//
// The entries that it returns are valid until the map changes, or until the next call with the same Order.
type Visitor struct {
	visits map[*Order]*visits
	all    []*visits
}

// visits is the memory for the maps of one Order.
type visits struct {
	*Order
	indexes []*index // of the large maps, in the sequence of the last pass
	next    int      // of them, in this pass

	tables  []table
	entries []unsafe.Pointer
	sorted  []unsafe.Pointer
	sorter  sorter
	changes changes
	copies  reflect.Value // a slice of Order.copied
	iter    reflect.MapIter
}

// Begin starts a pass.
func (v *Visitor) Begin() {
	for _, s := range v.all {
		for _, x := range s.indexes[s.next:] {
			x.release()
		}
		s.next = 0
	}
}

func (v *Visitor) of(o *Order) *visits {
	s := v.visits[o]
	if s == nil {
		if v.visits == nil {
			v.visits = map[*Order]*visits{}
		}
		s = &visits{Order: o}
		v.visits[o], v.all = s, append(v.all, s)
	}
	return s
}

// Unsorted returns the entries of the map at p in no particular order. It needs no pass.
func (v *Visitor) Unsorted(o *Order, p unsafe.Pointer) []unsafe.Pointer {
	if lengthAt(p) == 0 {
		return nil
	}
	return v.of(o).unsorted(p)
}

// Sorted returns the entries of the map at p in order. The caller must not modify the slice.
func (v *Visitor) Sorted(o *Order, p unsafe.Pointer) (entries []unsafe.Pointer) {
	length := lengthAt(p)
	if length == 0 {
		return nil
	}
	if s := v.of(o); o.kept && length >= indexFrom {
		entries = s.indexed(p)
	} else {
		entries = s.sort(s.unsorted(p))
	}
	if len(entries) != length {
		panic("structs: a " + o.typ.String() + " has changed while it was read; do not use it from other goroutines")
	}
	return entries
}

func (s *visits) indexed(p unsafe.Pointer) []unsafe.Pointer {
	if s.next == len(s.indexes) {
		s.indexes = append(s.indexes, new(index))
	}
	x := s.indexes[s.next]
	s.next++
	s.readTables(p)
	x.update(s)
	return x.entries
}

func (s *visits) readTables(p unsafe.Pointer) {
	clear(s.tables)
	s.tables = s.layout.appendTables(s.tables[:0], p)
}

func (s *visits) unsorted(p unsafe.Pointer) []unsafe.Pointer {
	clear(s.entries)
	if s.layout != nil {
		s.readTables(p)
		s.entries = s.layout.appendEntries(s.entries[:0], s.tables)
		return s.entries
	}
	m := s.at(p)
	if size := m.Len() + m.Len()/2; !s.copies.IsValid() || m.Len() > s.copies.Len() {
		s.copies = reflect.MakeSlice(reflect.SliceOf(s.copied), size, size)
	}
	s.entries = s.entries[:0]
	for s.iter.Reset(m); s.iter.Next(); {
		e := s.copies.Index(len(s.entries))
		e.Field(0).SetIterKey(&s.iter)
		e.Field(1).SetIterValue(&s.iter)
		s.entries = append(s.entries, e.Addr().UnsafePointer())
	}
	s.iter.Reset(reflect.Value{})
	return s.entries
}

func (s *visits) sort(entries []unsafe.Pointer) []unsafe.Pointer {
	clear(s.sorted)
	s.sorted = s.sorted[:0]
	for _, e := range s.sorter.sort(entries, s.sortKey) {
		s.sorted = append(s.sorted, entries[e.index])
	}
	return s.sorted
}
