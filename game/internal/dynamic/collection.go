package dynamic

import (
	"reflect"
	"unsafe"
)

// Pages is the memory of any structs.Collection. A copy of it is independent, and its zero value is empty.
type Pages [2]unsafe.Pointer

// A Collection is the type of a structs.Collection that is made at run time. Any goroutine may use it.
type Collection interface {
	Type() reflect.Type
	Len(p *Pages) int

	// Write makes count changes with different keys. For each, next gets a zero key and value. It sets the key, and
	// either sets the value to one that shares no memory, or returns false to delete the element.
	Write(p *Pages, count int, next func(key, value unsafe.Pointer) (present bool))

	// Leaf returns the leaf in which a key belongs, or the first if that is nil. The collection must not be empty.
	Leaf(p *Pages, key unsafe.Pointer) Leaf
}

// A Leaf has all elements of a collection from the key Low up to, but without, High.
type Leaf struct {
	Low, High unsafe.Pointer // nil if no key is beyond it
	Len       int

	First         unsafe.Pointer // an entry, which begins with its key
	Stride, Value uintptr        // the size of an entry, and the offset of its value
}

// At returns the element at an index, which must not be changed.
func (l *Leaf) At(i int) (key, value unsafe.Pointer) {
	key = unsafe.Add(l.First, uintptr(i)*l.Stride)
	return key, unsafe.Add(key, l.Value)
}
