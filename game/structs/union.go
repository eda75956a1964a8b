//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// This file loads the unions of games in other languages; see dynamic.KindField. Whatever is loaded has either a kind
// that this version knows, or its variant packed: the kind, a space, and the struct as it was stored, if there was one.
// That is JSON, or a saved state in base64.

// unpackVariant returns the kind and the pointer of a packed variant, if a union has them. The pointer may be invalid.
func unpackVariant(union reflect.Type, packed string) (kind string, variant reflect.Value, ok bool) {
	kind, data, _ := strings.Cut(packed, " ")
	f, hasFields := union.FieldByName(dynamic.VariantField(kind))
	if !slices.Contains(dynamic.KindsOf(union), kind) {
		return "", variant, false
	}
	if !hasFields {
		return kind, variant, true
	}
	variant = reflect.New(f.Type.Elem())
	if isJSON([]byte(data)) {
		return kind, variant, unmarshal([]byte(data), variant.Interface()) == nil
	}
	saved, err := base64.StdEncoding.DecodeString(data)
	return kind, variant, data == "" || err == nil && Load(saved, variant.Interface()) == nil
}

// settleUnion completes the union that has just been read into p. d is where that began.
func (d decoder) settleUnion(s *schema, p unsafe.Pointer) {
	n := s.target
	kindAt := slices.IndexFunc(n.fields, func(f field) bool { return f.name == dynamic.KindField })
	variants := n.fields[kindAt+1 : len(n.fields)-1]
	kind := (*string)(unsafe.Add(p, n.fields[kindAt].offset))
	packed := (*string)(unsafe.Add(p, n.fields[len(n.fields)-1].offset))
	var unpacked reflect.Value
	if *kind == dynamic.UnknownKind {
		if known, variant, ok := unpackVariant(n.typ, *packed); ok {
			*kind, *packed = known, ""
			unpacked = variant
		}
	} else if *kind != "" && !slices.Contains(s.kinds, *kind) {
		*kind, *packed = dynamic.UnknownKind, *kind+" "+d.savedVariant(s, dynamic.VariantField(*kind))
	}
	present := dynamic.VariantField(*kind)
	for _, f := range variants {
		at := (*unsafe.Pointer)(unsafe.Add(p, f.offset))
		if f.name != present {
			*at = nil // Start may have set it
		} else if unpacked.IsValid() {
			*at = unpacked.UnsafePointer()
		} else if *at == nil { // it has had no fields so far
			*at = f.elem.alloc()
		}
	}
}

// savedVariant reads a union up to a variant, and returns that as a state of its own in base64, or "".
func (d *decoder) savedVariant(s *schema, name string) string {
	for _, f := range s.fields {
		from := d.data
		d.skip(f)
		if value := from[:len(from)-len(d.data)]; f.name == name && f.kind == reflect.Pointer && len(value) > 1 {
			return base64.StdEncoding.EncodeToString(slices.Concat([]byte(magic), f.encoded[1:], value[1:]))
		}
	}
	return ""
}

// packs reports whether a field that only one of two versions has is a variant, whose data a union keeps by itself.
func (s *schema) packs(field string) bool { return s.kinds != nil && dynamic.IsVariantField(field) }

// union returns the members of a union as its Go type has them. Web clients and tests write a variant's fields beside
// its kind.
func (r *reading) union(t reflect.Type, o jsonObject, path string) jsonObject {
	var kind, packed string
	_ = json.Unmarshal(o.get(dynamic.KindMember, true), &kind) // or it is missing, or will not decode
	_ = json.Unmarshal(o.byName[dynamic.UnknownMember], &packed)
	kinds := dynamic.KindsOf(t)
	switch kind = cmp.Or(kind, kinds[0]); {
	case kind == dynamic.UnknownKind:
		known, variant, ok := unpackVariant(t, packed)
		if !ok {
			return o
		}
		var data []byte
		if variant.IsValid() {
			var err error
			if data, err = json.Marshal(variant.Interface()); err != nil { // a state may have an infinity
				return o
			}
		}
		return o.with(dynamic.KindMember, appendString(nil, known)).with(dynamic.UnknownMember, nil).
			with(variantMember(known), data)
	case !slices.Contains(kinds, kind):
		member := variantMember(kind)
		r.foreign = kind
		r.unknown = append(r.unknown, jsonMember{path + member, appendString(nil, kind)}) // an event waits for it
		return o.with(dynamic.KindMember, appendString(nil, dynamic.UnknownKind)).with(member, nil).
			with(dynamic.UnknownMember, appendString(nil, kind+" "+string(o.byName[member])))
	}
	f, hasFields := t.FieldByName(dynamic.VariantField(kind))
	switch nested := o.byName[variantMember(kind)] != nil; {
	case hasFields && nested && dynamic.HasClasses(t):
		return moveMembers(t, f.Type.Elem(), o, variantMember(kind))
	case !hasFields || nested:
		return o
	}
	var own []jsonMember
	for _, field := range storedFields(f.Type.Elem()) {
		if value := o.byName[field.plain]; value != nil {
			own, o = append(own, jsonMember{field.plain, value}), o.with(field.plain, nil)
		}
	}
	return o.with(variantMember(kind), encodeObject(own))
}

// noteKind takes the kind that a union will be decoded with.
func (r *reading) noteKind(value []byte) {
	var kind string
	if json.Unmarshal(value, &kind) == nil && kind == dynamic.UnknownKind {
		r.foreign = cmp.Or(r.foreign, kind)
	}
}

func variantMember(kind string) string { return "a" + dynamic.VariantField(kind)[1:] }

// isVariant reports whether a type is a union, and clients know one of its variants by a name.
func isVariant(t reflect.Type, member string) bool {
	return dynamic.IsUnion(t) && member[0] == 'a' && dynamic.IsVariantField("A"+member[1:])
}

// with returns a copy of the object in which a member has a value, or is gone if that is nil.
func (o jsonObject) with(name string, value []byte) jsonObject {
	o.byName = maps.Clone(o.byName)
	o.list = slices.DeleteFunc(slices.Clone(o.list), func(m jsonMember) bool { return m.name == name })
	delete(o.byName, name)
	if value != nil {
		o.list, o.byName[name] = append(o.list, jsonMember{name, value}), value
	}
	return o
}
