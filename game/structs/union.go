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
// that this version knows, or its variant packed: the kind or its lineage, a space, and the struct as it was stored, if
// there was one. That is JSON, or a saved state in base64.

// unpacked is a packed variant as one version of a union has it.
type unpacked struct {
	kind    string        // the first of its lineage that the union has
	own     string        // its true kind; if that is another, the variant stays packed
	variant reflect.Value // the pointer, which is invalid for a kind without fields
}

func unpackVariant(union reflect.Type, packed string) (u unpacked, ok bool) {
	head, data, _ := strings.Cut(packed, " ")
	lineage, kinds := strings.Split(head, dynamic.LineageSeparator), dynamic.KindsOf(union)
	nearest := slices.IndexFunc(lineage, func(kind string) bool { return slices.Contains(kinds, kind) })
	if nearest < 0 {
		return u, false
	}
	u.kind, u.own = lineage[nearest], lineage[0]
	f, hasFields := union.FieldByName(dynamic.VariantField(u.kind))
	if !hasFields {
		return u, true
	}
	u.variant = reflect.New(f.Type.Elem())
	if isJSON([]byte(data)) {
		return u, unmarshal([]byte(data), u.variant.Interface()) == nil
	}
	saved, err := base64.StdEncoding.DecodeString(data)
	return u, data == "" || err == nil && Load(saved, u.variant.Interface()) == nil
}

// union reads a union into p.
func (d *decoder) union(s *schema, p unsafe.Pointer) {
	start, n := *d, s.target
	d.unionFields(s, p)
	kindAt := slices.IndexFunc(n.fields, func(f field) bool { return f.name == dynamic.KindField })
	kind := (*string)(unsafe.Add(p, n.fields[kindAt].offset))
	packed := (*string)(unsafe.Add(p, n.fields[len(n.fields)-1].offset))
	saved := *kind
	if saved != "" && saved != dynamic.UnknownKind && !slices.Contains(s.kinds, saved) {
		*kind, *packed = dynamic.UnknownKind, cmp.Or(*packed, start.pack(s, saved))
	}
	var variant reflect.Value
	if *kind == dynamic.UnknownKind || *packed != "" && dynamic.HasClasses(n.typ) {
		kept := *packed
		if u, ok := unpackVariant(n.typ, kept); ok && u.kind != saved {
			if saved == dynamic.UnknownKind {
				variant = u.variant
			} else if err := start.recast(s, p, saved, u); err != nil {
				d.fail(err)
			}
			*kind, *packed = u.kind, kept
			if u.kind == u.own {
				*packed = ""
			}
		}
	}
	present := dynamic.VariantField(*kind)
	for _, f := range n.fields[kindAt+1 : len(n.fields)-1] {
		at := (*unsafe.Pointer)(unsafe.Add(p, f.offset))
		if f.name != present {
			*at = nil // Start may have set it
		} else if variant.IsValid() {
			*at = variant.UnsafePointer()
		} else if *at == nil { // it has had no fields so far
			*at = f.elem.alloc()
		}
	}
}

// pack returns the packed form of the union at which d is.
func (d decoder) pack(s *schema, kind string) string {
	for _, f := range s.fields {
		from := d.data
		d.skip(f)
		value := from[:len(from)-len(d.data)]
		if f.name == dynamic.VariantField(kind) && f.kind == reflect.Pointer && len(value) > 1 {
			state := slices.Concat([]byte(magic), f.encoded[1:], value[1:])
			return cmp.Or(f.lineage, kind) + " " + base64.StdEncoding.EncodeToString(state)
		}
	}
	return kind + " "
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
	case kind == dynamic.UnknownKind || packed != "" && dynamic.HasClasses(t):
		return unpackMembers(t, o, kind, packed)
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

// unpackMembers is reading.union for a value with a packed variant. A stand-in has newer values for some of its fields.
func unpackMembers(t reflect.Type, o jsonObject, kind, packed string) jsonObject {
	u, ok := unpackVariant(t, packed)
	switch {
	case !ok && !slices.Contains(dynamic.KindsOf(t), kind):
		return o.with(dynamic.KindMember, appendString(nil, dynamic.UnknownKind))
	case !ok || u.kind == kind:
		return o
	}
	var data []byte
	if u.variant.IsValid() {
		var err error
		if data, err = json.Marshal(u.variant.Interface()); err != nil { // a state may have an infinity
			return o
		}
	}
	if newer := o.byName[variantMember(kind)]; data != nil && isJSON(newer) {
		own := parseObject(data)
		for _, m := range parseObject(newer).list {
			own = own.with(m.name, m.value)
		}
		data = encodeObject(own.list)
	}
	if u.kind == u.own {
		o = o.with(dynamic.UnknownMember, nil)
	}
	return o.with(dynamic.KindMember, appendString(nil, u.kind)).with(variantMember(kind), nil).
		with(variantMember(u.kind), data)
}

// noteMember takes a member with which a union will be decoded.
func (r *reading) noteMember(t reflect.Type, name string, value []byte) {
	var text string
	_ = json.Unmarshal(value, &text) // or it is another member
	isStandIn := name == dynamic.UnknownMember && text != "" && dynamic.HasClasses(t)
	if isStandIn || name == dynamic.KindMember && text == dynamic.UnknownKind {
		r.foreign = cmp.Or(r.foreign, dynamic.UnknownKind)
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
