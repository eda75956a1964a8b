package mapindex

import (
	"maps"
	"math/bits"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"unsafe"
)

// This file is all that knows how the runtime stores a map. A map has a directory of tables, or else a single group. A
// table is an array of groups. A group is a control word and eight slots, each with a key and a value. A slot is full
// if the high bit of its byte in the control word is clear.

const (
	groupSlots = 8
	highBits   = 0x8080808080808080
)

// runtimeLayout is where the runtime has the fields that are read.
type runtimeLayout struct {
	directory, directoryLength uintptr // in a map
	groups, lastGroup          uintptr // in a table
	groupType                  uintptr // in the type of a map
}

// reviewedGo is the release of Go whose package internal/runtime/maps this file was compared with. Another one could
// give the same fields another meaning, which no check at run time is sure to notice.
const reviewedGo = "go1.26"

// isReviewed reports whether a runtime.Version and a GOARCH are ones for which this file is known to be right.
func isReviewed(version, arch string) bool {
	return strings.HasPrefix(version, reviewedGo+".") && (arch == "amd64" || arch == "arm64")
}

// knownRuntime returns nil unless the runtime is a reviewed one, its types have exactly the fields that this file was
// written for, and a sample map reads correctly.
var knownRuntime = sync.OnceValue(func() *runtimeLayout {
	if !isReviewed(runtime.Version(), runtime.GOARCH) {
		return nil
	}
	iter := fieldOf(reflect.TypeFor[reflect.MapIter](), "hiter").Type
	header, table := pointee(fieldOf(iter, "m").Type), pointee(fieldOf(iter, "tab").Type)
	groups, groupType := fieldOf(table, "groups"), fieldOf(pointee(fieldOf(iter, "typ").Type), "Group")
	if !hasFields(header, "used:uint64 seed:uintptr dirPtr:unsafe.Pointer dirLen:int globalDepth:uint8 "+
		"globalShift:uint8 writing:uint8 tombstonePossible:bool clearSeq:uint64") ||
		!hasFields(table, "used:uint16 capacity:uint16 growthLeft:uint16 localDepth:uint8 index:int groups:struct") ||
		!hasFields(groups.Type, "data:unsafe.Pointer lengthMask:uint64") ||
		pointee(groupType.Type) == nil || groupType.Type.String() != "*abi.Type" {
		return nil
	}
	r := &runtimeLayout{
		directory: fieldOf(header, "dirPtr").Offset, directoryLength: fieldOf(header, "dirLen").Offset,
		groups: groups.Offset, lastGroup: groups.Offset + fieldOf(groups.Type, "lengthMask").Offset,
		groupType: groupType.Offset,
	}
	if !r.readsSample() {
		return nil
	}
	return r
})

// fieldOf returns the zero field if t is no struct with such a field.
func fieldOf(t reflect.Type, name string) (f reflect.StructField) {
	if t != nil && t.Kind() == reflect.Struct {
		f, _ = t.FieldByName(name)
	}
	return f
}

func pointee(t reflect.Type) reflect.Type {
	if t == nil || t.Kind() != reflect.Pointer {
		return nil
	}
	return t.Elem()
}

// hasFields reports whether t is a struct with exactly some names and kinds of fields.
func hasFields(t reflect.Type, want string) bool {
	var got []string
	for i := 0; t != nil && t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		got = append(got, t.Field(i).Name+":"+t.Field(i).Type.Kind().String())
	}
	return strings.Join(got, " ") == want
}

// readsSample reads a map while it grows from one group to several tables, and loses entries.
func (r *runtimeLayout) readsSample() bool {
	sample := map[uint16]uint32{}
	l := r.groupLayout(reflect.TypeOf(sample))
	for n := uint16(1); l != nil && n <= 1<<12; n++ {
		if sample[n] = ^uint32(n); n%3 == 0 {
			delete(sample, n/2)
		}
		if bits.OnesCount16(n) > 1 {
			continue
		}
		entries, read := l.appendEntries(nil, l.appendTables(nil, unsafe.Pointer(&sample))), map[uint16]uint32{}
		for _, e := range entries {
			read[*(*uint16)(e)] = *(*uint32)(unsafe.Add(e, l.value))
		}
		if len(entries) != len(sample) || !maps.Equal(read, sample) {
			return false
		}
	}
	return l != nil
}

// groupLayout is how the maps of one type store their entries. A slot begins with its key.
type groupLayout struct {
	*runtimeLayout
	size, first uintptr // of a group, and the offset of its first slot
	slot, value uintptr // size of a slot, and the offset of its value
	boxed       bool    // the slot has a pointer to the value, which is large
}

// typeWords is the memory of a reflect.Type.
type typeWords struct{ methods, descriptor unsafe.Pointer }

// groupLayout returns nil if the groups of a map type are not as expected, or do not contain its keys.
func (r *runtimeLayout) groupLayout(t reflect.Type) *groupLayout {
	group := t
	words := (*typeWords)(unsafe.Pointer(&group))
	words.descriptor = *(*unsafe.Pointer)(unsafe.Add(words.descriptor, r.groupType))
	if group.Kind() != reflect.Struct || group.NumField() != 2 || group.Field(0).Type.Kind() != reflect.Uint64 {
		return nil
	}
	slots := group.Field(1)
	if slots.Type.Kind() != reflect.Array || slots.Type.Len() != groupSlots {
		return nil
	}
	slot := slots.Type.Elem()
	if slot.Kind() != reflect.Struct || slot.NumField() != 2 || slot.Field(0).Type != t.Key() {
		return nil
	}
	value := slot.Field(1)
	if value.Type != t.Elem() && pointee(value.Type) != t.Elem() {
		return nil
	}
	return &groupLayout{r, group.Size(), slots.Offset, slot.Size(), value.Offset, value.Type != t.Elem()}
}

// table is an array of groups.
type table struct {
	first  unsafe.Pointer
	groups uintptr
}

// appendTables appends the tables of the map at p, which must not be empty.
func (l *groupLayout) appendTables(tables []table, p unsafe.Pointer) []table {
	m := *(*unsafe.Pointer)(p)
	directory, length := *(*unsafe.Pointer)(unsafe.Add(m, l.directory)), *(*int)(unsafe.Add(m, l.directoryLength))
	if length == 0 {
		return append(tables, table{directory, 1})
	}
	var last unsafe.Pointer
	for _, t := range unsafe.Slice((*unsafe.Pointer)(directory), length) {
		if t != last { // a table may have several places in a row
			first, lastGroup := *(*unsafe.Pointer)(unsafe.Add(t, l.groups)), *(*uint64)(unsafe.Add(t, l.lastGroup))
			tables, last = append(tables, table{first, uintptr(lastGroup) + 1}), t
		}
	}
	return tables
}

// appendEntries appends the full slots of some tables.
func (l *groupLayout) appendEntries(entries []unsafe.Pointer, tables []table) []unsafe.Pointer {
	for _, t := range tables {
		entries = slices.Grow(entries, int(t.groups)*groupSlots)
		for g := range t.groups {
			group := unsafe.Add(t.first, g*l.size)
			for full := fullSlots(group); full != 0; full &= full - 1 {
				entries = append(entries, l.slotAt(group, lowestSlot(full)))
			}
		}
	}
	return entries
}

func (l *groupLayout) slotAt(group unsafe.Pointer, i uintptr) unsafe.Pointer {
	return unsafe.Add(group, l.first+i*l.slot)
}

// A slotSet has slotBit(i) for each slot i of a group that is in it.
type slotSet uint64

func fullSlots(group unsafe.Pointer) slotSet { return ^*(*slotSet)(group) & highBits }
func slotBit(i uintptr) slotSet              { return 0x80 << (8 * i & 63) }
func lowestSlot(s slotSet) uintptr           { return uintptr(bits.TrailingZeros64(uint64(s))) / 8 }
