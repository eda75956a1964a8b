//go:build !wasip1

package structs

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// Changes implements inspect.Match. Fields are matched by the code that loads them. Unlike Losses, it does not ask
// whether they hold data: real matches fill fields that a simulated one leaves empty.
func (m *match) Changes(state []byte, samples map[string]string) (list []inspect.Change) {
	types, old := m.storedTypes(), m.runningTimers(state)
	maps.Copy(old, samples)
	for _, key := range slices.Sorted(maps.Keys(old)) {
		data := []byte(old[key])
		switch t := types[key]; {
		case t != nil:
			list = append(list, valueChanges(key, t, data, samples[key] != "")...)
		case strings.HasPrefix(key, inspect.SavePrefix):
			list = append(list, renamedSaveChanges(types, data)...)
		case !m.readsInStep(key):
			list = append(list, inspect.Change{Kind: inspect.HandlerRemoved, Name: key, Symbol: successor(key, types, old)})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(types)) {
		if samples != nil && old[key] == "" && !strings.HasPrefix(key, inspect.SavePrefix) {
			list = append(list, inspect.Change{Name: key, Symbol: finding.SymbolOf(types[key], "")})
		}
	}
	s, d := open(state)
	if d.err == nil && s.bind(m.full.root, m.full.name) == nil { // else it does not load, which the caller sees
		list = s.appendChanges(list)
	}
	return list
}

// successor returns the type of a new handler of the same kind as a removed one, as the place to look at.
func successor(key string, types map[string]reflect.Type, old map[string]string) (none finding.Symbol) {
	kind := key[:strings.LastIndexByte(key, ' ')+1]
	for _, other := range slices.Sorted(maps.Keys(types)) {
		if strings.HasPrefix(other, kind) && old[other] == "" {
			return finding.SymbolOf(types[other], "")
		}
	}
	return none
}

// readsInStep reports whether the definition accepts the events of a key of Samples, with or without a handler.
func (m *match) readsInStep(key string) bool {
	name, def := key[strings.LastIndexByte(key, ' ')+1:], &m.rules.Def
	switch trigger(strings.TrimSuffix(key, " "+name)) {
	case onService:
		return slices.Contains(def.Services, name)
	case onArrival:
		return slices.Contains(def.Arrivals, name)
	}
	return false
}

// runningTimers returns the timers in a saved state as samples.
func (m *match) runningTimers(state []byte) map[string]string {
	samples := map[string]string{}
	_, scratch, was := m.rules.newWorld()
	if m.full.load(state, scratch) != nil {
		return samples
	}
	for _, x := range was.deferred.Timers {
		if !x.isUnhandled() {
			samples[string(onTimer)+" "+x.name()] = string(x.data())
		}
	}
	return samples
}

// valueChanges compares a type with a stored value. If that is complete, what it lacks has been added.
func valueChanges(key string, t reflect.Type, data []byte, complete bool) (list []inspect.Change) {
	v := newOf(t)
	if err := cmp.Or(Unmarshal(data, v), checkArrays(t, data)); err != nil {
		if own := fullSample(t); Unmarshal(own, newOf(t)) == nil { // else it validates its values
			return []inspect.Change{{Kind: inspect.Misfit, Name: key, Symbol: finding.SymbolOf(t, ""), Detail: err.Error()}}
		}
	}
	for _, u := range read(t, data).unknown {
		name := cmp.Or(u.in.Name(), t.Name()) + "." + u.name[strings.LastIndexByte(u.name, '.')+1:]
		list = append(list, inspect.Change{
			Kind: inspect.FieldRemoved, Name: name, Holder: key, Tag: "save", Symbol: finding.SymbolOf(u.in, ""),
		})
	}
	if complete {
		list = appendAbsent(list, pointee(t), adapt(t, data))
	}
	return list
}

// appendAbsent adds the fields of a struct that a sample lacks.
func appendAbsent(list []inspect.Change, t reflect.Type, data []byte) []inspect.Change {
	own := fullSample(t)
	if storedKind(t) != reflect.Struct || len(data) == 0 || data[0] != '{' || own[0] != '{' {
		return list
	}
	was, is := parseObject(data), parseObject(own)
	for _, f := range storedFields(t) {
		if name := t.FieldByIndex(f.index).Name; was.get(f.plain, true) == nil && is.get(f.plain, true) != nil {
			list = append(list, inspect.Change{Name: t.Name() + "." + name, Symbol: finding.SymbolOf(t, name)})
		}
	}
	return list
}

// renamedSaveChanges compares a save with the type that keeps the most of it. The name of a save's type is not stored.
func renamedSaveChanges(types map[string]reflect.Type, data []byte) (fewest []inspect.Change) {
	first := true
	for _, key := range slices.Sorted(maps.Keys(types)) {
		if !strings.HasPrefix(key, inspect.SavePrefix) {
			continue
		}
		if list := valueChanges(key, types[key], data, false); first || len(list) < len(fewest) {
			fewest, first = list, false
		}
	}
	return fewest
}

// appendChanges adds the fields that only one side of a bound schema has.
func (s *schema) appendChanges(list []inspect.Change) []inspect.Change {
	if s == nil || s.target == nil {
		return list
	}
	t := s.target.typ
	owner, _, _ := strings.Cut(cmp.Or(t.Name(), strings.ReplaceAll(s.path, "[]", "")), "[")
	for _, f := range s.fields {
		switch {
		case strings.HasPrefix(f.name, "$"): // this package's own
		case f.target != nil:
			list = f.appendChanges(list)
		default:
			list = append(list, inspect.Change{
				Kind: inspect.FieldRemoved, Name: owner + "." + f.name, Holder: inspect.State, Tag: "save",
				Symbol: finding.SymbolOf(t, ""),
			})
		}
	}
	for _, f := range s.missing {
		if !strings.HasPrefix(f.name, "$") && t.PkgPath() != gamePackage {
			list = append(list, inspect.Change{Name: owner + "." + f.name, Symbol: finding.SymbolOf(t, f.name)})
		}
	}
	return s.elem.appendChanges(s.key.appendChanges(list))
}

// gamePackage has types whose changes are Overtime's, and not the author's.
const gamePackage = "github.com/overtime-server/overtime/game"

// NamedScalars implements inspect.Match.
func (m *match) NamedScalars() (list []finding.Symbol) {
	seen := map[reflect.Type]bool{}
	var inJSON func(t reflect.Type)
	inJSON = func(t reflect.Type) {
		if seen[t] {
			return
		}
		seen[t] = true
		switch n := (node{kind: storedKind(t)}); {
		case n.kind == reflect.Map:
			inJSON(t.Key())
			inJSON(t.Elem())
		case hasElements(n.kind) || n.kind == reflect.Pointer:
			inJSON(t.Elem())
		case n.kind == reflect.Struct:
			for _, f := range storedFields(t) {
				inJSON(f.typ)
			}
		case (n.isInteger() || n.kind == reflect.String) && t.PkgPath() != "":
			list = append(list, finding.SymbolOf(t, ""))
		}
	}
	var inState func(n *node)
	inState = func(n *node) {
		if n == nil {
			return
		}
		if n.isScalar() {
			inJSON(n.typ)
		}
		inState(n.key)
		inState(n.elem)
		for _, f := range n.fields {
			inState(f.node)
		}
	}
	inState(m.layout.state)
	for _, t := range m.storedTypes() {
		inJSON(t)
	}
	return list
}
