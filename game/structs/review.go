//go:build !wasip1

package structs

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
)

// These methods let the command check-matches say what a change of version loses. They change nothing.

// Losses describes what this match has dropped, or will drop, of the stored state that it was loaded from.
func (m *match) Losses(stored []byte) (lines []string) {
	_, scratch, was := m.rules.newWorld()
	if m.rolledBack() || isJSON(stored) || m.full.load(stored, scratch) != nil {
		return nil
	}
	x := newExchange(was.release.Fields, was.release.IDs, true)
	_ = m.full.loadWith(stored, scratch, x) // as it has just done
	for path, v := range x.left() {
		if v.holdsData() {
			lines = append(lines, "the field "+path[1:]+" is removed, and holds data")
		}
	}
	timers := m.deferred.Timers // without those that a migration has canceled
	if !m.defers {
		timers = slices.Concat(was.deferred.Timers, was.release.Timers)
	}
	for _, x := range timers {
		if !m.handles(x) {
			lines = append(lines, "timers of type "+x.Type+" have no handler that can read them, and are dropped")
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// Sends reports whether the game handles the outcomes of a kind of transfer.
func (m *match) Sends(kind string) bool { return slices.Contains(m.transfers, kind) }

// holdsData reports whether any value is more than zero or an empty list.
func (v *laterValues) holdsData() bool {
	for _, value := range v.values {
		emptyList := value == "\x01" && (v.schema[0] == '[' || v.schema[0] == 'm')
		if !allZero([]byte(value)) && !emptyList {
			return true
		}
	}
	return false
}

// RollbackLosses describes what would not survive if this match went back to the version that saved a state, and then
// returned. The error says why that version could not load it.
func (m *match) RollbackLosses(stored []byte) (lines []string, err error) {
	s, d := open(stored)
	if d.err != nil || s.kind != reflect.Struct || s.bind(m.full.root, m.full.name) != nil {
		return nil, nil // it is not a state of this package, or did not load
	}
	earlier, err := describe(s.goType(), "", nil)
	if err != nil {
		return nil, err
	}
	earlier.rename()
	f, err := newFormat(earlier, m.full.name)
	if err == nil {
		err = f.load(m.Save(nil), earlier.alloc())
	}
	if err != nil {
		return nil, err
	}
	s.unmatched("", "", func(list, field string) {
		lines = append(lines, fmt.Sprintf("after a rollback, elements of %s that move or change lose their field %s: "+
			"they have no id", list[1:], field))
	})
	return lines, nil
}

// goType returns a type that is saved with this schema.
func (s *schema) goType() reflect.Type {
	switch s.kind {
	case reflect.Struct:
		var fields []reflect.StructField
		for i, f := range s.fields {
			fields = append(fields, reflect.StructField{
				Name: "F" + strconv.Itoa(i), Type: f.goType(), Tag: reflect.StructTag("save:" + strconv.Quote(f.name)),
			})
		}
		return reflect.StructOf(fields)
	case reflect.Array:
		return reflect.ArrayOf(s.length, s.elem.goType())
	case reflect.Slice:
		return reflect.SliceOf(s.elem.goType())
	case reflect.Map:
		return reflect.MapOf(s.key.goType(), s.elem.goType())
	case reflect.Pointer:
		return reflect.PointerTo(s.elem.goType())
	}
	for _, v := range []any{false, int8(0), int16(0), int32(0), int64(0), uint8(0), uint16(0), uint32(0), uint64(0),
		float32(0), float64(0)} {
		if t := reflect.TypeOf(v); t.Kind() == s.kind {
			return t
		}
	}
	return reflect.TypeFor[string]()
}

// rename gives fields their saved names, for errors.
func (n *node) rename() {
	for i := range n.fields {
		n.fields[i].name = n.fields[i].savedName()
		n.fields[i].rename()
	}
	if n.elem != nil {
		n.elem.rename()
	}
}

// unmatched visits the new fields that lie within a slice whose elements have no identity. s has been bound. list is
// the path of such a slice around it, or "".
func (s *schema) unmatched(path, list string, visit func(list, field string)) {
	if s.target == nil {
		return
	}
	if s.elem != nil {
		if _, id := s.elem.identity(); id == nil && s.kind == reflect.Slice {
			list = path
		}
		s.elem.unmatched(path, list, visit)
	}
	for _, f := range s.fields {
		f.unmatched(path+"."+f.name, list, visit)
	}
	for _, f := range s.missing {
		if list != "" {
			visit(list, f.name)
		}
	}
}

// CommandNames returns the names of the game's commands.
func (m *match) CommandNames() (names []string) {
	for _, h := range m.rules.Commands {
		names = append(names, h.name)
	}
	return names
}

// SaveLosses describes what the types that the game has passed to Saved and SetSaved so far lack of a save. The error
// says that none of them decodes it. checked is false if there are no such types.
func (m *match) SaveLosses(save []byte) (lines []string, checked bool, err error) {
	var lost map[string]bool // under each type that decodes it
	for key := range m.saveTypes.Range {
		checked = true
		t := key.(reflect.Type).Elem()
		failed := loadSave(save, newOf(t))
		if failed == nil && m.setup.Name == typesOnly {
			failed = checkLists(t, save)
		}
		if failed != nil {
			err = failed
			continue
		}
		unknown := map[string]bool{}
		for _, path := range droppedMembers(t, save) {
			unknown[path] = true
		}
		if lost == nil {
			lost = unknown
		}
		maps.DeleteFunc(lost, func(path string, _ bool) bool { return !unknown[path] })
	}
	if lost == nil {
		return nil, checked, err
	}
	for _, path := range slices.Sorted(maps.Keys(lost)) {
		lines = append(lines, "the member "+path+" is removed, and holds data")
	}
	return lines, true, nil
}
