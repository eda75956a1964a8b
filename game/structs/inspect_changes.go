//go:build !wasip1

package structs

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/inspect"
)

// Changes implements inspect.Match. Fields are matched by the code that loads them. Unlike Losses, it does not ask
// whether they hold data: real matches fill fields that a simulated one leaves empty.
func (m *match) Changes(state []byte, shapes map[string]*inspect.Shape) (list []inspect.Change) {
	types, old := m.storedTypes(), m.runningTimers(state)
	maps.Copy(old, shapes)
	added := maps.Clone(types)
	maps.DeleteFunc(added, func(key string, _ reflect.Type) bool { return old[key] != nil })
	for _, key := range slices.Sorted(maps.Keys(old)) {
		switch t := types[key]; {
		case t != nil:
			list = append(list, shapeChanges(key, old[key], t)...)
		case strings.HasPrefix(key, inspect.SavePrefix):
			list = append(list, renamedSaveChanges(added, old[key])...)
		case !m.readsInStep(key):
			list = append(list, inspect.Change{Kind: inspect.HandlerRemoved, Name: key, Symbol: successor(key, added)})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(added)) {
		if shapes != nil && !strings.HasPrefix(key, inspect.SavePrefix) {
			list = append(list, inspect.Change{Kind: inspect.Added, Name: key, Symbol: finding.SymbolOf(types[key], "")})
		}
	}
	s, d := open(state)
	if d.err == nil && s.bind(m.full.root, m.full.name) == nil { // else it does not load, which the caller sees
		list = s.appendChanges(list, inspect.Change{Name: inspect.State, Holder: inspect.State})
	}
	return list
}

// successor returns the type of a new handler of the same kind as a removed one, as the place to look at.
func successor(key string, types map[string]reflect.Type) (none finding.Symbol) {
	kind := key[:strings.LastIndexByte(key, ' ')+1]
	for _, other := range slices.Sorted(maps.Keys(types)) {
		if strings.HasPrefix(other, kind) {
			return finding.SymbolOf(types[other], "")
		}
	}
	return none
}

// readsInStep reports whether the definition accepts the events of a key of Shapes, with or without a handler.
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

// runningTimers returns an empty shape for each timer in a saved state.
func (m *match) runningTimers(state []byte) map[string]*inspect.Shape {
	shapes := map[string]*inspect.Shape{}
	_, scratch, was := m.rules.newWorld()
	if m.full.load(state, scratch) != nil {
		return shapes
	}
	for _, x := range was.deferred.Timers {
		if !x.isUnhandled() {
			shapes[string(onTimer)+" "+x.name()] = &inspect.Shape{}
		}
	}
	return shapes
}

// renamedSaveChanges compares a save with the new type that keeps the most of it. Saves do not name their types.
func renamedSaveChanges(types map[string]reflect.Type, old *inspect.Shape) (fewest []inspect.Change) {
	first := true
	for _, key := range slices.Sorted(maps.Keys(types)) {
		if !strings.HasPrefix(key, inspect.SavePrefix) {
			continue
		}
		if list := shapeChanges(key, old, types[key]); first || len(list) < len(fewest) {
			fewest, first = list, false
		}
	}
	return fewest
}

// appendChanges is appendShapeChanges for a bound schema.
func (s *schema) appendChanges(list []inspect.Change, at inspect.Change) []inspect.Change {
	if s == nil || s.target == nil || s.target.typ.PkgPath() == gamePackage {
		return list
	}
	n := s.target
	if s.kind != reflect.Pointer && (n.isScalar() || n.kind == reflect.Array) {
		list = appendRetyped(list, storedType{sizedKind(s.kind), s.length}, storedType{sizedKind(n.kind), n.length}, at)
	}
	if n.kind == reflect.Slice && !s.collection && (s.elem.kind == reflect.Pointer) != (n.elem.kind == reflect.Pointer) {
		change := at
		change.Kind, change.Detail = inspect.Widened, "between values and pointers"
		list = append(list, change)
	}
	for _, f := range s.fields {
		switch {
		case strings.HasPrefix(f.name, "$"): // this package's own
		case f.target != nil:
			list = f.appendChanges(list, fieldChange(inspect.Added, at, n.typ, f.path[strings.LastIndexByte(f.path, '.')+1:]))
		default:
			list = append(list, fieldChange(inspect.FieldRemoved, at, n.typ, f.name))
		}
	}
	for _, f := range s.missing {
		if !strings.HasPrefix(f.name, "$") {
			list = append(list, fieldChange(inspect.Added, at, n.typ, f.name))
		}
	}
	return s.elem.appendChanges(s.key.appendChanges(list, at), at)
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
		if (n.isInteger() || n.kind == reflect.String) && n.typ.PkgPath() != "" {
			list = append(list, finding.SymbolOf(n.typ, ""))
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
