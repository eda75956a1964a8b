package httpapi

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
)

// wholeNumbers rewrites numbers such as 4.0 and 1e2 as integers wherever t has an integer. JSON Schema counts them as
// integers and many libraries write them, but encoding/json refuses them. All other bytes stay as they are, because
// games receive some fields verbatim. Malformed input is left for the caller's decoder to report.
func wholeNumbers(body []byte, t reflect.Type) []byte {
	if !mayHaveFraction(body) {
		return body
	}
	w := wholeWriter{in: body, d: json.NewDecoder(bytes.NewReader(body))}
	w.d.UseNumber()
	if !w.value(t, 0) || w.out == nil {
		return body
	}
	return append(w.out, body[w.copied:]...)
}

// mayHaveFraction reports whether a digit is followed by a point or an exponent, in a string or not.
func mayHaveFraction(body []byte) bool {
	for i := 1; i < len(body); i++ {
		if c := body[i]; (c == '.' || c == 'e' || c == 'E') && '0' <= body[i-1] && body[i-1] <= '9' {
			return true
		}
	}
	return false
}

type wholeWriter struct {
	d       *json.Decoder
	in, out []byte
	copied  int // bytes of in that out stands for
}

// value reads one value that is decoded into t, nil if that is unknown. It reports false for malformed input.
func (w *wholeWriter) value(t reflect.Type, depth int) bool {
	token, err := w.d.Token()
	if err != nil || depth > maxDepth {
		return false
	}
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		t = nil
	}
	switch token := token.(type) {
	case json.Number:
		if t != nil && t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 {
			w.rewrite(string(token))
		}
	case json.Delim:
		for w.d.More() {
			name := ""
			if token == '{' {
				key, err := w.d.Token()
				if err != nil {
					return false
				}
				name, _ = key.(string)
			}
			if !w.value(memberType(t, name), depth+1) {
				return false
			}
		}
		_, err = w.d.Token()
	}
	return err == nil
}

// rewrite replaces the number that was just read, if it is a whole one of at most 64 bits.
func (w *wholeWriter) rewrite(text string) {
	if len(text) > maxDigits || !strings.ContainsAny(text, ".eE") {
		return
	}
	f, ok := number(text)
	digits, _, _ := strings.Cut(strings.ToLower(text), "e")
	underflow := ok && f.Sign() == 0 && strings.ContainsAny(digits, "123456789")
	if ok && !underflow && f.IsInt() && f.MantExp(nil) <= 64 {
		whole, _ := f.Int(nil)
		end := int(w.d.InputOffset())
		w.out = whole.Append(append(w.out, w.in[w.copied:end-len(text)]...), 10)
		w.copied = end
	}
}

// memberType returns the type of t's elements, or of its field with a JSON name; nil if there is none.
func memberType(t reflect.Type, name string) reflect.Type {
	if t == nil {
		return nil
	}
	switch t.Kind() {
	case reflect.Slice, reflect.Array, reflect.Map:
		return t.Elem()
	case reflect.Struct:
		for _, f := range reflect.VisibleFields(t) {
			tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if tag == name || tag == "" && strings.EqualFold(f.Name, name) {
				return f.Type
			}
		}
	}
	return nil
}
