//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"
)

// storedField is a field of a struct as JSON has it.
type storedField struct {
	typ     reflect.Type
	index   []int  // through embedded structs
	plain   string // its name for package json
	name    string // under which it is written
	former  string // of its save tag
	named   bool   // by a json tag
	omitted bool   // if it is empty
	unsaved bool   // it is tagged save:"-"
}

var storedFieldCache, saveTagCache sync.Map // by reflect.Type

// storedFields returns the fields that package json encodes of a struct.
func storedFields(t reflect.Type) []storedField {
	if list, ok := storedFieldCache.Load(t); ok {
		return list.([]storedField)
	}
	all := flatten(t, nil, nil)
	hidden := func(f storedField) bool { return slices.ContainsFunc(all, f.hiddenBy) }
	list := slices.DeleteFunc(slices.Clone(all), hidden)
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
			x.former, x.unsaved = "", true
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

// needsRenaming reports whether a type has a field for which package json alone may use the wrong member.
func needsRenaming(t reflect.Type) bool {
	found, ok := saveTagCache.Load(t)
	if !ok {
		found = findRenaming(t, map[reflect.Type]bool{})
		saveTagCache.Store(t, found)
	}
	return found.(bool)
}

func findRenaming(t reflect.Type, seen map[reflect.Type]bool) bool {
	t = pointee(t)
	if seen[t] {
		return false
	}
	seen[t] = true
	switch storedKind(t) {
	case reflect.Slice, reflect.Array, reflect.Map:
		return findRenaming(t.Elem(), seen)
	case reflect.Struct:
		return slices.ContainsFunc(storedFields(t), func(f storedField) bool {
			return f.former != "" || f.unsaved || strings.Contains(f.plain, "_") || findRenaming(f.typ, seen)
		})
	}
	return false
}

// matchMembers returns the member of an object for each field, which is zero if there is none, and the other members.
//
// Up to v0.5.0, a field with a save tag was written under its plain name. So that name counts, unless it is what
// another field is written under and nothing shows that the object is that old.
func matchMembers(fields []storedField, o jsonObject) (found, rest []jsonMember) {
	found, rest = make([]jsonMember, len(fields)), slices.Clone(o.list)
	take := func(matches func(f storedField, m jsonMember) bool) {
		for i, f := range fields {
			for k := len(rest) - 1; k >= 0 && found[i].value == nil; k-- {
				if matches(f, rest[k]) {
					found[i] = rest[k]
					rest = slices.Delete(rest, k, k+1)
				}
			}
		}
	}
	isPlain := func(f storedField, m jsonMember) bool {
		return f.name != f.plain && strings.EqualFold(f.plain, m.name) && unmarshal(m.value, newOf(f.typ)) == nil
	}
	take(func(f storedField, m jsonMember) bool {
		return isPlain(f, m) && !slices.ContainsFunc(fields, func(g storedField) bool {
			return strings.EqualFold(g.name, m.name)
		})
	})
	if len(rest) < len(o.list) {
		take(isPlain)
	}
	take(func(f storedField, m jsonMember) bool { return m.name == f.name })
	take(func(f storedField, m jsonMember) bool { return strings.EqualFold(m.name, f.name) })
	take(func(f storedField, m jsonMember) bool {
		return f.former != "" && sameWords(m.name, f.former) ||
			strings.Contains(f.plain, "_") && sameWords(m.name, f.name)
	})
	return found, rest
}

func newOf(t reflect.Type) any { return reflect.New(t).Interface() }

// checkStoredNames reports two fields of a struct that would be written under one name.
func checkStoredNames(t reflect.Type, path string) error {
	fields := storedFields(t)
	for i, f := range fields {
		if slices.ContainsFunc(fields[:i], func(g storedField) bool { return g.name == f.name }) {
			return mistake(path+": "+t.Name()+"."+f.plain,
				"another field is also saved as "+f.name+"; change the save tag")
		}
	}
	return nil
}
