package dynamic

import (
	"reflect"
	"unsafe"
)

// Pages is the memory of any structs.Collection. A copy of it is independent, and its zero value is empty.
type Pages [2]unsafe.Pointer

// A Collection is the type of a structs.Collection that is made at run time. Any goroutine may use it. The keys and
// values that it passes to a caller who reads must not be changed.
type Collection interface {
	Type() reflect.Type
	Len(p *Pages) int

	// Write makes count changes with different keys. For each, next gets a zero key and value. It sets the key, and
	// either sets the value to one that shares no memory, or returns false to delete the element.
	Write(p *Pages, count int, next func(key, value unsafe.Pointer) (present bool))

	// Read visits the elements of up to so many leaves in order, from the leaf in which a key belongs, or from the first
	// if that is nil. These are all elements from the key low up to, but without, high. Either is nil if no key is beyond.
	Read(p *Pages, from unsafe.Pointer, leaves int, visit func(key, value unsafe.Pointer)) (low, high unsafe.Pointer)
}
