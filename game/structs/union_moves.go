//go:build !wasip1

package structs

import (
	"cmp"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// In a union of classes, an instance has the fields of its base and its own alike. So a field keeps its value if
// another version has it among the common fields instead of those of a variant, or the reverse.

// A move is such a field of one variant.
type move struct {
	variant *schema // the saved pointer
	saved   *schema // the field where it was saved, which has no target
	bound   *schema // the same for the field that it becomes
	common  bool    // that is a common one
}

// bindMoves follows the binding of a struct's fields.
func (s *schema) bindMoves(path string) error {
	if !dynamic.HasClasses(s.target.typ) {
		return nil
	}
	for _, v := range s.fields {
		if v.target == nil || !s.packs(v.name) {
			continue
		}
		down, up := s.bindMovesOf(v, s, v.elem, path), s.bindMovesOf(v, v.elem, s, path)
		if err := cmp.Or(down, up); err != nil {
			return err
		}
	}
	return nil
}

// bindMovesOf pairs the fields that one struct has lost with those that another has gained.
func (s *schema) bindMovesOf(variant, from, to *schema, path string) error {
	for _, saved := range from.fields {
		i := slices.IndexFunc(to.missing, func(f *field) bool { return f.savedName() == saved.name })
		if saved.target != nil || i < 0 {
			continue
		}
		f, d := to.missing[i], decoder{data: saved.encoded}
		bound := d.schema(0)
		bound.offset = f.offset
		if err := bound.bind(f.node, path+"."+f.name); err != nil {
			return err
		}
		s.moves = append(s.moves, move{variant, saved, bound, to == s})
	}
	return nil
}

// unionFields reads the fields of a union into p, including those that have moved.
func (d *decoder) unionFields(s *schema, p unsafe.Pointer) {
	var values map[*schema][]byte
	if s.moves != nil {
		values = map[*schema][]byte{}
		ahead := *d
		ahead.findValues(s, values)
	}
	moves := slices.DeleteFunc(slices.Clone(s.moves), func(m move) bool { return values[m.variant] == nil })
	for _, m := range moves {
		m.saved.moving = true
	}
	d.structure(s, p)
	for _, m := range moves {
		m.saved.moving = false
		to := p
		if !m.common {
			to = *(*unsafe.Pointer)(unsafe.Add(p, m.variant.offset))
		}
		d.moved(m, values[m.saved], unsafe.Add(to, m.bound.offset))
	}
}

// findValues reads a union or a variant, and notes where its fields begin. It leaves out the variants that are nil.
func (d *decoder) findValues(s *schema, values map[*schema][]byte) {
	d.length(s)
	for _, f := range s.fields {
		switch {
		case f.target == nil || !s.packs(f.name):
			values[f] = d.data
			d.skip(f)
		case d.length(f) > 0:
			values[f] = d.data
			d.findValues(f.elem, values)
		}
	}
}

// moved reads the value of a field that has moved. For an exchange it is a common field, in both directions.
func (d *decoder) moved(m move, value []byte, p unsafe.Pointer) {
	if x := d.exchange; x != nil {
		outer := len(x.path)
		x.path = append(append(x.path, '.'), m.saved.name...)
		defer func() { x.path = x.path[:outer] }()
	}
	inner := decoder{data: value, exchange: d.exchange}
	inner.value(m.bound, p)
	if inner.err != nil {
		d.fail(inner.err)
	}
}

// moveMembers is the same for JSON. variant is the type of the member with that name.
func moveMembers(union, variant reflect.Type, o jsonObject, name string) jsonObject {
	if o.byName[name][0] != '{' {
		return o
	}
	own := parseObject(o.byName[name])
	o, own = takeMembers(o, own, union, variant)
	own, o = takeMembers(own, o, variant, union)
	return o.with(name, encodeObject(own.list))
}

// takeMembers gives an object the members that it lacks from another one, whose type has no place for them.
func takeMembers(to, from jsonObject, toType, fromType reflect.Type) (jsonObject, jsonObject) {
	for _, m := range from.list {
		isMember := func(f storedField) bool { return sameWords(f.name, m.name) || f.plain == m.name }
		if to.byName[m.name] == nil && slices.ContainsFunc(storedFields(toType), isMember) &&
			!slices.ContainsFunc(storedFields(fromType), isMember) {
			to, from = to.with(m.name, m.value), from.with(m.name, nil)
		}
	}
	return to, from
}
