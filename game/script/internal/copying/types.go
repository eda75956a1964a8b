// Package copying makes the Go types of a game in TypeScript, and copies their values to an engine and back. The other
// half is js/runtime/codec.ts, which also checks that a value fits its type.
//
// Numbers and bools have their natural widths. A string, a list and a map begin with their length, and an optional
// value with a bool. The entries of a map are in the order of their keys. An enum is the index of its value. A struct
// has its numbers and bools first, and then its other fields. A union is a struct of its common fields, the index of
// its kind, and the struct of that variant; see also standIn. A list of entries is copied as a map, but in its own
// order; see dynamic.EntryTag.
//
// A value that has come back is canonical: its lists and maps are not nil, and its enums are not empty. So the saved
// bytes do not depend on how often it was copied.
package copying

import (
	"reflect"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// Pointer points to a value of some Type.
type Pointer = unsafe.Pointer

// maxLength is the largest number of elements in a list, an array or a map.
const maxLength = 1 << 24

// Kind says how a value is copied.
type Kind uint8

// The kinds.
const (
	Scalar Kind = iota // a number or a bool
	String
	Enum // a string with one of Type.Values
	List
	Array
	Map
	Optional
	Struct
	Boxed // a struct in a map, which Go holds by a pointer so that it has an address
	Collection
)

// A Type is a Go type with its way into an engine. It does not change, and any goroutine may use it.
type Type struct {
	Go        reflect.Type
	Kind      Kind
	Key, Elem *Type
	Fields    []Field
	Values    []string
	Marked    bool // see Writer.Visit
	JSON      bool // a String has the text of a JSON value, or is empty for null

	size   uintptr
	least  int     // bytes of the shortest copy
	flat   bool    // the copy is the memory of the value
	padded bool    // it would be, but for the gaps between a struct's fields
	runs   []run   // of a struct's numbers and bools
	rest   []Field // its other fields
	union  *union  // nil for any other struct
	mapKey *Field  // of an entry, whose list copies it

	keys, elems reflect.Type // slices of those of a map

	collection dynamic.Collection
	hasMarked  bool // it or a type within it is marked
}

// A Field is a field of a struct.
type Field struct {
	Name   string // in Go
	Tag    reflect.StructTag
	Type   *Type
	Offset uintptr // StructOf sets it
}

// Member returns the name of the field in TypeScript and in JSON.
func (f *Field) Member() string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

// run is adjacent memory.
type run struct{ offset, size uintptr }

func newType(t reflect.Type, kind Kind, least int) *Type {
	return &Type{Go: t, Kind: kind, size: t.Size(), least: least}
}

// ScalarOf returns the type of a bool or a number of a fixed width.
func ScalarOf(t reflect.Type) *Type {
	x := newType(t, Scalar, int(t.Size()))
	x.flat = true
	return x
}

// StringOf returns the type of any string, or of one of some values.
func StringOf(values ...string) *Type {
	if len(values) == 0 {
		return newType(reflect.TypeFor[string](), String, 4)
	}
	x := newType(reflect.TypeFor[string](), Enum, 4)
	x.Values = values
	return x
}

func container(t reflect.Type, kind Kind, least int, elem *Type) *Type {
	x := newType(t, kind, least)
	x.Elem, x.hasMarked = elem, elem.hasMarked
	return x
}

// ListOf returns the type of a slice.
func ListOf(elem *Type) *Type { return container(reflect.SliceOf(elem.Go), List, 4, elem) }

// ArrayOf returns the type of an array.
func ArrayOf(elem *Type, length int) *Type {
	return container(reflect.ArrayOf(length, elem.Go), Array, length*elem.least, elem)
}

// OptionalOf returns the type of a pointer that may be nil.
func OptionalOf(elem *Type) *Type { return container(reflect.PointerTo(elem.Go), Optional, 1, elem) }

// MapOf returns the type of a map whose keys are integers, strings or enums. Marked values keep their addresses.
// So does any union of classes, among which a save may be searched.
func MapOf(key, elem *Type) *Type {
	if elem.inlinesMarked() {
		elem = container(reflect.PointerTo(elem.Go), Boxed, elem.least, elem)
	}
	x := container(reflect.MapOf(key.Go, elem.Go), Map, 4, elem)
	x.Key = key
	x.keys, x.elems = reflect.SliceOf(key.Go), reflect.SliceOf(elem.Go)
	return x
}

func (t *Type) inlinesMarked() bool {
	for _, f := range t.Fields {
		if f.Type.inlinesMarked() {
			return true
		}
	}
	return t.Marked || t.union != nil && t.union.classes || t.Kind == Array && t.Elem.inlinesMarked()
}

// StructOf returns the type of a named struct. The names of its fields must be exported, and differ.
func StructOf(name string, fields []Field, marked bool) *Type {
	t := newStruct(name, fields, marked)
	t.plan(t.Fields)
	plain := !marked && len(t.rest) == 0 && t.mapKey == nil
	t.flat = plain && uintptr(t.least) == t.size
	t.padded = plain && !t.flat && t.least > 0
	return t
}

func newStruct(name string, fields []Field, marked bool) *Type {
	list := []reflect.StructField{dynamic.NameField(name)}
	for _, f := range fields {
		list = append(list, reflect.StructField{Name: f.Name, Type: f.Type.Go, Tag: f.Tag})
	}
	t := newType(reflect.StructOf(list), Struct, 0)
	t.Marked, t.hasMarked = marked, marked
	for i, f := range fields {
		f.Offset = t.Go.Field(i + 1).Offset
		t.Fields, t.hasMarked = append(t.Fields, f), t.hasMarked || f.Type.hasMarked
	}
	return t
}

// plan decides how some fields of a struct are copied.
func (t *Type) plan(fields []Field) {
	for _, f := range fields {
		t.least += f.Type.least
		switch last := len(t.runs) - 1; {
		case f.Tag.Get(dynamic.EntryTag) == dynamic.EntryKey:
			t.mapKey = &f
		case f.Type.Kind != Scalar:
			t.rest = append(t.rest, f)
		case last >= 0 && t.runs[last].offset+t.runs[last].size == f.Offset:
			t.runs[last].size += f.Type.size
		default:
			t.runs = append(t.runs, run{f.Offset, f.Type.size})
		}
	}
}

// New returns a zero value.
func (t *Type) New() Pointer { return reflect.New(t.Go).UnsafePointer() }

// Value returns the value at p.
func (t *Type) Value(p Pointer) reflect.Value { return reflect.NewAt(t.Go, p).Elem() }

// slice is the memory of any slice.
type slice struct {
	data     Pointer
	len, cap int
}

// Elements returns the first element and the length of the list or the array at p.
func (t *Type) Elements(p Pointer) (first Pointer, length int) {
	if t.Kind == Array {
		return p, t.Go.Len()
	}
	s := (*slice)(p)
	return s.data, s.len
}

// At returns the element at an index, from the first one.
func (t *Type) At(first Pointer, i int) Pointer { return unsafe.Add(first, uintptr(i)*t.Elem.size) }

func memory(p Pointer, size uintptr) []byte { return unsafe.Slice((*byte)(p), size) }
