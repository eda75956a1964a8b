//go:build !wasip1

package structs

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// A simulated match has no old saves. So ConvertOldSave is tried on made-up ones.

// populate takes the parts of a value from next; 0 leaves a part empty. Values that encode themselves stay empty.
func populate(v reflect.Value, next func(reflect.Kind) int, outer []reflect.Type) {
	t, n := v.Type(), next(v.Kind())
	kind := storedKind(t)
	if kind == reflect.Invalid || slices.Contains(outer, t) || n == 0 && kind != reflect.Struct {
		return
	}
	v, outer = settable(v), append(outer, t)
	switch {
	case hasElements(kind) && storedKind(pointee(t.Elem())) == reflect.Invalid:
	case v.CanInt():
		v.SetInt(int64(n))
	case v.CanUint():
		v.SetUint(uint64(n))
	case v.CanFloat():
		v.SetFloat(float64(n) + 0.5)
	case kind == reflect.Bool:
		v.SetBool(true)
	case kind == reflect.String:
		v.SetString(fmt.Sprint(n))
	case kind == reflect.Pointer:
		v.Set(reflect.New(t.Elem()))
		populate(v.Elem(), next, outer)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(t, 1, 1))
		fallthrough
	case kind == reflect.Array:
		for i := range v.Len() {
			populate(v.Index(i), next, outer)
		}
	case kind == reflect.Map:
		key, value := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
		populate(key, next, outer)
		populate(value, next, outer)
		v.Set(reflect.MakeMap(t))
		v.SetMapIndex(key, value)
	case kind == reflect.Struct:
		for i := range v.NumField() {
			populate(v.Field(i), next, outer)
		}
	}
}

// converterTrials is the number of made-up saves that each ConvertOldSave gets.
const converterTrials = 100

// ConversionFindings implements inspect.Match.
func (m *match) ConversionFindings(varied bool) (list []finding.Finding) {
	types := m.storedTypes()
	for _, key := range slices.Sorted(maps.Keys(types)) {
		t, r := types[key], game.NewRand(1)
		if _, converts := newOf(t).(SaveConverter); !converts || !strings.HasPrefix(key, inspect.SavePrefix) {
			continue
		}
		for range converterTrials {
			old := reflect.New(t)
			populate(old.Elem(), func(kind reflect.Kind) int {
				switch {
				case varied:
					return []int{0, 0, 1, 2, 100}[r.IntN(5)]
				case kind == reflect.String || hasElements(kind):
					return 0
				}
				return 1
			}, nil)
			once, twice := convertTwice(old.Interface())
			if twice == nil || bytes.Equal(once, twice) {
				continue
			}
			list = append(list, finding.Finding{
				Rule: "conversion", Symbol: finding.SymbolOf(t, "ConvertOldSave"),
				Problem: nameOf(t) + m.rules.Def.Language.Choose(".ConvertOldSave", ": the function of playerSave") +
					" changes a save that it has already converted" + change(once, twice),
				Consequence: "it runs whenever a save is read, so players gain or lose that much again at every visit",
				Fix:         "set the old field to zero once it is converted, or record in the save that it is up to date",
			})
			break
		}
	}
	return list
}

// convertTwice returns a save after one load and after two. The second is nil if the game does not accept it.
func convertTwice(old any) (once, twice []byte) {
	defer func() { _ = recover() }() // in an encoder that never gets such a value
	t := reflect.TypeOf(old).Elem()
	data, _ := marshal(old)
	once = converted(t, data)
	return once, converted(t, once)
}

// converted loads and stores a save. It returns nil if the game does not accept it.
func converted(t reflect.Type, data []byte) []byte {
	save := newOf(t)
	if loadSave(data, save) != nil {
		return nil
	}
	prepareConversion(save) // so that a map which it has set to nil equals the empty one of the next load
	data, _ = marshal(save)
	return data
}

// change describes the first member that differs between two objects.
func change(before, after []byte) string {
	if before[0] != '{' || after[0] != '{' {
		return ""
	}
	was := parseObject(before)
	for _, m := range parseObject(after).list {
		if old := was.byName[m.name]; old != nil && !bytes.Equal(old, m.value) {
			return fmt.Sprintf(": %s goes from %.40s to %.40s", m.name, old, m.value)
		}
	}
	return ""
}
