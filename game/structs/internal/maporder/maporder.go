// Package maporder visits the entries of Go maps in a fixed order. It copies them by reflection and sorts them at each
// visit, in memory that it reuses.
package maporder

import (
	"reflect"
	"unsafe"
)

// An Order is a map type with an order of its entries. It is read-only, and safe for concurrent use.
//
// An entry is a pointer to a copy of a key, which the value follows; see [Order.Value].
type Order struct {
	ValueOffset uintptr // from the key to the value, in bytes

	typ, entry reflect.Type
	by         SortKey
}

// A SortKey says by what entries are sorted. Number is faster, and takes precedence if it is set.
type SortKey struct {
	Number func(entry unsafe.Pointer) uint64 // must differ for different keys
	Append func(b []byte, entry unsafe.Pointer) []byte
}

// New returns an order for the maps of a type.
func New(t reflect.Type, by SortKey) *Order {
	entry := reflect.StructOf([]reflect.StructField{{Name: "Key", Type: t.Key()}, {Name: "Value", Type: t.Elem()}})
	return &Order{ValueOffset: entry.Field(1).Offset, typ: t, entry: entry, by: by}
}

// Value returns a pointer to the value of an entry.
func (o *Order) Value(entry unsafe.Pointer) unsafe.Pointer { return unsafe.Add(entry, o.ValueOffset) }

// A Visitor holds the copies of entries. Those that it returns are valid until the next call with the same Order, and
// the caller must not modify the slice. The zero Visitor is ready for use, by one goroutine at a time.
type Visitor struct {
	copies map[*Order]*copies
	sorter sorter
}

// copies is the memory for the maps of one Order.
type copies struct {
	entries []unsafe.Pointer
	fields  [][2]reflect.Value // the key and the value of each; making these costs as much as the iteration
	used    int
	sorted  []unsafe.Pointer
}

// Unsorted returns the entries of the map at p in no particular order.
func (v *Visitor) Unsorted(o *Order, p unsafe.Pointer) []unsafe.Pointer {
	c := v.copy(o, p)
	return c.entries[:c.used]
}

// Sorted returns the entries of the map at p in order.
func (v *Visitor) Sorted(o *Order, p unsafe.Pointer) []unsafe.Pointer {
	c := v.copy(o, p)
	c.sorted = c.sorted[:0]
	for _, e := range v.sorter.sort(c.entries[:c.used], o.by) {
		c.sorted = append(c.sorted, c.entries[e.index])
	}
	return c.sorted
}

func (v *Visitor) copy(o *Order, p unsafe.Pointer) *copies {
	c := v.copies[o]
	if c == nil {
		if v.copies == nil {
			v.copies = map[*Order]*copies{}
		}
		c = new(copies)
		v.copies[o] = c
	}
	m := reflect.NewAt(o.typ, p).Elem()
	c.resize(o, m.Len())
	var iter reflect.MapIter
	iter.Reset(m)
	for i := 0; iter.Next(); i++ {
		c.fields[i][0].SetIterKey(&iter)
		c.fields[i][1].SetIterValue(&iter)
	}
	return c
}

// resize makes room for a number of entries, and keeps nothing alive that those beyond it refer to.
func (c *copies) resize(o *Order, length int) {
	for i := length; i < c.used; i++ {
		c.fields[i][0].SetZero()
		c.fields[i][1].SetZero()
	}
	if c.used = length; length <= len(c.entries) {
		return
	}
	size := length + length/8
	all := reflect.MakeSlice(reflect.SliceOf(o.entry), size, size)
	c.entries, c.fields = make([]unsafe.Pointer, size), make([][2]reflect.Value, size)
	for i := range size {
		e := all.Index(i)
		c.entries[i], c.fields[i] = e.Addr().UnsafePointer(), [2]reflect.Value{e.Field(0), e.Field(1)}
	}
}
