//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// storedField is a field of a struct as JSON has it.
type storedField struct {
	typ     reflect.Type
	index   []int  // through embedded structs
	plain   string // its name for package json
	name    string // its saved name, which all versions share
	former  string // of its save tag
	named   bool   // by a json tag
	omitted bool   // if it is empty
}

var storedFieldCache, traitCache sync.Map // by reflect.Type

// storedFields returns the fields that package json encodes of a struct.
func storedFields(t reflect.Type) []storedField {
	if list, ok := storedFieldCache.Load(t); ok {
		return list.([]storedField)
	}
	all := flatten(t, nil, nil)
	hidden := func(f storedField) bool { return slices.ContainsFunc(all, f.hiddenBy) }
	list := slices.DeleteFunc(slices.Clone(all), hidden)
	for i, f := range list {
		if slices.ContainsFunc(all, func(g storedField) bool { return g.name == f.name && g.plain != f.plain }) {
			list[i].name = f.plain // the tag names another field, which v0.5.0 allows
		}
	}
	storedFieldCache.Store(t, list)
	return list
}

// hiddenBy is the rule of package json for fields of the same name.
func (f storedField) hiddenBy(g storedField) bool {
	if f.plain != g.plain || slices.Equal(f.index, g.index) {
		return false
	}
	return len(g.index) < len(f.index) || len(g.index) == len(f.index) && (g.named || !f.named)
}

func flatten(t reflect.Type, index []int, outer []reflect.Type) (list []storedField) {
	if slices.Contains(outer, t) {
		return nil
	}
	for f := range t.Fields() {
		tag, at := f.Tag.Get("json"), slices.Concat(index, f.Index)
		name, options, _ := strings.Cut(tag, ",")
		embedded := f.Anonymous && pointee(f.Type).Kind() == reflect.Struct
		if tag == "-" || !f.IsExported() && !embedded {
			continue
		}
		if embedded && name == "" {
			list = append(list, flatten(pointee(f.Type), at, append(outer, t))...)
			continue
		}
		x := storedField{typ: f.Type, index: at, plain: cmp.Or(name, f.Name), former: f.Tag.Get("save")}
		x.name, x.named, x.omitted = x.plain, name != "", strings.Contains(options, "omit")
		follows := name == "" || name != f.Name && sameWords(name, f.Name) // so it has been renamed with the field
		switch {
		case x.former == "-":
			x.former = ""
		case x.former != "" && follows && !strings.EqualFold(x.former, x.plain):
			x.name = x.former
		}
		list = append(list, x)
	}
	return list
}

// sameWords reports whether two names differ only as GemCount, gemCount and gem_count do.
func sameWords(a, b string) bool {
	return strings.EqualFold(strings.ReplaceAll(a, "_", ""), strings.ReplaceAll(b, "_", ""))
}

func pointee(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// storedKind returns the kind of a type without pointers, or Invalid if the type has its own JSON.
func storedKind(t reflect.Type) reflect.Kind {
	p := reflect.PointerTo(t)
	if encodesItself(p) || p.Implements(reflect.TypeFor[json.Unmarshaler]()) ||
		p.Implements(reflect.TypeFor[interface{ UnmarshalText([]byte) error }]()) {
		return reflect.Invalid
	}
	return t.Kind()
}

// A trait is something within a type for which package json alone is not enough.
type trait uint8

const (
	tagged     trait = 1 << iota // a field whose saved name is not its name in JSON
	renamed                      // a field whose member may have another name
	numberList                   // it may have been a []byte
	array
	union
	showTags // a struct of which players get only some fields
)

func has(t reflect.Type, x trait) bool {
	found, ok := traitCache.Load(t)
	if !ok {
		found = findTraits(t, map[reflect.Type]bool{})
		traitCache.Store(t, found)
	}
	return found.(trait)&x != 0
}

func findTraits(t reflect.Type, seen map[reflect.Type]bool) (found trait) {
	t = pointee(t)
	if seen[t] {
		return 0
	}
	seen[t] = true
	switch kind := storedKind(t); kind {
	case reflect.Slice, reflect.Array, reflect.Map:
		found = findTraits(t.Elem(), seen)
		if elem := (node{kind: t.Elem().Kind()}); kind != reflect.Map && (elem.isInteger() || elem.isFloat()) {
			found |= numberList
		}
		if kind == reflect.Array {
			found |= array
		}
	case reflect.Struct:
		if dynamic.IsUnion(t) {
			found = union
		}
		if hasShowTags(t) {
			found |= showTags
		}
		for _, f := range storedFields(t) {
			if found |= findTraits(f.typ, seen); f.name != f.plain {
				found |= tagged
			}
			if f.former != "" || strings.Contains(f.plain, "_") {
				found |= renamed
			}
		}
	}
	return found
}

// matchMembers returns the field of each member of an object, or nil. saved has the members' saved names.
//
// v0.5.0 and operators write no note. So a field's plain name counts, unless it is another field's saved name and
// nothing shows that the object is one of theirs.
func matchMembers(fields []storedField, members []jsonMember, saved []string) []*storedField {
	found, taken := make([]*storedField, len(members)), make([]bool, len(fields))
	take := func(matches func(f storedField, k int) bool) {
		for i, f := range fields {
			for k := len(members) - 1; k >= 0 && !taken[i]; k-- {
				if found[k] == nil && matches(f, k) {
					found[k], taken[i] = &fields[i], true
				}
			}
		}
	}
	isPlain := func(f storedField, k int) bool {
		return strings.EqualFold(f.plain, members[k].name) && unmarshal(members[k].value, newOf(f.typ)) == nil
	}
	lacksNote := func(f storedField, k int) bool {
		return f.name != f.plain && saved[k] == members[k].name && isPlain(f, k)
	}
	take(func(f storedField, k int) bool {
		return lacksNote(f, k) && !slices.ContainsFunc(fields, func(g storedField) bool {
			return strings.EqualFold(g.name, saved[k])
		})
	})
	if slices.Contains(taken, true) {
		take(lacksNote)
	}
	take(func(f storedField, k int) bool { return saved[k] == f.name })
	take(func(f storedField, k int) bool { return strings.EqualFold(saved[k], f.name) })
	take(func(f storedField, k int) bool {
		return f.former != "" && sameWords(saved[k], f.former) ||
			strings.Contains(f.plain, "_") && sameWords(saved[k], f.name)
	})
	take(isPlain) // for a type that shares the value, and lacks the tag
	return found
}

func newOf(t reflect.Type) any { return reflect.New(t).Interface() }
