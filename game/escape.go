//go:build !wasip1

package game

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
	"unicode/utf8"
)

// JSON cannot hold a string that is not valid UTF-8. In a state that has one, SaveJSON writes each invalid byte as a
// private-use character, and starts the document with escapedMark. The result is still JSON, and all other states
// are saved exactly as encoding/json writes them.
const (
	escapedMark = '\t'
	escapeBase  = 0x10fe00 // plus the byte
)

func isEscape(r rune) bool { return r&^0xff == escapeBase }

// escapeStrings returns a copy of m with escaped strings, and whether any string was invalid.
func escapeStrings(m any) (escaped any, invalid bool) {
	v := mapStrings(reflect.ValueOf(m), func(s string) string {
		invalid = invalid || !utf8.ValidString(s)
		return escapeBytes(s)
	})
	return v.Interface(), invalid
}

// escapeBytes escapes invalid bytes, and the bytes of characters that would be taken for escapes.
func escapeBytes(s string) string {
	var b strings.Builder
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		if r == utf8.RuneError && size == 1 || isEscape(r) {
			r, size = escapeBase+rune(s[0]), 1
		}
		b.WriteRune(r)
		s = s[size:]
	}
	return b.String()
}

func unescapeBytes(s string) string {
	var b strings.Builder
	for _, r := range s {
		if isEscape(r) {
			b.WriteByte(byte(r))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// mapStrings returns a copy of v with f applied to every string that encoding/json writes. Types with their own
// encoding are copied as they are.
func mapStrings(v reflect.Value, f func(string) string) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	rewriteStrings(c, f)
	return c
}

// rewriteStrings changes v in place, but replaces whatever v points to by a copy.
func rewriteStrings(v reflect.Value, f func(string) string) {
	t := v.Type()
	if p := reflect.PointerTo(t); p.Implements(reflect.TypeFor[json.Marshaler]()) ||
		p.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return
	}
	switch kind := v.Kind(); {
	case kind == reflect.Struct: // the exported fields of an embedded struct are settable even if it is not
		for i := range t.NumField() {
			if field := t.Field(i); (field.IsExported() || field.Anonymous) && field.Tag.Get("json") != "-" {
				rewriteStrings(v.Field(i), f)
			}
		}
	case !v.CanSet() || v.IsZero():
	case kind == reflect.String:
		v.SetString(f(v.String()))
	case kind == reflect.Interface:
		v.Set(mapStrings(v.Elem(), f))
	case kind == reflect.Pointer:
		v.Set(mapStrings(v.Elem(), f).Addr())
	case kind == reflect.Slice || kind == reflect.Array:
		if kind == reflect.Slice {
			v.Set(reflect.AppendSlice(reflect.MakeSlice(t, 0, v.Len()), v))
		}
		for i := range v.Len() {
			rewriteStrings(v.Index(i), f)
		}
	case kind == reflect.Map:
		m := reflect.MakeMapWithSize(t, v.Len())
		for key, value := range v.Seq2() {
			m.SetMapIndex(mapStrings(key, f), mapStrings(value, f))
		}
		v.Set(m)
	}
}
