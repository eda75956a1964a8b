// Package shortinput reads the states of games that store a game.Input, as releases up to v0.5.0 have saved them:
// without the field Extra. Nothing that is stored says which release has saved a state, so its size or hash has to.
package shortinput

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// ExtraSize is the bytes of Extra, with which a game.Input ends in a binary state.
const ExtraSize = 2 * len(game.Input{}.Extra)

var inputType = reflect.TypeFor[game.Input]()

// ShortenStructs is Shorten for a state of package structs, and returns nil for any other. That package sets it when it
// is initialized, so that programs without it do not link it.
var ShortenStructs = func(state []byte) []byte { return nil }

// Shorten returns what v0.5.0 would have saved of a match, given what it saves now. It knows JSON, package structs, and
// a match that is one value of encoding/binary.
func Shorten(m game.Match, state []byte) []byte {
	if short := ShortenStructs(state); short != nil {
		return short
	}
	if !isBinary(m, state) {
		return ShortenJSON(state)
	}
	short, from := []byte(nil), 0
	for _, at := range extras(nil, reflect.TypeOf(m), 0) {
		short, from = append(short, state[from:at]...), at+ExtraSize
	}
	return append(short, state[from:]...)
}

// ShortenJSON removes each Extra that is zero, as all are in a game of v0.5.0.
func ShortenJSON(b []byte) []byte {
	for _, before := range [...]string{`"Repeated":false`, `"Repeated":true`} {
		b = bytes.ReplaceAll(b, []byte(before+`,"Extra":[0,0,0,0,0,0,0,0]`), []byte(before))
	}
	return b
}

// Widen undoes Shorten for a new match that is one value of encoding/binary, if the state lacks exactly the bytes of
// its Extra fields. It returns any other state as it is: the other two forms name their fields.
func Widen(m game.Match, state []byte) []byte {
	t := reflect.TypeOf(m)
	if t.Kind() != reflect.Pointer || t.Elem().Kind() == reflect.Slice || binary.Size(m) <= len(state) {
		return state
	}
	offsets := extras(nil, t, 0)
	if len(state)+len(offsets)*ExtraSize != binary.Size(m) || !isBinary(m, m.Save(nil)) {
		return state
	}
	var wide []byte
	for _, at := range offsets {
		n := at - len(wide)
		wide, state = append(append(wide, state[:n]...), make([]byte, ExtraSize)...), state[n:]
	}
	return append(wide, state...)
}

func isBinary(m game.Match, state []byte) bool {
	return binary.Size(m) == len(state) &&
		slices.ContainsFunc([]binary.ByteOrder{binary.LittleEndian, binary.BigEndian}, func(o binary.ByteOrder) bool {
			b, err := binary.Append(nil, o, m)
			return err == nil && bytes.Equal(b, state)
		})
}

// extras appends the offsets of the Extra fields in a value of a fixed size that is encoded at an offset.
func extras(list []int, t reflect.Type, at int) []int {
	size := func(t reflect.Type) int { return binary.Size(reflect.New(t).Interface()) }
	switch {
	case !holdsInput(t, map[reflect.Type]bool{}):
	case t.ConvertibleTo(inputType):
		return append(list, at+size(t)-ExtraSize)
	case t.Kind() == reflect.Pointer:
		return extras(list, t.Elem(), at)
	case t.Kind() == reflect.Array:
		for i := range t.Len() {
			list = extras(list, t.Elem(), at+i*size(t.Elem()))
		}
	case t.Kind() == reflect.Struct:
		for f := range t.Fields() {
			list, at = extras(list, f.Type, at), at+size(f.Type)
		}
	}
	return list
}

func holdsInput(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Array, reflect.Slice, reflect.Map:
		return holdsInput(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if holdsInput(f.Type, seen) {
				return true
			}
		}
	}
	return t.ConvertibleTo(inputType)
}

// Explain adds the likely cause to the error of a match that cannot load a state, if it holds a game.Input.
func Explain(m game.Match, err error) error {
	if !holdsInput(reflect.TypeOf(m), map[reflect.Type]bool{}) {
		return err
	}
	return fmt.Errorf("%w (the state holds a game.Input, which has grown by the %d bytes of Extra since Overtime "+
		`v0.5.0; if that release has saved it, see "A stored game.Input" in docs/logic/rows.md)`, err, ExtraSize)
}
