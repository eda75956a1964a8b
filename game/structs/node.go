package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/wording"
)

// node describes the memory layout of a Go type. Reflection builds it once; ticks use only its offsets.
type node struct {
	typ    reflect.Type
	kind   reflect.Kind
	size   uintptr
	fields []field // of a struct, without those that are not saved
	key    *node   // of a map or a Collection
	elem   *node   // of a slice, array, map or pointer
	length int     // of an array
	shares bool    // a shallow copy would share memory with the original

	path       string          // of a map, for messages
	collection *collectionType // nil for anything but a Collection
}

// field is a saved field of a struct.
type field struct {
	*node
	name     string
	offset   uintptr
	tag      reflect.StructTag
	embedded bool
}

// mistake is a start-up error: where it is, what is wrong and how to fix it.
func mistake(path, what string) error { return worded(path, what, what) }

// worded is a mistake that an author of TypeScript needs in other words.
func worded(path, inGo, inTypeScript string) error {
	if inBrowser { // a server has refused the game before, so the module does without the second text
		return &wording.Mistake{Path: path, Go: inGo}
	}
	return &wording.Mistake{Path: path, Go: inGo, TypeScript: inTypeScript}
}

const skipHint = `; add the tag save:"-" if the field can be rebuilt from the others`

// describe builds the node of a type. path names the value in errors; outer lists the types around it.
func describe(t reflect.Type, path string, outer []reflect.Type) (n *node, err error) {
	for _, o := range outer {
		if o == t {
			return nil, mistake(path,
				"type "+t.String()+" contains itself; keep the values in a slice and refer to them by id")
		}
	}
	outer = append(outer, t)
	n = &node{typ: t, kind: t.Kind(), size: t.Size()}
	switch n.kind {
	case reflect.Struct:
		if marker := markerOf(t); marker != nil {
			return n, marker.describe(n, path, outer)
		}
		if t.PkgPath() == "time" {
			return nil, mistake(path, "the clock differs between nodes; store a game.Time or a tick number (Tick.N)")
		}
		if t.PkgPath() == "unique" { // as in netip.Addr: it is compared by its address, which no copy has
			return nil, mistake(path, "type "+t.String()+" cannot be saved; store a string instead"+skipHint)
		}
		return n, n.describeFields(path, outer)
	case reflect.Map:
		n.path = path
		if n.key, err = describe(t.Key(), path, outer); err != nil {
			return nil, err
		}
		if n.key.shares || n.key.isFloat() {
			return nil, mistake(path, "a map's key must not be a pointer or a float; use an id")
		}
	case reflect.Array:
		n.length = t.Len()
	case reflect.Slice:
	case reflect.Pointer:
		n.shares = true
		n.elem, err = describe(t.Elem(), path, outer)
		return n, err
	case reflect.Interface:
		return nil, mistake(path,
			"an interface cannot be saved; use a struct with one pointer for each variant"+skipHint)
	default:
		if !n.isScalar() {
			return nil, mistake(path, "type "+t.String()+" cannot be saved"+skipHint)
		}
		return n, nil
	}
	if n.elem, err = describe(t.Elem(), path+"[]", outer); err != nil {
		return nil, err
	}
	n.shares = n.kind != reflect.Array || n.elem.shares
	return n, nil
}

func (n *node) describeFields(path string, outer []reflect.Type) error {
	for i := range n.typ.NumField() {
		f := n.typ.Field(i)
		if f.Name == "_" || skipsSave(f.Tag) {
			if _, shown := lookup(f.Tag, "show"); shown {
				return mistake(path+"."+f.Name, `a shown field must be saved; remove the tag "-" or the show tag`)
			}
			continue
		}
		if f.Anonymous && hasMarker(f.Type) { // its JSON would replace that of the struct
			return mistake(path+"."+f.Name, "a Collection cannot be embedded; give the field a name")
		}
		child, err := describe(f.Type, path+"."+f.Name, outer)
		if err != nil {
			return err
		}
		n.fields = append(n.fields, field{child, f.Name, f.Offset, f.Tag, f.Anonymous})
		n.shares = n.shares || child.shares
	}
	return nil
}

func skipsSave(tags reflect.StructTag) bool {
	return tagValue(tags, "save") == "-" || tagValue(tags, "json") == "-"
}

func (n *node) isInteger() bool { return n.kind >= reflect.Int && n.kind <= reflect.Uint64 }
func (n *node) isFloat() bool   { return n.kind == reflect.Float32 || n.kind == reflect.Float64 }
func (n *node) isScalar() bool {
	return n.isInteger() || n.isFloat() || n.kind == reflect.Bool || n.kind == reflect.String
}

// isWide reports whether a number has 64 bits on some architecture.
func (n *node) isWide() bool {
	return n.kind == reflect.Int || n.kind == reflect.Uint || n.size == 8 && (n.isInteger() || n.isFloat())
}

// loadBits returns a bool or an integer as a number, or the bits of a float.
func loadBits(kind reflect.Kind, p unsafe.Pointer) int64 {
	switch kind {
	case reflect.Bool, reflect.Uint8:
		return int64(*(*uint8)(p))
	case reflect.Int8:
		return int64(*(*int8)(p))
	case reflect.Int16:
		return int64(*(*int16)(p))
	case reflect.Uint16:
		return int64(*(*uint16)(p))
	case reflect.Int32:
		return int64(*(*int32)(p))
	case reflect.Uint32, reflect.Float32:
		return int64(*(*uint32)(p))
	case reflect.Int:
		return int64(*(*int)(p))
	case reflect.Uint:
		return int64(*(*uint)(p))
	}
	return *(*int64)(p)
}

// storeBits is the inverse of loadBits.
func storeBits(kind reflect.Kind, p unsafe.Pointer, v int64) {
	switch kind {
	case reflect.Bool:
		*(*bool)(p) = v != 0
	case reflect.Int8, reflect.Uint8:
		*(*uint8)(p) = uint8(v)
	case reflect.Int16, reflect.Uint16:
		*(*uint16)(p) = uint16(v)
	case reflect.Int32, reflect.Uint32, reflect.Float32:
		*(*uint32)(p) = uint32(v)
	case reflect.Int, reflect.Uint:
		*(*int)(p) = int(v)
	default:
		*(*int64)(p) = v
	}
}

// loadFloat returns any number as a float.
func loadFloat(kind reflect.Kind, p unsafe.Pointer) float64 {
	switch kind {
	case reflect.Float64:
		return *(*float64)(p)
	case reflect.Float32:
		return float64(*(*float32)(p))
	case reflect.Uint, reflect.Uint64:
		return float64(uint64(loadBits(kind, p)))
	}
	return float64(loadBits(kind, p))
}

// storeFloat sets a float32 or a float64.
func storeFloat(kind reflect.Kind, p unsafe.Pointer, v float64) {
	if kind == reflect.Float32 {
		*(*float32)(p) = float32(v)
	} else {
		*(*float64)(p) = v
	}
}

// sliceHeader is the memory layout of every slice.
type sliceHeader struct {
	data     unsafe.Pointer
	len, cap int
}

// elements returns the first element and the length of the slice or array at p.
func (n *node) elements(p unsafe.Pointer) (unsafe.Pointer, int) {
	if n.kind == reflect.Array {
		return p, n.length
	}
	s := (*sliceHeader)(p)
	return s.data, s.len
}

// index returns element i of those that start at first.
func (n *node) index(first unsafe.Pointer, i int) unsafe.Pointer {
	return unsafe.Add(first, uintptr(i)*n.elem.size)
}

// makeSlice replaces the slice at p by one of zero values, and returns its first element.
func (n *node) makeSlice(p unsafe.Pointer, length int) unsafe.Pointer {
	data := reflect.MakeSlice(n.typ, length, length).UnsafePointer()
	*(*sliceHeader)(p) = sliceHeader{data, length, length}
	return data
}

// alloc returns a new zero value.
func (n *node) alloc() unsafe.Pointer { return reflect.New(n.typ).UnsafePointer() }

// value returns the value at p. It is settable even if it is an unexported field.
func (n *node) value(p unsafe.Pointer) reflect.Value { return reflect.NewAt(n.typ, p).Elem() }

// makeMap replaces the map at p by an empty one.
func (n *node) makeMap(p unsafe.Pointer) { n.value(p).Set(reflect.MakeMap(n.typ)) }

// put sets an entry of the map at p.
func (n *node) put(p, key, value unsafe.Pointer) {
	n.value(p).SetMapIndex(n.key.value(key), n.elem.value(value))
}

// entry is a copy of one entry of a map.
type entry struct{ key, value unsafe.Pointer }

// entries copies the entries of the map at p, in no particular order.
func (n *node) entries(p unsafe.Pointer) []entry {
	m := n.value(p)
	list := make([]entry, 0, m.Len())
	for it := m.MapRange(); it.Next(); {
		e := entry{n.key.alloc(), n.elem.alloc()}
		n.key.value(e.key).Set(it.Key())
		n.elem.value(e.value).Set(it.Value())
		list = append(list, e)
	}
	return list
}

// unshare turns the shallow copy at p into a deep one. Fields that are not saved stay shared.
func (n *node) unshare(p unsafe.Pointer) {
	switch {
	case !n.shares:
	case n.kind == reflect.Struct:
		for i := range n.fields {
			n.fields[i].unshare(unsafe.Add(p, n.fields[i].offset))
		}
	case n.kind == reflect.Array:
		for i := range n.length {
			n.elem.unshare(n.index(p, i))
		}
	case *(*unsafe.Pointer)(p) == nil: // a nil slice, map or pointer
	case n.kind == reflect.Slice:
		n.unshareSlice(p)
	case n.kind == reflect.Map:
		list := n.entries(p)
		n.makeMap(p)
		for _, e := range list {
			n.elem.unshare(e.value)
			n.put(p, e.key, e.value)
		}
	default:
		to := n.elem.alloc()
		n.elem.clone(to, *(*unsafe.Pointer)(p))
		*(*unsafe.Pointer)(p) = to
	}
}

func (n *node) unshareSlice(p unsafe.Pointer) {
	old := *(*sliceHeader)(p)
	if old.cap == 0 {
		return
	}
	first := n.makeSlice(p, old.len)
	if n.elem.isScalar() && n.elem.kind != reflect.String {
		size := uintptr(old.len) * n.elem.size
		copy(unsafe.Slice((*byte)(first), size), unsafe.Slice((*byte)(old.data), size))
		return
	}
	reflect.Copy(n.value(p), n.value(unsafe.Pointer(new(old))))
	for i := 0; n.elem.shares && i < old.len; i++ {
		n.elem.unshare(n.index(first, i))
	}
}

func (n *node) clone(to, from unsafe.Pointer) {
	n.value(to).Set(n.value(from))
	n.unshare(to)
}
