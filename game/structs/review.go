//go:build !wasip1

package structs

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// These methods let the command check-matches say what a change of version loses. They change nothing.

// Losses describes what this match has dropped, or will drop, of the stored state that it was loaded from.
func (m *match) Losses(stored []byte) (lines []string) {
	if m.rolledBack() {
		return m.looseFields()
	}
	_, scratch, was := m.rules.newWorld()
	if isJSON(stored) || m.full.load(stored, scratch) != nil {
		return nil
	}
	x := newExchange(was.release.Fields, was.release.IDs, true)
	_ = m.full.loadWith(stored, scratch, x) // as it has just done
	for path, v := range x.left() {
		if v.holdsData() && m.full.root.fieldAt(path[1:]) == nil { // else only its element is gone
			lines = append(lines, "the field "+path[1:]+" is removed, and holds data")
		}
	}
	for _, path := range x.misfits {
		lines = append(lines, "a later version's values do not fit the field "+path[1:])
	}
	for _, x := range slices.Concat(m.deferred.Timers, m.release.Timers) {
		if x.isUnhandled() {
			lines = append(lines, m.EventLosses(x.unhandled())...)
		} else {
			lines = append(lines, m.valueLosses(onTimer, x.name(), x.data(), m.obstacleOf(x))...)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// looseFields describes the values of a later version that are kept for elements without an identity.
func (m *match) looseFields() (lines []string) {
	for _, id := range m.release.IDs {
		list, _, _ := strings.Cut(id.List, "[")
		if n := m.full.root.fieldAt(list[1:]); id.Field != "" || n == nil || n.typ.Kind() != reflect.Slice {
			continue
		}
		for _, f := range m.release.Fields {
			if field, within := strings.CutPrefix(f.Path, list+"."); within {
				lines = append(lines, looseField(list, field))
			}
		}
	}
	return lines
}

func looseField(list, field string) string {
	return fmt.Sprintf("after a rollback, elements of %s that move or change lose their field %s: they have no id",
		list[1:], field)
}

// fieldAt returns the field to which a path of saved names leads, or nil.
func (n *node) fieldAt(path string) *node {
	for name := range strings.SplitSeq(path, ".") {
		n = n.innermost()
		i := slices.IndexFunc(n.fields, func(f field) bool { return f.savedName() == name })
		if i < 0 {
			return nil
		}
		n = n.fields[i].node
	}
	return n
}

// EventLosses describes why a game.Grant, Answer, TransferResult or Arrival would wait, or what this version would drop
// of it. What waits after a rollback is no loss.
func (m *match) EventLosses(event any) []string {
	u, _ := event.(*unhandled)
	switch e := event.(type) {
	case game.Grant:
		h := m.handler(onGrant, e.Kind)
		if h == nil {
			return nil
		}
		return m.valueLosses(onGrant, e.Kind, e.Data, m.readable(e.Data, h.argument))
	case game.Answer:
		u = answerEvent(e)
	case game.TransferResult:
		u = outcomeEvent(e)
	case game.Arrival:
		u = &unhandled{Trigger: onArrival, Name: e.Kind, Arrival: e}
	}
	if m.rolledBack() {
		return nil
	}
	return m.valueLosses(u.Trigger, u.Name, u.data(), m.obstacle(u))
}

func (m *match) valueLosses(r trigger, name string, data []byte, obstacle error) (lines []string) {
	switch h := m.handler(r, name); {
	case errors.Is(obstacle, errLater):
	case obstacle != nil:
		return []string{fmt.Sprintf("%s %s would wait: %v", r, name, obstacle)}
	case h != nil:
		for _, path := range droppedMembers(h.argument, data) {
			lines = append(lines, fmt.Sprintf("%s %s: the member %s is removed, and holds data", r, name, path))
		}
	}
	return lines
}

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
	earlier.complete(s)
	f, err := newFormat(earlier, m.full.name)
	if err == nil {
		err = f.load(m.Save(nil), earlier.alloc())
	}
	if err != nil {
		return nil, err
	}
	s.unmatched("", "", func(list, field string) { lines = append(lines, looseField(list, field)) })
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
		if s.collection {
			return s.standInType()
		}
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

// complete gives the node of a schema's goType what that type cannot express: its collections, the saved names of its
// fields for errors, and the roles that those fields have now.
func (n *node) complete(s *schema) {
	if s.collection {
		n.standIn()
	}
	for i, saved := range s.fields {
		f := &n.fields[i]
		f.name, f.embedded = saved.name, saved.embedded
		f.tag += map[int]reflect.StructTag{roleID: ` show:"id"`, rolePlayer: ` show:"player"`}[saved.role]
		f.complete(saved)
	}
	if n.elem != nil {
		n.elem.complete(s.elem)
	}
	if s.keyIsID {
		n.collection.id = n.idField()
	}
}

// unmatched visits the new fields that lie within a slice whose elements have no identity. s has been bound. list is
// the path of such a slice around it, or "".
func (s *schema) unmatched(path, list string, visit func(list, field string)) {
	if s.target == nil || strings.HasPrefix(s.name, "$") { // the extras differ by format, not by version
		return
	}
	if s.elem != nil {
		if _, id := s.elem.identity(); id == nil && s.listKey == nil && s.kind == reflect.Slice || s.becomesUnkeyed() {
			list = path
		}
		s.elem.unmatched(path, list, visit)
	}
	for _, f := range s.fields {
		f.unmatched(path+"."+f.name, list, visit)
	}
	for _, f := range s.missing {
		if list != "" && !s.packs(f.name) {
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
// says that none of them decodes it. checked is false if there are no such types. If the game has replaced a save by
// bytes of its own, those count instead.
func (m *match) SaveLosses(save []byte) (lines []string, checked bool, err error) {
	if m.saves.rewritten != nil {
		save = m.saves.rewritten
	}
	var lost map[string]bool // under each type that decodes it
	for key := range m.saveTypes.Range {
		checked = true
		t := key.(reflect.Type).Elem()
		failed := loadSave(adapt(t, save), newOf(t))
		if failed == nil && m.unstarted {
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
