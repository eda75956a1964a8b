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

// A simulated match leaves most fields of a save empty, and few timers running. So tests use made-up values instead.

// storedTypes returns the types that the game stores as JSON, by the keys of Samples.
func (p *program) storedTypes() map[string]reflect.Type {
	types := map[string]reflect.Type{}
	for _, h := range p.rules.Handlers {
		switch h.trigger {
		case onTimer, onGrant, onService, onArrival, onOutcome:
			types[h.title()] = h.argument
		}
	}
	for key := range p.saveTypes.Range {
		t := pointee(key.(reflect.Type))
		name := t.Name()
		if name == "" {
			name = t.String()
		}
		types[inspect.SavePrefix+name] = t
	}
	return types
}

// Samples implements inspect.Match.
func (m *match) Samples() map[string]string {
	samples := map[string]string{}
	for key, t := range m.storedTypes() {
		samples[key] = string(fullSample(t))
	}
	return samples
}

// SaveSample returns a value of the type of PlayerSave with data in all fields, or nil.
func (m *match) SaveSample() []byte {
	if m.playerSave == nil {
		return nil
	}
	return fullSample(m.playerSave.argument)
}

// SaveLacks returns the members of a save for which the type of PlayerSave, if there is one, has no place.
func (m *match) SaveLacks(save []byte) []string {
	if m.playerSave == nil {
		return nil
	}
	return droppedMembers(m.playerSave.argument, save)
}

func fullSample(t reflect.Type) []byte { return sample(t, func() int { return 1 }) }

// sample returns a stored value whose parts come from next; 0 leaves a part empty. It is null if a part's own encoding
// fails.
func sample(t reflect.Type, next func() int) (data []byte) {
	defer func() {
		if recover() != nil || data == nil {
			data = []byte("null")
		}
	}()
	v := reflect.New(t)
	populate(v.Elem(), next, nil)
	data, _ = encodeStored(v.Interface())
	return data
}

func populate(v reflect.Value, next func() int, outer []reflect.Type) {
	t, n := v.Type(), next()
	kind := storedKind(t)
	if kind == reflect.Invalid || slices.Contains(outer, t) || n == 0 && kind != reflect.Struct {
		return
	}
	v, outer = settable(v), append(outer, t)
	switch {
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

func (m *match) converterFindings() (list []finding.Finding) {
	types := m.storedTypes()
	for _, key := range slices.Sorted(maps.Keys(types)) {
		t, r := types[key], game.NewRand(1)
		if _, converts := newOf(t).(SaveConverter); !converts || !strings.HasPrefix(key, inspect.SavePrefix) {
			continue
		}
		for range converterTrials {
			once := converted(t, sample(t, func() int { return []int{0, 0, 1, 2, 100}[r.IntN(5)] }))
			twice := converted(t, once)
			if twice == nil || bytes.Equal(once, twice) {
				continue
			}
			list = append(list, finding.Finding{
				Rule: "conversion", Symbol: finding.SymbolOf(t, "ConvertOldSave"),
				Problem:     t.Name() + ".ConvertOldSave changes a save that it has already converted" + change(once, twice),
				Consequence: "it runs whenever a save is read, so players gain or lose that much again at every visit",
				Fix:         "set the old field to zero once it is converted, or record in the save that it is up to date",
			})
			break
		}
	}
	return list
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
