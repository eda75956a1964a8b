//go:build !wasip1

package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// Reflection cannot instantiate Collection. So when RollbackLosses rebuilds the types of an earlier version from its
// schema, a stand-in takes that place. It checks the keys that are loaded into it, and stays empty.

// standInType returns a type that names the types of a saved collection, and has two pointers as a Collection does.
func (s *schema) standInType() reflect.Type {
	return entryType(reflect.PointerTo(s.key.goType()), reflect.PointerTo(s.elem.goType()))
}

// standIn turns the node of a standInType into that of a collection.
func (n *node) standIn() {
	n.kind, n.key, n.elem, n.fields = reflect.Map, n.fields[0].elem, n.fields[1].elem, nil
	entry := entryType(n.key.typ, n.elem.typ)
	n.collection = &collectionType{Untyped: keyChecker{entry: entry}, value: entry.Field(1).Offset}
}

type keyChecker struct {
	btree.Untyped // loading calls only Build
	entry         reflect.Type
}

func (c keyChecker) Build(count int, fill func(int, unsafe.Pointer) bool) (_ *btree.Page, duplicate unsafe.Pointer) {
	seen := map[any]bool{}
	for i := range count {
		if e := reflect.New(c.entry); fill(i, e.UnsafePointer()) {
			key := e.Elem().Field(0).Interface()
			if seen[key] {
				duplicate = e.UnsafePointer()
			}
			seen[key] = true
		}
	}
	return nil, duplicate
}
