//go:build !wasip1

package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/maporder"
)

// mapVisitor visits the entries of shown maps. No table is inside itself, so they stay valid while their table is being
// visited.
type mapVisitor struct{ maporder.Visitor }

// mapEntry is an entry as a mapVisitor returns it; see table.open.
type mapEntry = unsafe.Pointer

// shownOrder returns the order in which the rows of a map are written: strings by their bytes, and integers as int64.
func shownOrder(n *node) *maporder.Order {
	by := maporder.SortKey{Append: func(b []byte, key unsafe.Pointer) []byte { return append(b, *(*string)(key)...) }}
	if kind := n.key.kind; kind != reflect.String {
		by.Number = func(key unsafe.Pointer) uint64 { return uint64(loadBits(kind, key)) ^ 1<<63 }
	}
	return maporder.New(n.typ, by)
}

func (v *mapVisitor) unsorted(t *table, p unsafe.Pointer) []mapEntry { return v.Unsorted(t.order, p) }
func (v *mapVisitor) sorted(t *table, p unsafe.Pointer) []mapEntry   { return v.Sorted(t.order, p) }

func (t *table) open(e mapEntry) entry { return entry{e, t.order.Value(e)} }
