//go:build !wasip1

package structs

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sync"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// A save is loaded in three steps: it is decoded, its SaveConverter runs, and the fields that it lacks get their
// defaults. Those are the values that Rules.Join gives a new player.

// loadSave takes the first two steps, from adapted JSON into a pointer.
func loadSave(data []byte, save any) error {
	if err := json.Unmarshal(data, save); err != nil {
		return explain(err)
	}
	return convertSave(save)
}

// conversionPanic makes a save one that does not fit, so that it stays as it is.
type conversionPanic struct{ value any }

func (e conversionPanic) Error() string { return fmt.Sprint("ConvertOldSave panicked: ", e.value) }

func convertSave(save any) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = conversionPanic{p}
		}
	}()
	if c := prepareConversion(save); c != nil {
		c.ConvertOldSave()
	}
	return nil
}

// prepareConversion returns the converter of a save, if it has one, and makes the maps to which that may add.
func prepareConversion(save any) SaveConverter {
	v := reflect.ValueOf(save).Elem()
	for v.Kind() == reflect.Pointer && !v.IsNil() {
		v = v.Elem()
	}
	c, ok := v.Addr().Interface().(SaveConverter)
	if convert, registered := converters.Load(v.Type()); registered {
		c, ok = boundConverter{convert.(func(unsafe.Pointer)), v.Addr().UnsafePointer()}, true
	}
	if ok {
		makeMaps(v)
	}
	return c
}

// converters stand in for the methods of types that are made at run time. Each version of a game has types of its own.
var converters sync.Map // by reflect.Type

func registerConverter(t reflect.Type, convert func(unsafe.Pointer)) { converters.Store(t, convert) }

type boundConverter struct {
	convert func(unsafe.Pointer)
	save    unsafe.Pointer
}

func (c boundConverter) ConvertOldSave() { c.convert(c.save) }

func makeMaps(v reflect.Value) {
	switch v = reflect.Indirect(v); {
	case v.Kind() == reflect.Map && v.IsNil():
		settable(v).Set(reflect.MakeMap(v.Type()))
	case v.Kind() == reflect.Struct && storedKind(v.Type()) == reflect.Struct:
		for i := range v.NumField() {
			makeMaps(v.Field(i))
		}
	}
}

// checkConverter reports a method of a save's type that looks like its conversion, and would have no effect.
func checkConverter(t reflect.Type) error {
	p, converter := reflect.PointerTo(t), reflect.TypeFor[SaveConverter]()
	_, declared := p.MethodByName("ConvertOldSave")
	byValue := t.Kind() == reflect.Struct && t.Implements(converter)
	for _, f := range visibleFields(t) {
		byValue = byValue && !(f.Anonymous && f.Type.Kind() == reflect.Pointer && f.Type.Implements(converter))
	}
	if declared && !p.Implements(converter) || byValue {
		return mistake(nameOf(t)+".ConvertOldSave", "declare it as func (s *"+nameOf(t)+") ConvertOldSave()")
	}
	return nil
}

// saveWriter is the version that has written a save. That decides what the fields get which it lacks: a player who has
// spent their first gold must not get it again.
type saveWriter int

const (
	earlierVersion saveWriter = iota - 1 // they are new, and get their defaults
	sameVersion                          // or an unknown one: they have been left out on purpose, and stay zero
	laterVersion                         // they have been removed: they stay empty, but maps are made as in the defaults
)

// fill completes v, which has been decoded from data. data is nil for a missing member. v may then share memory with
// defaults. Both are addressable.
func (by saveWriter) fill(v, defaults reflect.Value, data []byte) {
	v, defaults = settable(v), settable(defaults)
	switch kind := storedKind(v.Type()); {
	case dynamic.IsUnion(v.Type()) && data == nil: // its fields belong together
		if by == earlierVersion && v.IsZero() {
			v.Set(defaults)
		}
	case kind == reflect.Struct:
		by.fillFields(v, defaults, parseObject(data))
	case kind == reflect.Array && (data == nil || data[0] == '['):
		list := append(parseArray(data), make([][]byte, v.Len())...)
		for i := range v.Len() {
			by.fill(v.Index(i), defaults.Index(i), list[i])
		}
	case defaults.IsZero():
	case data == nil && by == earlierVersion && (v.IsZero() || kind == reflect.Map && v.Len() == 0):
		v.Set(defaults)
	case kind == reflect.Map && v.IsNil():
		v.Set(reflect.MakeMap(v.Type()))
	case kind == reflect.Pointer && !v.IsNil():
		by.fill(v.Elem(), defaults.Elem(), data)
	}
}

func (by saveWriter) fillFields(v, defaults reflect.Value, o jsonObject) {
	pair := func(index []int) (to, from reflect.Value, ok bool) {
		to, missing := v.FieldByIndexErr(index)
		from, err := defaults.FieldByIndexErr(index)
		return to, from, missing == nil && err == nil
	}
	for _, f := range reflect.VisibleFields(v.Type()) {
		to, from, ok := pair(f.Index)
		if ok && f.Anonymous && f.Tag.Get("json") == "" && to.Kind() == reflect.Pointer && to.IsNil() && !from.IsNil() {
			settable(to).Set(reflect.New(f.Type.Elem()))
		}
	}
	for _, f := range storedFields(v.Type()) {
		data := o.get(f.plain, true)
		switch to, from, ok := pair(f.index); {
		case !ok:
		case f.omitted && data == nil: // it may have been empty
			laterVersion.fill(to, from, nil)
		default:
			by.fill(to, from, data)
		}
	}
}

// settable lifts the restrictions of an unexported field.
func settable(v reflect.Value) reflect.Value {
	return reflect.NewAt(v.Type(), v.Addr().UnsafePointer()).Elem()
}
