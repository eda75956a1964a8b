//go:build !wasip1

package structs

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"sync"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// A saved state is magic, a schema and a value. Numbers called n are unsigned varints; all others are little-endian.
//
//	type     schema                                   value
//	scalar   its code in scalarCodes                  1, 2, 4 or 8 bytes; int and uint have 8
//	string   's'                                      n, and n bytes
//	struct   '{', n, and n times: n, a name, schema   the fields; a 0 if there are none
//	array    '#', n, the element's schema             the elements; a 0 if there are none
//	slice    '[', the element's schema                n, and n-1 elements; n is 0 for nil
//	map      'm', the schemas of key and element      n, and n-1 keys and elements, sorted by their bytes; 0 for nil
//	pointer  '*', the element's schema                0 for nil, or 1 and the element
//
// A Collection is saved like a map, but is sorted by key, and is 0 if it is empty. Its code is 'C' if its keys must
// equal the elements' ids, and otherwise 'c'.
//
// Every value has at least one byte, which bounds what a damaged state can make the reader allocate.
const magic = "OTS\x01" // the last byte is the version of the format

// scalarCodes is indexed by reflect.Kind. Of two kinds with one code, the later one is what a schema means.
var scalarCodes = [...]byte{
	reflect.Bool: '?', reflect.Int: 'q', reflect.Int8: 'b', reflect.Int16: 'h', reflect.Int32: 'i', reflect.Int64: 'q',
	reflect.Uint: 'Q', reflect.Uint8: 'B', reflect.Uint16: 'H', reflect.Uint32: 'I', reflect.Uint64: 'Q',
	reflect.Float32: 'f', reflect.Float64: 'd', reflect.String: 's',
}

var littleEndian = binary.NativeEndian.Uint16([]byte{1, 0}) == 1

// savedSize returns the bytes of a saved bool or number.
func savedSize(kind reflect.Kind) int {
	switch kind {
	case reflect.Bool, reflect.Int8, reflect.Uint8:
		return 1
	case reflect.Int16, reflect.Uint16:
		return 2
	case reflect.Int32, reflect.Uint32, reflect.Float32:
		return 4
	}
	return 8
}

// Save appends the struct that state points to, in a binary format that names its fields. It is a faster replacement
// for [game.SaveJSON] in a game that implements [game.Match] itself:
//
//	func (m *match) Save(b []byte) []byte { return structs.Save(b, m) }
//	func (m *match) Load(b []byte) error  { return structs.Load(b, m) }
//
// Unlike SaveJSON, it also saves unexported fields, unless they have the tag save:"-", and it does not call MarshalJSON
// or MarshalText. It does not allocate once b is large enough. It panics, with the name of the field, for a type that
// cannot be saved. Any goroutine may call it.
//
// Slices of structs are the fastest. A map takes 10 to 30 times as long, because its entries are sorted.
func Save(b []byte, state any) []byte {
	f, p, err := formatOf(state)
	if err != nil {
		panic(err)
	}
	e := f.encoders.Get().(*encoder)
	b = f.save(b, p, e)
	f.encoders.Put(e)
	return b
}

var formats sync.Map // by the reflect.Type of a pointer to the state

func formatOf(state any) (*format, unsafe.Pointer, error) {
	v := reflect.ValueOf(state)
	if v.Kind() != reflect.Pointer || v.Elem().Kind() != reflect.Struct {
		return nil, nil, fmt.Errorf("structs: the state must be a pointer to a struct, not a %T", state)
	}
	if f, ok := formats.Load(v.Type()); ok {
		return f.(*format), v.UnsafePointer(), nil
	}
	t := v.Type().Elem()
	n, err := describe(t, nameOf(t), nil)
	if err != nil {
		return nil, nil, fmt.Errorf("structs: %w", err)
	}
	f, err := newFormat(n, nameOf(t))
	if err != nil {
		return nil, nil, fmt.Errorf("structs: %w", err)
	}
	formats.Store(v.Type(), f)
	return f, v.UnsafePointer(), nil
}

// format saves and loads one type. It is read-only.
type format struct {
	name   string
	root   *node
	header []byte // magic and schema
	steps  []step
	schema *schema // of the header, bound to root

	encoders sync.Pool // *encoder, for Save. A match has its own.
}

func newFormat(root *node, name string) (*format, error) {
	f := &format{name: name, root: root, header: appendSchema([]byte(magic), root), steps: plan(nil, root, 0)}
	f.encoders.New = func() any { return new(encoder) }
	d := decoder{data: f.header[len(magic):]}
	if f.schema = d.schema(0); d.err != nil {
		return nil, mistake(name, "the state is nested too deeply")
	}
	return f, f.schema.bind(root, name)
}

func (f *format) save(b []byte, p unsafe.Pointer, e *encoder) []byte {
	return run(append(b, f.header...), f.steps, p, 1, 0, e)
}

// savedName is the name under which a field is saved.
func (f *field) savedName() string {
	if name := f.tag.Get("save"); name != "" {
		return name
	}
	return f.name
}

// beforeLineage follows the name of a union's variant in a schema, if that has a lineage; see dynamic.Hierarchy.
const beforeLineage = "\x00"

func appendSchema(b []byte, n *node) []byte {
	if n.collection != nil {
		code := byte('c')
		if n.collection.id != nil {
			code = 'C'
		}
		return appendSchema(appendSchema(append(b, code), n.key), n.elem)
	}
	switch n.kind {
	case reflect.Struct:
		b = binary.AppendUvarint(append(b, '{'), uint64(len(n.fields)))
		for _, f := range n.fields {
			name := f.savedName()
			if lineage := dynamic.LineageOf(n.typ, f.name); lineage != "" {
				name += beforeLineage + lineage
			}
			b = appendSchema(appendSized(b, name), f.node)
		}
		return b
	case reflect.Array:
		b = binary.AppendUvarint(append(b, '#'), uint64(n.length))
	case reflect.Slice:
		b = append(b, '[')
	case reflect.Map:
		b = appendSchema(append(b, 'm'), n.key)
	case reflect.Pointer:
		b = append(b, '*')
	default:
		return append(b, scalarCodes[n.kind])
	}
	return appendSchema(b, n.elem)
}

func appendSized(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}
