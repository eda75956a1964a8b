//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/journal"
)

// This file gives the values that a game stores as JSON the rules by which a state passes from version to version.
// They are written as package json has them. A note (journal.AddNote) has the saved names of renamed fields, by which
// another version finds them: a member's path and its saved name in turn, separated by commas.

// Marshal returns the JSON in which the value of a grant, timer, transfer or call is stored. It is that of
// [json.Marshal], with white space that records tags such as save:"Old". A prediction module does not have it.
func Marshal(v any) ([]byte, error) { return encodeStored(v) }

// Unmarshal decodes a save, or the result of [Marshal] in any version of the game, into a pointer. It ignores members
// that the type lacks. The error names the field that does not fit. A prediction module does not have it.
func Unmarshal(data []byte, v any) error { return explain(unmarshal(data, v)) }

// Dropped returns the paths of the members that hold data, and that [Unmarshal] would ignore for a T. A prediction
// module does not have it.
func Dropped[T any](data []byte) []string { return droppedMembers(reflect.TypeFor[T](), data) }

// DynamicDropped is [Dropped] for a game in another language. Games have no use for it.
func DynamicDropped(t reflect.Type, data []byte) []string { return droppedMembers(t, data) }

// These are worded here and not by the Go release, because they can become part of the state.
var (
	errStored = errors.New("the value does not fit its type")
	errLater  = errors.New("the value has data that only a later version of the game can read")
)

func encodeStored(v any) ([]byte, error) {
	data, err := json.Marshal(v)
	if err != nil || v == nil {
		return data, err
	}
	return noteNames(reflect.TypeOf(v), data), nil
}

// encode is encodeStored in a tick. It leaves the note out rather than exceed a limit, in bytes.
func (t *Tick) encode(v any, limit int) ([]byte, error) {
	data, err := encodeStored(v)
	plain, note := journal.SplitNote(data)
	if note != "" && (len(data) > limit || !t.match.amended(behavior.RenamedFields)) {
		return plain, nil
	}
	return data, err
}

// decodeStored decodes what another version of the game or of a service may have encoded.
func decodeStored(data []byte, v any) error {
	if unmarshal(data, v) != nil {
		return errStored
	}
	return nil
}

// decode is decodeStored in a tick.
func (t *Tick) decode(data []byte, v any) error {
	if json.Unmarshal(t.adapt(reflect.TypeOf(v), data), v) != nil {
		return errStored
	}
	return nil
}

// adapt is the function adapt, except in a tick that v0.5.0 has run without it.
func (t *Tick) adapt(to reflect.Type, data []byte) []byte {
	if own := adapt(to, data); bytes.Equal(own, data) || t.match.amended(behavior.RenamedFields) {
		return own
	}
	return data
}

// readable returns errStored or errLater for a value that has to wait for another version. A member that the type lacks
// has been removed on purpose, unless the value's mark names a later version, or it has none and the match has had one.
func (m *match) readable(data []byte, t reflect.Type) error {
	if err := decodeStored(data, newOf(t)); err != nil {
		return err
	}
	_, writer := journal.SplitSave(string(data))
	later := writer > m.rules.Def.Version || writer == 0 && m.rolledBack()
	if later && len(droppedMembers(t, data)) > 0 {
		return errLater
	}
	if checkArrays(t, data) != nil {
		return errStored
	}
	return nil
}

// markTimers notes an earlier version in the timers that have members which this one has removed. After a rollback to
// this version, they would pass for those of a later one.
func (m *match) markTimers(earlier uint32) {
	for i := range m.deferred.Timers {
		x := &m.deferred.Timers[i]
		_, marked := journal.SplitSave(string(x.data()))
		h := m.handler(onTimer, x.name())
		if h != nil && marked == 0 && len(droppedMembers(h.argument, x.data())) > 0 {
			*x = m.newTimer(x.Due, x.ID, x.name(), []byte(journal.MarkSave(string(x.data()), earlier)), x.detail())
		}
	}
}

// RolledBackFrom tells package loop which later version has run the match, or 0.
func (m *match) RolledBackFrom() uint32 {
	if m.rolledBack() {
		return m.release.Highest
	}
	return 0
}

func unmarshal(data []byte, v any) error { return json.Unmarshal(adapt(reflect.TypeOf(v), data), v) }

// adapt returns stored JSON as package json needs it for a type. Members that the type lacks have their saved names.
func adapt(t reflect.Type, data []byte) []byte {
	if _, note := journal.SplitNote(data); t == nil || note == "" && !has(t, renamed|union) &&
		(!has(t, numberList) || json.Unmarshal(data, newOf(t)) == nil) {
		return data
	}
	return read(t, data).adapted
}

// checkArrays reports an array that has become too short for its data.
func checkArrays(t reflect.Type, data []byte) error {
	if !has(t, array) {
		return nil
	}
	return read(t, data).cut
}

// explain words an error of package json for an operator.
func explain(err error) error {
	e, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	want := "an object"
	switch n := (node{kind: e.Type.Kind()}); {
	case n.isInteger():
		want = "a whole number in the range of " + n.kind.String()
	case n.isFloat():
		want = "a number in the range of " + n.kind.String()
	case n.kind == reflect.Bool:
		want = "true or false"
	case n.kind == reflect.String || storedKind(e.Type) == reflect.Invalid:
		want = "a string"
	case n.kind == reflect.Slice || n.kind == reflect.Array:
		want = "a list"
	}
	return explained{cmp.Or(e.Field, "the value") + " must be " + want, err}
}

type explained struct {
	text  string
	cause error
}

func (e explained) Error() string { return e.text }
func (e explained) Unwrap() error { return e.cause }

// checkStored returns what is wrong with a value that an operator has typed.
func checkStored(t reflect.Type, data []byte) error {
	if err := Unmarshal(data, newOf(t)); err != nil {
		return err
	}
	r := read(t, data)
	if len(r.unknown) > 0 {
		return fmt.Errorf("unknown field %q", r.unknown[0].name)
	}
	return checkLists(t, data)
}

// checkLists refuses an operator's string for a list of numbers. Many words are valid base64.
func checkLists(t reflect.Type, data []byte) error {
	r := read(t, data)
	if len(r.bytesAt) > 0 {
		return fmt.Errorf("%s must be a list", cmp.Or(strings.TrimSuffix(r.bytesAt[0], "."), "the value"))
	}
	return nil
}

// droppedMembers returns the sorted paths of the members that hold data, and that a type has no place for.
func droppedMembers(t reflect.Type, data []byte) (paths []string) {
	r := read(t, data)
	for _, m := range r.unknown {
		if holdsData(m.value) {
			paths = append(paths, m.name)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// holdsData reports whether a value of an unknown type differs from a zero value. The keys of what looks like a set, or
// a map of numbers, are data.
func holdsData(value []byte) bool {
	switch value[0] {
	case '[':
		return len(parseArray(value)) > 0
	case '{':
		return slices.ContainsFunc(parseObject(value).list, func(m jsonMember) bool {
			return holdsData(m.value) || string(m.value) == "{}" || !isIdentifier(m.name)
		})
	}
	return !slices.Contains([]string{"null", "false", "0", `""`}, string(value))
}

// reading converts stored JSON into what package json decodes.
type reading struct {
	saved map[string]string // the note: saved names by path

	adapted []byte
	unknown []jsonMember // named by their paths
	bytesAt []string     // the paths at which formerBytes has read a string
	foreign string       // a kind that its union lacks
	cut     error        // says which array has no room for some data
}

func read(t reflect.Type, data []byte) *reading {
	r := &reading{saved: map[string]string{}, adapted: data}
	_, note := journal.SplitNote(data)
	for names := strings.Split(note, ","); len(names) >= 2; names = names[2:] {
		r.saved[names[0]] = names[1]
	}
	if json.Valid(data) {
		r.adapted = r.value(t, data, "")
	}
	return r
}

func (r *reading) value(t reflect.Type, data []byte, path string) []byte {
	t, data = pointee(t), bytes.TrimSpace(data)
	switch kind := storedKind(t); {
	case len(data) == 0:
	case kind == reflect.Struct && data[0] == '{':
		return r.structure(t, parseObject(data), path)
	case kind == reflect.Map && data[0] == '{':
		list := parseObject(data).list
		for i := range list {
			list[i].value = r.value(t.Elem(), list[i].value, path)
		}
		return encodeObject(list)
	case kind != reflect.Slice && kind != reflect.Array:
	case data[0] == '[':
		return r.list(t, parseArray(data), path)
	case data[0] == '"' && (kind == reflect.Array || t.Elem().Kind() != reflect.Uint8):
		return r.formerBytes(t, data, path)
	}
	return data
}

func (r *reading) structure(t reflect.Type, o jsonObject, path string) []byte {
	isUnion := dynamic.IsUnion(t)
	if isUnion {
		o = r.union(t, o, path)
	}
	fields := storedFields(t)
	saved := make([]string, len(o.list))
	for i, m := range o.list {
		saved[i] = cmp.Or(r.saved[path+m.name], m.name)
	}
	var list []jsonMember
	for i, f := range matchMembers(fields, o.list, saved) {
		m := o.list[i]
		if f != nil {
			if isUnion { // by its spelling or a note, any member may be the kind
				r.noteMember(t, f.plain, m.value)
			}
			list = append(list, jsonMember{f.plain, r.value(f.typ, m.value, path+m.name+".")})
			continue
		}
		r.unknown = append(r.unknown, jsonMember{path + m.name, m.value})
		if !slices.ContainsFunc(fields, func(f storedField) bool { return strings.EqualFold(f.plain, saved[i]) }) {
			list = append(list, jsonMember{saved[i], m.value})
		}
	}
	return encodeObject(list)
}

func (r *reading) list(t reflect.Type, list [][]byte, path string) []byte {
	for i, element := range list {
		if t.Kind() == reflect.Array && i >= t.Len() {
			name := strings.TrimSuffix(path, ".") + "[" + strconv.Itoa(t.Len()) + ":]"
			r.unknown = append(r.unknown, jsonMember{name, element})
			if holdsData(element) {
				r.cut = fmt.Errorf("%s holds data, and does not fit an array of %d", name, t.Len())
			}
		} else {
			list[i] = r.value(t.Elem(), element, path)
		}
	}
	return encodeArray(list)
}

// formerBytes reads another list of numbers from a []byte, which JSON has in base64.
func (r *reading) formerBytes(t reflect.Type, data []byte, path string) []byte {
	var numbers []byte
	elem := node{kind: t.Elem().Kind()}
	if !elem.isInteger() && !elem.isFloat() || json.Unmarshal(data, &numbers) != nil {
		return data
	}
	r.bytesAt = append(r.bytesAt, path)
	list := make([][]byte, len(numbers))
	for i, n := range numbers {
		list[i] = strconv.AppendUint(nil, uint64(n), 10)
	}
	return r.list(t, list, path)
}

// noteNames adds the note to what package json has encoded of a type.
func noteNames(t reflect.Type, data []byte) []byte {
	return journal.AddNote(data, strings.Join(appendNames(nil, t, data, ""), ","))
}

func appendNames(names []string, t reflect.Type, data []byte, path string) []string {
	if !has(t, tagged) {
		return names
	}
	switch t = pointee(t); t.Kind() {
	case reflect.Struct:
		o := parseObject(data)
		for _, f := range storedFields(t) {
			value := o.byName[f.plain]
			if value == nil {
				continue
			}
			if pair := path + f.plain + "," + f.name; f.name != f.plain && !slices.Contains(names, pair) {
				names = append(names, pair)
			}
			names = appendNames(names, f.typ, value, path+f.plain+".")
		}
	case reflect.Map:
		for _, m := range parseObject(data).list {
			names = appendNames(names, t.Elem(), m.value, path)
		}
	default:
		for _, element := range parseArray(data) {
			names = appendNames(names, t.Elem(), element, path)
		}
	}
	return names
}

func encodeObject(list []jsonMember) []byte {
	b := []byte("{")
	for _, m := range list {
		b = append(separate(b), m.encode()...)
	}
	return append(b, '}')
}

func encodeArray(list [][]byte) []byte {
	return slices.Concat([]byte("["), bytes.Join(list, []byte(",")), []byte("]"))
}
