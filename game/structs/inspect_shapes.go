//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// storedTypes returns the types that the game stores as JSON, by the keys of Shapes.
func (p *program) storedTypes() map[string]reflect.Type {
	types := map[string]reflect.Type{}
	for _, h := range p.rules.Handlers {
		switch h.trigger {
		case onTimer, onGrant, onService, onArrival, onOutcome:
			types[h.title()] = h.argument
		}
	}
	for key := range p.saveTypes.Range {
		t := pointee(key.(reflect.Type))
		types[inspect.SavePrefix+cmp.Or(nameOf(t), t.String())] = t
	}
	return types
}

// Shapes implements inspect.Match.
func (m *match) Shapes() map[string]*inspect.Shape {
	shapes := map[string]*inspect.Shape{}
	for key, t := range m.storedTypes() {
		shapes[key] = storedShape(t, nil)
	}
	return shapes
}

// SaveType returns the type of PlayerSave, or nil.
func (m *match) SaveType() reflect.Type {
	if m.playerSave == nil {
		return nil
	}
	return m.playerSave.argument
}

// SaveLacks returns the fields of another game's SaveType for which this game's has no place.
func (m *match) SaveLacks(other reflect.Type) []string {
	if other == nil || m.playerSave == nil {
		return nil
	}
	return lackedFields(m.playerSave.argument, other)
}

// lackedFields returns the stored fields of another type for which t has no place.
func lackedFields(t, other reflect.Type) (names []string) {
	for _, c := range shapeChanges("", storedShape(other, nil), t) {
		if c.Kind == inspect.FieldRemoved {
			names = append(names, c.Name[strings.LastIndexByte(c.Name, '.')+1:])
		}
	}
	return names
}

func storedShape(t reflect.Type, outer []reflect.Type) *inspect.Shape {
	t = pointee(t)
	kind := shapeKind(t)
	if kind == reflect.Invalid || kind == reflect.Interface || slices.Contains(outer, t) {
		return &inspect.Shape{}
	}
	s, outer := &inspect.Shape{Kind: sizedKind(kind).String()}, append(outer, t)
	switch kind {
	case reflect.Struct:
		for _, f := range storedFields(t) {
			field := storedShape(f.typ, outer)
			field.Name, field.Quoted = f.plain, isQuoted(t.FieldByIndex(f.index))
			if f.name != f.plain {
				field.SavedAs = f.name
			}
			s.Fields = append(s.Fields, field)
		}
	case reflect.Map:
		s.Key = storedShape(t.Key(), outer)
	case reflect.Array:
		s.Length = t.Len()
	}
	if hasElements(kind) {
		s.Elem = storedShape(t.Elem(), outer)
	}
	return s
}

// isQuoted reports whether a field's json tag has the option "string".
func isQuoted(f reflect.StructField) bool {
	return slices.Contains(strings.Split(f.Tag.Get("json"), ",")[1:], "string")
}

// shapeKind is storedKind, but knows the types that JSON has as strings.
func shapeKind(t reflect.Type) reflect.Kind {
	_, fromText := newOf(t).(interface{ UnmarshalText([]byte) error })
	if _, fromJSON := newOf(t).(json.Unmarshaler); fromText && (!fromJSON || t.PkgPath() == "time") {
		return reflect.String
	}
	return storedKind(t)
}

// sizedKind replaces the kinds whose size depends on the machine.
func sizedKind(kind reflect.Kind) reflect.Kind {
	switch kind {
	case reflect.Int:
		return reflect.Int64
	case reflect.Uint, reflect.Uintptr:
		return reflect.Uint64
	}
	return kind
}

// kindNamed is the inverse of Kind.String. It returns Invalid for any other text.
func kindNamed(name string) reflect.Kind {
	for kind := range reflect.UnsafePointer {
		if kind.String() == name {
			return kind
		}
	}
	return reflect.Invalid
}

// shapeChanges compares a type with the shape that it had. holder is a key of Shapes.
func shapeChanges(holder string, old *inspect.Shape, t reflect.Type) []inspect.Change {
	return appendShapeChanges(nil, old, t, inspect.Change{Name: holder, Holder: holder, Symbol: finding.SymbolOf(t, "")})
}

// appendShapeChanges takes the name and the position of the value from at.
func appendShapeChanges(list []inspect.Change, old *inspect.Shape, t reflect.Type, at inspect.Change) []inspect.Change {
	t = pointee(t)
	kind, length := shapeKind(t), 0
	if old == nil || old.Kind == "" || kind == reflect.Invalid || kind == reflect.Interface {
		return list // it decodes itself, or takes anything
	}
	if kind == reflect.Array {
		length = t.Len()
	}
	list = appendRetyped(list, storedType{kindNamed(old.Kind), old.Length}, storedType{sizedKind(kind), length}, at)
	if kind == reflect.Map && t.Key().Kind() != reflect.String { // in JSON, every key is a string
		list = appendShapeChanges(list, old.Key, t.Key(), at)
	}
	if hasElements(kind) {
		return appendShapeChanges(list, old.Elem, t.Elem(), at)
	}
	if kind != reflect.Struct || old.Kind != kind.String() {
		return list
	}
	var members []jsonMember
	var saved []string
	for _, f := range old.Fields {
		members, saved = append(members, jsonMember{f.Name, []byte("null")}), append(saved, cmp.Or(f.SavedAs, f.Name))
	}
	fields := storedFields(t)
	matched := matchMembers(fields, members, saved)
	for i, f := range matched {
		if f == nil {
			list = append(list, fieldChange(inspect.FieldRemoved, at, t, saved[i]))
		}
	}
	for i, f := range fields {
		inner := fieldChange(inspect.Added, at, t, t.FieldByIndex(f.index).Name)
		switch k := slices.Index(matched, &fields[i]); {
		case k < 0:
			list = append(list, inner)
		case old.Fields[k].Quoted != isQuoted(t.FieldByIndex(f.index)):
			inner.Kind, inner.Detail = inspect.Narrowed, `the option "string" of its json tag`
			list = append(list, inner)
		default:
			list = appendShapeChanges(list, old.Fields[k], f.typ, inner)
		}
	}
	return list
}

// fieldChange returns a change of a field of the struct t, which is the value that outer names.
func fieldChange(kind inspect.ChangeKind, outer inspect.Change, t reflect.Type, field string) inspect.Change {
	c := inspect.Change{
		Kind: kind, Name: outer.Name + "." + field, Holder: outer.Holder, Symbol: outer.Symbol, Tag: "save",
	}
	if nameOf(t) != "" {
		c.Symbol = finding.SymbolOf(t, field)
		c.Name = c.Symbol.Type + "." + field
	}
	return c
}

// storedType is a type without its fields and elements.
type storedType struct {
	kind   reflect.Kind
	length int // of an array
}

func (t storedType) String() string {
	if t.kind == reflect.Array {
		return fmt.Sprintf("array of %d", t.length)
	}
	return t.kind.String()
}

func appendRetyped(list []inspect.Change, old, now storedType, at inspect.Change) []inspect.Change {
	if old == now {
		return list
	}
	at.Kind, at.Detail = inspect.Narrowed, fmt.Sprintf("from %v to %v", old, now)
	if now.holds(old) {
		at.Kind = inspect.Widened
	}
	return append(list, at)
}

// holds reports whether all values of another type load into t.
func (t storedType) holds(old storedType) bool {
	from, to := node{kind: old.kind}, node{kind: t.kind}
	switch {
	case old.kind == reflect.Array:
		return t.kind == reflect.Slice || t.kind == reflect.Array && t.length > old.length
	case t.kind == reflect.Float32:
		return from.isInteger() && savedSize(old.kind) <= 2
	case to.isFloat():
		return from.isFloat() || from.isInteger()
	case to.isInteger() && from.isInteger():
		return savedSize(t.kind) > savedSize(old.kind) && (t.kind <= reflect.Int64 || old.kind > reflect.Int64)
	}
	return false
}
