//go:build !wasip1

package structs

import (
	"reflect"
	"unsafe"
)

// mapCopies is the memory in which the entries of shown maps are visited. No table is inside itself, so one copy for
// each is enough.
type mapCopies map[*table]*mapCopy

type mapCopy struct {
	keys, values    reflect.Value // slices
	iter            reflect.MapIter
	entries, sorted []entry
	sorter          sorter
}

// of copies the entries of a table's map at p, in no particular order. They are valid until the next call for t.
func (m *mapCopies) of(t *table, p unsafe.Pointer) []entry {
	if *m == nil {
		*m = mapCopies{}
	}
	c, n, v := (*m)[t], t.of, t.of.value(p)
	if c == nil || v.Len() > c.keys.Len() {
		size := v.Len() + v.Len()/2
		c = &mapCopy{
			keys:   reflect.MakeSlice(reflect.SliceOf(n.key.typ), size, size),
			values: reflect.MakeSlice(reflect.SliceOf(n.elem.typ), size, size),
		}
		(*m)[t] = c
	}
	c.entries = c.entries[:0]
	keys, values := c.keys.UnsafePointer(), c.values.UnsafePointer()
	for c.iter.Reset(v); c.iter.Next(); {
		i := len(c.entries)
		c.keys.Index(i).SetIterKey(&c.iter)
		c.values.Index(i).SetIterValue(&c.iter)
		c.entries = append(c.entries, entry{unsafe.Add(keys, uintptr(i)*n.key.size), n.index(values, i)})
	}
	c.iter.Reset(reflect.Value{})
	return c.entries
}

// sorted is like of, in the order of the keys: strings by their bytes, and integers as int64.
func (m *mapCopies) sorted(t *table, p unsafe.Pointer) []entry {
	entries := m.of(t, p)
	c := (*m)[t]
	x := &c.sorter
	x.entries, x.spans, c.sorted = x.entries[:0], x.spans[:0], c.sorted[:0]
	for i, e := range entries {
		s := span{index: uint32(i)}
		if kind := t.of.key.kind; kind == reflect.String {
			s.from, x.entries = uint32(len(x.entries)), append(x.entries, *(*string)(e.key)...)
			s.to, s.prefix = uint32(len(x.entries)), prefixOf(x.entries[s.from:])
		} else {
			s.prefix = uint64(loadBits(kind, e.key)) ^ 1<<63
		}
		x.spans = append(x.spans, s)
	}
	x.sort()
	for _, s := range x.spans {
		c.sorted = append(c.sorted, entries[s.index])
	}
	return c.sorted
}
