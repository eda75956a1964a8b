//go:build !wasip1

package structs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

var errNotJSON = errors.New("not valid JSON")

// decodeJSON decodes strictly. Its errors go to players and become part of the match's state, so they are worded here
// and not by the Go release.
func decodeJSON(data []byte, v any) error { return decodeArgument(data, v, false) }

// decodeArgument is decodeJSON with dynamic.Handler.HoldsJSON.
func decodeArgument(data []byte, v any, holdsJSON bool) error {
	if t := reflect.TypeOf(v); has(t, union) {
		r := read(t, data)
		data = r.adapted
		if r.foreign != "" {
			return fmt.Errorf("there is no kind %.64q", r.foreign)
		}
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	err := d.Decode(v)
	if err == nil {
		if _, end := d.Token(); end != io.EOF {
			return errNotJSON
		}
		return nil
	}
	switch err := err.(type) {
	case *json.SyntaxError:
		return errNotJSON
	case *json.UnmarshalTypeError:
		name, tag := lastField(reflect.TypeOf(v), err.Field)
		field := cmp.Or(dynamic.LowerCamel(name), "the value")
		if (holdsJSON || tag.Get(dynamic.JSONTag) != "") && err.Type.Kind() == reflect.String {
			return errors.New(field + " has the type json, so send its text, as from JSON.stringify(value)")
		}
		return errors.New(field + " must be of type " + err.Type.Kind().String())
	}
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errNotJSON
	}
	return errors.New(strings.TrimPrefix(err.Error(), "json: ")) // an unknown field, or a type's own decoder
}

// lastField returns the name and the tag of the last struct field on the path of a [json.UnmarshalTypeError], or "".
// The path also has indexes and map keys, and spells names as the input does.
func lastField(t reflect.Type, path string) (name string, tag reflect.StructTag) {
	for step := range strings.SplitSeq(path, ".") {
		for storedKind(t) == reflect.Pointer {
			t = t.Elem()
		}
		switch storedKind(t) {
		case reflect.Invalid: // it decodes itself, so its fields are unknown
			name = step
		case reflect.Slice, reflect.Array, reflect.Map:
			t = t.Elem()
		case reflect.Struct:
			fields := storedFields(t)
			i := slices.IndexFunc(fields, func(f storedField) bool { return f.plain == step })
			if i < 0 {
				i = slices.IndexFunc(fields, func(f storedField) bool { return strings.EqualFold(f.plain, step) })
			}
			if i >= 0 {
				tag = t.FieldByIndex(fields[i].index).Tag
				name, t = fields[i].plain, fields[i].typ
			}
		}
	}
	return name, tag
}
