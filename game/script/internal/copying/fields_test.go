package copying

import (
	"reflect"
	"slices"
	"testing"
)

func TestLazyFieldsAreWrittenOnlyAfterAChange(t *testing.T) {
	number := ScalarOf(reflect.TypeFor[uint8]())
	typ := StructOf("State", []Field{{Name: "A", Type: ListOf(number)}, {Name: "B", Type: number}}, false)
	eager, lazy := typ.Lazily(func(field int) bool { return field == 1 })
	p := typ.New()
	list := typ.Value(p).FieldByName("A")
	list.SetBytes([]byte{1})
	typ.Value(p).FieldByName("B").SetUint(7)
	expect := func(what string, got []byte, want ...byte) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	answer := func(element byte) { lazy.Read(&Reader{Bytes: []byte{0, 0, 0, 0, 5, 0, 0, 0, 1, 0, 0, 0, element}}) }

	var w Writer
	eager.Write(&w, p)
	expect("the eager fields", w.Bytes, 7)
	lazy.Begin(p, false)
	expect("the first copy", lazy.Copy(0), 1, 0, 0, 0, 1)

	list.Bytes()[0] = 2 // shows whether the list is visited
	answer(1)
	expect("the list after an answer without a change", list.Bytes(), 2)
	lazy.Begin(p, false)
	expect("the copy after that", lazy.Copy(0), 1, 0, 0, 0, 1)
	lazy.Begin(p, true)
	expect("the copy of a replaced state", lazy.Copy(0), 1, 0, 0, 0, 2)

	answer(3)
	expect("the list after a change", list.Bytes(), 3)
	answer(2)
	expect("the list after a change back", list.Bytes(), 2)
	lazy.Copy(0)
	list.Bytes()[0] = 4 // as by rounding
	lazy.Begin(p, false)
	expect("the copy after a change", lazy.Copy(0), 1, 0, 0, 0, 4)

	lazy.Begin(typ.New(), false)
	expect("the copy of another state", lazy.Copy(0), 0, 0, 0, 0)
}
