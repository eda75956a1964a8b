//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
)

// MergeSave returns the JSON encoding of save, with those members of a stored save that T lacks. [SetSaved] and
// cluster.UpdateSave do that by themselves for a save that a later version of the game has written.
//
// Nested members are kept too. Entries of maps are matched by their keys, and elements of arrays by their indexes. An
// element of a slice is matched if it is unchanged, or by its id: the field that is tagged show:"id", or else one named
// ID. One without an id is otherwise matched with the closest one that has the same strings, and at least one equal
// member that is not zero. What save no longer has stays gone.
//
// MergeSave returns an error if stored does not decode into T, or if save cannot be encoded. A prediction module does
// not have it.
func MergeSave[T any](stored []byte, save T) ([]byte, error) {
	if err := Unmarshal(stored, new(T)); err != nil {
		return nil, err
	}
	return fullMerging.encodeSave(adapt(reflect.TypeFor[T](), stored), &save)
}

// merging says how the elements of slices are matched.
type merging struct{ similar bool } // see behavior.SimilarElements

var fullMerging = merging{similar: true}

// encodeSave encodes the pointer save. later is nil, or the adapted save of a later version, whose unknown members are
// kept. Those of an earlier one have been removed on purpose.
func (g merging) encodeSave(later []byte, save any) ([]byte, error) {
	if len(later) == 0 {
		return encodeStored(save)
	}
	t := reflect.TypeOf(save)
	present := newOf(t.Elem())
	if err := json.Unmarshal(later, present); err != nil {
		return nil, err
	}
	known, err := json.Marshal(present)
	if err != nil {
		return nil, err
	}
	next, err := json.Marshal(save)
	if err != nil {
		return nil, err
	}
	return noteNames(t, g.keepUnknown(t, bytes.TrimSpace(later), known, next)), nil
}

// keepUnknown returns next with what stored has and known lacks. known is stored after a way through the type t, or nil
// if t has left it out. t is nil where it does not tell the shape of the JSON.
func (g merging) keepUnknown(t reflect.Type, stored, known, next []byte) []byte {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && encodesItself(t) {
		t = nil
	}
	switch {
	case bytes.Equal(stored, known) || stored[0] != next[0]:
		return next
	case next[0] == '{':
		return g.keepMembers(t, parseObject(stored), parseObject(known), parseObject(next))
	case next[0] == '[':
		return g.keepElements(t, parseArray(stored), parseArray(known), parseArray(next))
	}
	return next
}

func (g merging) keepMembers(t reflect.Type, stored, known, next jsonObject) []byte {
	fold := t == nil || t.Kind() == reflect.Struct // as package json matches the names of fields
	var parts [][]byte
	for _, m := range next.list {
		if old := stored.get(m.name, fold); old != nil {
			m.value = g.keepUnknown(memberType(t, m.name), old, known.get(m.name, fold), m.value)
		}
		parts = append(parts, m.encode())
	}
	for _, m := range known.list {
		if old := stored.get(m.name, fold); old != nil && next.get(m.name, fold) == nil {
			if m.value = g.keepInOmitted(t, m.name, old, m.value); m.value != nil {
				parts = append(parts, m.encode())
			}
		}
	}
	for _, m := range stored.list {
		if fold && known.get(m.name, fold) == nil && next.get(m.name, fold) == nil {
			parts = append(parts, m.encode())
		}
	}
	return slices.Concat([]byte("{"), bytes.Join(parts, []byte(",")), []byte("}"))
}

// keepInOmitted is keepUnknown for a member of t that is no longer encoded. A struct or an array has then not gone, but
// is zero. It returns nil if there is nothing to keep.
func (g merging) keepInOmitted(t reflect.Type, name string, stored, known []byte) []byte {
	for _, f := range visibleFields(t) {
		kind := f.Type.Kind()
		if memberName(f) != name || kind != reflect.Struct && kind != reflect.Array || encodesItself(f.Type) {
			continue
		}
		field, err := reflect.New(t).Elem().FieldByIndexErr(f.Index)
		if err != nil { // it is behind an embedded pointer, which may have gone
			return nil
		}
		zero, err := json.Marshal(reflect.New(field.Type()).Interface())
		if err != nil {
			return nil
		}
		if kept := g.keepUnknown(f.Type, stored, known, zero); !bytes.Equal(kept, zero) {
			return kept
		}
	}
	return nil
}

func (g merging) keepElements(t reflect.Type, stored, known, next [][]byte) []byte {
	var elem reflect.Type
	if t != nil && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array) {
		elem = t.Elem()
	}
	if t != nil && t.Kind() == reflect.Array {
		known = append(known, make([][]byte, len(stored))...) // the type may have left out a zero array
		for i := range min(len(stored), len(next)) {
			next[i] = g.keepUnknown(elem, stored[i], known[i], next[i])
		}
		next = append(next, stored[min(len(stored), len(next)):]...)
	} else {
		known, id := known[:min(len(stored), len(known))], idMember(elem)
		pairs := pairElements(known, next, id)
		if g.similar {
			pairSimilar(pairs, known, next, id)
		}
		for i, k := range pairs {
			next[i] = g.keepUnknown(elem, stored[k], known[k], next[i])
		}
	}
	return encodeArray(next)
}

// pairElements returns the index in known of the elements of next that have one. Those that are unchanged choose first,
// since several may have one id.
func pairElements(known, next [][]byte, id string) map[int]int {
	pairs, taken := map[int]int{}, map[int]bool{}
	whole := func(b []byte) string { return string(b) }
	byID := func(b []byte) string { return string(parseObject(b).get(id, true)) }
	for _, key := range []func([]byte) string{whole, byID} {
		free := map[string][]int{}
		for k, b := range known {
			if !taken[k] {
				name := key(b)
				free[name] = append(free[name], k)
			}
		}
		for i, b := range next {
			if _, paired := pairs[i]; paired {
				continue
			}
			if name := key(b); name != "" && len(free[name]) > 0 {
				k := free[name][0]
				pairs[i], taken[k], free[name] = k, true, free[name][1:]
			}
		}
	}
	return pairs
}

// memberType returns the type of a member of a struct or a map, or nil.
func memberType(t reflect.Type, name string) reflect.Type {
	if t != nil && t.Kind() == reflect.Map {
		return t.Elem()
	}
	for _, f := range visibleFields(t) {
		if memberName(f) == name {
			return f.Type
		}
	}
	return nil
}

// idMember returns the name of the member that identifies an element.
func idMember(t reflect.Type) string {
	name := "id"
	for _, f := range visibleFields(t) {
		if tag, _ := parseTag(f.Tag, ""); tag.has(wordID) {
			return memberName(f)
		} else if f.Name == "ID" || f.Tag.Get("save") == "ID" {
			name = memberName(f)
		}
	}
	return name
}

func visibleFields(t reflect.Type) []reflect.StructField {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == nil || t.Kind() != reflect.Struct {
		return nil
	}
	return reflect.VisibleFields(t)
}

func memberName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return cmp.Or(name, f.Name)
}

// jsonObject is a JSON object in its order.
type jsonObject struct {
	list   []jsonMember
	byName map[string][]byte
}

type jsonMember struct {
	name  string
	value []byte
}

func (m jsonMember) encode() []byte {
	name, _ := json.Marshal(m.name) // a string always encodes
	return slices.Concat(name, []byte(":"), m.value)
}

// get returns nil if there is no such member.
func (o jsonObject) get(name string, fold bool) []byte {
	if value := o.byName[name]; value != nil || !fold {
		return value
	}
	if i := slices.IndexFunc(o.list, func(m jsonMember) bool { return strings.EqualFold(m.name, name) }); i >= 0 {
		return o.list[i].value
	}
	return nil
}

// parseObject is empty for anything but an object.
func parseObject(data []byte) jsonObject {
	o, d := jsonObject{byName: map[string][]byte{}}, json.NewDecoder(bytes.NewReader(data))
	if open, _ := d.Token(); open != json.Delim('{') {
		return o
	}
	for d.More() {
		key, _ := d.Token() // Decode fails too
		var value json.RawMessage
		if d.Decode(&value) != nil {
			break
		}
		name, _ := key.(string)
		o.list, o.byName[name] = append(o.list, jsonMember{name, value}), value
	}
	return o
}

// parseArray is empty for anything but an array.
func parseArray(data []byte) (list [][]byte) {
	var raw []json.RawMessage
	_ = json.Unmarshal(data, &raw)
	for _, b := range raw {
		list = append(list, b)
	}
	return list
}
