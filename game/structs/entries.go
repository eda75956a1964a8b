//go:build !wasip1

package structs

import (
	"encoding/binary"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/mapindex"
)

// mapVisitor visits the entries of shown maps. No table is inside itself, so they stay valid while their table is being
// visited.
type mapVisitor struct{ mapindex.Visitor }

// mapEntry is an entry as a mapVisitor returns it; see table.open.
type mapEntry = unsafe.Pointer

// shownOrder returns the order in which the rows of a map are written: strings by their bytes, and integers as int64.
func shownOrder(n *node) *mapindex.Order {
	return mapindex.New(n.typ, func(b []byte, key unsafe.Pointer) []byte {
		if n.key.kind == reflect.String {
			return append(b, *(*string)(key)...)
		}
		return binary.BigEndian.AppendUint64(b, uint64(loadBits(n.key.kind, key))^1<<63)
	}, true)
}

func (v *mapVisitor) unsorted(t *table, p unsafe.Pointer) []mapEntry { return v.Unsorted(t.order, p) }
func (v *mapVisitor) sorted(t *table, p unsafe.Pointer) []mapEntry   { return v.Sorted(t.order, p) }

func (t *table) open(e mapEntry) entry { return entry{e, t.order.Value(e)} }

// store must follow a change to the value of an entry of the map at p.
func (t *table) store(p unsafe.Pointer, e mapEntry) { t.order.Store(p, e) }
