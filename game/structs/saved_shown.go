//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// ShownSave returns what a player may read of their own stored save, which some games share. Those are the members that
// a message of the type of [PlayerSave] would have, under their present names in a save. A member is left out if one of
// the games hides it, or if none has it. The save stays whole if those types have no show tags, if no game has a
// PlayerSave, or if it is not JSON. The player API calls ShownSave.
//
// Any goroutine may call it. A prediction module does not have it.
func ShownSave(games []game.Def, stored []byte) []byte {
	var types []reflect.Type
	for _, def := range games {
		if def.Unstarted == nil { // a game on rows
			continue
		}
		m, _ := def.Unstarted(game.Setup{})
		if x, ok := Inspect(m); ok && x.SaveType() != nil {
			types = append(types, x.SaveType())
		}
	}
	if !slices.ContainsFunc(types, func(t reflect.Type) bool { return has(t, showTags) }) || !json.Valid(stored) {
		return stored
	}
	var value json.RawMessage
	_ = json.Unmarshal(stored, &value) // it is valid, and loses its note
	return read(types[0], stored).shown(types, value, "")
}

// shown filters a value, which has a type in each game that knows it. It returns null for one that fits none.
func (r *reading) shown(types []reflect.Type, data []byte, path string) []byte {
	var fitting, elements []reflect.Type
	for _, t := range types {
		t = pointee(t)
		switch kind := storedKind(t); {
		case kind == reflect.Invalid || kind == reflect.Interface: // it takes anything
			fitting, elements = append(fitting, t), append(elements, t)
		case kind == reflect.Struct || kind == reflect.Map:
			fitting = append(fitting, t)
		case kind == reflect.Slice || kind == reflect.Array:
			elements = append(elements, t.Elem())
		}
	}
	switch {
	case data[0] == '{' && len(fitting) > 0:
		return r.shownMembers(fitting, parseObject(data), path)
	case data[0] == '[' && len(elements) > 0:
		list := parseArray(data)
		for i := range list {
			list[i] = r.shown(elements, list[i], path)
		}
		return encodeArray(list)
	case data[0] == '{' || data[0] == '[':
		return []byte("null")
	}
	return data
}

func (r *reading) shownMembers(types []reflect.Type, o jsonObject, path string) []byte {
	if i := slices.IndexFunc(types, dynamic.IsUnion); i >= 0 {
		o = r.union(types[i], o, path)
	}
	type member struct {
		types  []reflect.Type
		field  string // its present name, unless it is a map's key
		hidden bool
	}
	members, saved := make([]member, len(o.list)), make([]string, len(o.list))
	for i, m := range o.list {
		saved[i] = cmp.Or(r.saved[path+m.name], m.name)
	}
	for _, t := range types {
		if storedKind(t) == reflect.Struct {
			for i, f := range matchMembers(storedFields(t), o.list, saved) {
				if f != nil {
					m := &members[i]
					m.types, m.field = append(m.types, f.typ), cmp.Or(m.field, f.plain)
					m.hidden = m.hidden || !isSent(t, f.index)
				}
			}
			continue
		}
		if storedKind(t) == reflect.Map {
			t = t.Elem()
		}
		for i := range members {
			members[i].types = append(members[i].types, t)
		}
	}
	var list []jsonMember
	for i, m := range members {
		stored, inner := o.list[i], path
		if m.field != "" {
			inner += stored.name + "."
		}
		if len(m.types) > 0 && !m.hidden {
			list = append(list, jsonMember{cmp.Or(m.field, stored.name), r.shown(m.types, stored.value, inner)})
		}
	}
	return encodeObject(list)
}

// isSent reports whether a message has a field of a struct, which may be within embedded ones.
func isSent(t reflect.Type, index []int) bool {
	fields, _ := wireFields(t, "") // with a mistake in a tag, it has none
	return slices.ContainsFunc(fields, func(f wireField) bool {
		n := len(f.index)
		return n <= len(index) && slices.Equal(f.index, index[:n]) &&
			(n == len(index) || isSent(pointee(f.typ), index[n:]))
	})
}
