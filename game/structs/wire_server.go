//go:build !wasip1

package structs

import (
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

func marshal(v any) ([]byte, error) { return json.Marshal(v) }

// isPlain reports whether a declared type is free of types that encode themselves.
func (w wireTypes) isPlain(t reflect.Type) bool {
	switch kind := t.Kind(); {
	case encodesItself(t) || encodesItself(reflect.PointerTo(t)):
		return false
	case kind == reflect.Slice || kind == reflect.Array || kind == reflect.Map || kind == reflect.Pointer:
		return w.isPlain(t.Elem())
	}
	return !slices.ContainsFunc(w[t], func(f wireField) bool { return !w.isPlain(f.typ) })
}

// messageWriter returns the writer of messages and replies.
func (t *Tick) messageWriter() wireWriter {
	return wireWriter{types: t.server.wire, infinities: t.match.has(behavior.SentInfinities)}
}

func (m *match) guardsMessages() bool { return m.has(behavior.GuardedMessages) }

// isFinite reports whether a value of a declared type is free of NaN and infinities.
func (w wireTypes) isFinite(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Float32, reflect.Float64:
		return !math.IsNaN(v.Float()) && !math.IsInf(v.Float(), 0)
	case reflect.Pointer, reflect.Interface:
		return w.isFinite(v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, item := range v.Seq2() {
			if !w.isFinite(item) {
				return false
			}
		}
	case reflect.Struct:
		return !slices.ContainsFunc(w[v.Type()], func(f wireField) bool { return !w.isFinite(v.FieldByIndex(f.index)) })
	}
	return true
}

// randomize fills a value with what a player might send: mostly small numbers, and sometimes extreme ones.
func (w wireTypes) randomize(v reflect.Value, r *game.Rand) {
	number := int64(r.Range(-1, 9))
	switch r.IntN(8) {
	case 0:
		number = int64(r.Uint64())
	case 1:
		number = int64(r.IntN(100))
	}
	switch kind := v.Kind(); {
	case encodesItself(v.Type()):
	case kind == reflect.Bool:
		v.SetBool(r.Chance(1, 2))
	case v.CanInt():
		v.SetInt(number)
	case v.CanUint():
		v.SetUint(uint64(number))
	case v.CanFloat():
		v.SetFloat(float64(number) / 2)
	case kind == reflect.String:
		v.SetString([]string{"", "a", "hello", "1", "grüße 😀", strings.Repeat("ü", 150)}[r.IntN(6)])
	case kind == reflect.Pointer && r.Chance(3, 4):
		v.Set(reflect.New(v.Type().Elem()))
		w.randomize(v.Elem(), r)
	case kind == reflect.Slice || kind == reflect.Array:
		if n := r.IntN(5); kind == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), n, n))
		}
		for i := range v.Len() {
			w.randomize(v.Index(i), r)
		}
	case kind == reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		w.randomize(key, r)
		w.randomize(value, r)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case kind == reflect.Struct:
		for _, f := range w[v.Type()] {
			w.randomize(v.FieldByIndex(f.index), r)
		}
	}
}
