//go:build !wasip1

package structs

import (
	"hash/crc64"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// An exchange follows a decoder through the state of another version. It sets aside the values of fields that the
// loading version lacks, and fills the fields that the state lacks from what was set aside before.
//
// A value is found again by the path of its field and the keys of the elements around it. The key of an element is its
// map key, or its id, or its index in an array. In a slice without ids it is the index together with a digest of the
// fields that both versions know, so such an element is recognized only if it has neither moved nor changed.
type exchange struct {
	setAside bool
	old, new map[string]*laterValues // by path
	ids      map[string]string       // see laterID
	misfits  []string                // paths of old values that no longer fit their field

	path, keys []byte // of the value that is being decoded
	depth      int    // containers around it
	fresh      int    // slices, maps and pointers around it; within those, a missing field is zero
}

// laterValues is a laterField in decoded form.
type laterValues struct {
	schema string
	values map[string]string // by keys

	used  bool    // the loading version has the field
	bound *schema // for that field; nil if it does not fit
}

func newExchange(kept []laterField, ids []laterID, setAside bool) *exchange {
	x := &exchange{setAside: setAside, old: map[string]*laterValues{}, new: map[string]*laterValues{}}
	x.ids = map[string]string{}
	for _, id := range ids {
		x.ids[id.List] = id.Field
	}
	for _, f := range kept {
		v := &laterValues{schema: f.Schema, values: map[string]string{}}
		for d := (decoder{data: []byte(f.Values)}); len(d.data) > 0; {
			keys := string(d.sized())
			v.values[keys] = string(d.sized())
		}
		x.old[f.Path] = v
	}
	return x
}

// left returns what is set aside now, by path.
func (x *exchange) left() map[string]*laterValues {
	all := maps.Clone(x.old)
	maps.DeleteFunc(all, func(_ string, v *laterValues) bool { return v.used })
	maps.Copy(all, x.new)
	return all
}

// fields is left in the form in which it is saved.
func (x *exchange) fields() (list []laterField) {
	all := x.left()
	for _, path := range slices.Sorted(maps.Keys(all)) {
		var b []byte
		for _, keys := range slices.Sorted(maps.Keys(all[path].values)) {
			b = appendSized(appendSized(b, keys), all[path].values[keys])
		}
		list = append(list, laterField{path, all[path].schema, string(b)})
	}
	return list
}

func (x *exchange) identities() (list []laterID) {
	for _, path := range slices.Sorted(maps.Keys(x.ids)) {
		list = append(list, laterID{path, x.ids[path]})
	}
	return list
}

// identity returns the field by which the elements of the list at hand are known, or nil. The first choice counts.
func (x *exchange) identity(elem *schema) *schema {
	list := string(x.path) + "[" + strconv.Itoa(x.depth)
	elem, id := elem.identity()
	name, chosen := x.ids[list]
	if !chosen && id != nil {
		name = id.name
	}
	x.ids[list] = name
	if i := slices.IndexFunc(elem.fields, func(f *schema) bool { return f.name == name }); i >= 0 {
		return elem.fields[i]
	}
	return nil
}

// structure decodes the fields of a struct into p.
func (x *exchange) structure(d *decoder, s *schema, p unsafe.Pointer) {
	outer := len(x.path)
	for _, f := range s.fields {
		x.path = append(append(x.path[:outer], '.'), f.name...)
		from := d.data
		d.value(f, unsafe.Add(p, f.offset))
		if f.target == nil && x.setAside && !s.packs(f.name) && !f.moving {
			x.keep(f, from[:len(from)-len(d.data)])
		}
	}
	for _, f := range s.missing {
		x.path = append(append(x.path[:outer], '.'), f.savedName()...)
		x.restore(f.node, unsafe.Add(p, f.offset))
	}
	x.path = x.path[:outer]
}

func (x *exchange) keep(f *schema, value []byte) {
	if x.fresh > 0 && allZero(value) {
		return
	}
	v := x.new[string(x.path)]
	if v == nil {
		v = &laterValues{schema: string(f.encoded), values: map[string]string{}}
		x.new[string(x.path)] = v
	}
	v.values[string(x.keys)] = string(value)
}

// allZero reports whether a saved value is the zero value of its type.
func allZero(value []byte) bool {
	return !slices.ContainsFunc(value, func(b byte) bool { return b != 0 })
}

func (x *exchange) restore(n *node, p unsafe.Pointer) {
	v := x.old[string(x.path)]
	if v == nil {
		return
	}
	if !v.used {
		d := decoder{data: []byte(v.schema)}
		v.used, v.bound = true, d.schema(0)
		if d.finish() != nil || v.bound.bind(n, "") != nil {
			v.bound, x.misfits = nil, append(x.misfits, string(x.path))
		}
	}
	value, ok := v.values[string(x.keys)]
	if !ok || v.bound == nil {
		return
	}
	d := decoder{data: []byte(value), exchange: x}
	check := d
	if check.skip(v.bound); check.finish() == nil {
		d.value(v.bound, p)
	}
	if (check.err != nil || d.err != nil) && !slices.Contains(x.misfits, string(x.path)) {
		x.misfits = append(x.misfits, string(x.path))
	}
}

// elements returns a function that enters the element of a container at which d is, and one that leaves the container.
// Both do nothing without an exchange.
func (x *exchange) elements(s *schema) (enter func(d decoder, index int), leave func()) {
	if x == nil || !s.elem.hasStruct() {
		return func(decoder, int) {}, func() {}
	}
	outer, fresh, id, seen := len(x.keys), x.fresh, x.identity(s.elem), map[string]int{}
	x.depth++
	if s.target.kind != reflect.Array {
		x.fresh++
	}
	enter = func(d decoder, index int) {
		key := d.elementKey(s, id, index)
		if seen[key]++; seen[key] > 1 {
			key += "#" + strconv.Itoa(seen[key])
		}
		x.keys = appendSized(x.keys[:outer], key)
	}
	return enter, func() { x.keys, x.fresh, x.depth = x.keys[:outer], fresh, x.depth-1 }
}

func (s *schema) hasStruct() bool {
	return s.kind == reflect.Struct || s.elem != nil && s.elem.hasStruct()
}

// elementKey reads as much of the next element of a container as it needs to identify it.
func (d *decoder) elementKey(s, id *schema, index int) string {
	if s.becomesUnkeyed() {
		d.skip(s.key) // which is the index
	} else if s.kind == reflect.Map {
		return string(d.appendJSON(nil, s.key))
	}
	elem, _ := s.elem.identity()
	var path []*schema
	if s.collection || s.target.collection != nil { // then it is the key that the element has there
		path = s.listKey
	} else if id != nil {
		path = []*schema{id}
	}
	switch {
	case path == nil && s.kind == reflect.Array && (s.target.collection != nil || s.target.kind == reflect.Array):
		return strconv.Itoa(index)
	case path == nil:
		return strconv.Itoa(index) + ":" + strconv.FormatUint(d.digest(s.elem), 36)
	case elem != s.elem && d.length(s.elem) < 0:
		return ""
	}
	for _, next := range path {
		for _, f := range elem.fields[:slices.Index(elem.fields, next)] {
			d.skip(f)
		}
		elem = next
	}
	return string(d.appendJSON(nil, elem))
}

// becomesUnkeyed reports whether a saved collection is loaded into a slice without ids.
func (s *schema) becomesUnkeyed() bool {
	return s.collection && s.listKey == nil && s.target.typ.Kind() == reflect.Slice
}

// identity returns the struct that s is or points to, and the field that identifies it in both versions: the one that
// is tagged id or player, or else one named ID. id is nil if there is none.
func (s *schema) identity() (elem, id *schema) {
	if s.kind == reflect.Pointer {
		s = s.elem
	}
	for _, f := range s.fields {
		if f.role != 0 && (id == nil || f.role > id.role) {
			id = f
		}
	}
	return s, id
}

// The results of identityRole.
const (
	roleNamed = 1 + iota
	rolePlayer
	roleID
)

// identityRole ranks a field as the identity of its struct; 0 means that it is none.
func (f *field) identityRole() int {
	t, _ := parseTag(f.tag, "") // a wrong tag is reported where it has an effect
	switch {
	case !f.isScalar():
		return 0
	case t.has(wordID):
		return roleID
	case t.has(wordPlayer):
		return rolePlayer
	case strings.EqualFold(f.name, "id"):
		return roleNamed
	}
	return 0
}

// digest reads a value, and returns a hash of the parts that are loaded. The order of fields does not matter.
func (d *decoder) digest(s *schema) (sum uint64) {
	const prime = 1099511628211
	switch {
	case s.target == nil:
		d.skip(s)
	case s.kind == reflect.Struct:
		d.length(s)
		for _, f := range s.fields {
			part := d.digest(f)
			if s.kinds == nil || f.name != dynamic.KindField && f.name != dynamic.UnknownField {
				sum += part * (checksum([]byte(f.name)) | 1)
			}
		}
	case s.elem == nil:
		return checksum(d.appendJSON(nil, s))
	default:
		for n := d.length(s); n > 0 && d.err == nil; n-- {
			if s.key != nil {
				sum = sum*prime + d.digest(s.key)
			}
			sum = sum*prime + d.digest(s.elem)
		}
	}
	return sum
}

func checksum(b []byte) uint64 { return crc64.Checksum(b, crc64.MakeTable(crc64.ECMA)) }
