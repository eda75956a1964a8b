//go:build !wasip1

package structs

import (
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// A stand-in is loaded like an instance of its class from a version in which that has more fields, and it becomes
// itself again in the same way. So fields may move, and an exchange keeps those that lie deeper within its values.

// recast reads the union at which d is into p once more, with the variant of its saved kind as that of u.
func (d decoder) recast(s *schema, p unsafe.Pointer, saved string, u unpacked) error {
	from := dynamic.VariantField(saved)
	at := slices.IndexFunc(s.fields, func(f *schema) bool { return f.name == from })
	if at < 0 {
		return nil
	}
	again := s.unbound()
	for _, f := range again.fields {
		if s.packs(f.name) {
			f.becomes = "-" // no field, for they are nil
		}
	}
	variant := again.fields[at]
	variant.name = dynamic.VariantField(u.own) // so an exchange has one path in both directions
	variant.becomes = dynamic.VariantField(u.kind)
	if err := again.bind(s.target, s.path); err != nil {
		return err
	}
	d.unionFields(again, p)
	if d.err != nil || variant.target == nil || *(*unsafe.Pointer)(unsafe.Add(p, variant.offset)) == nil {
		return d.err
	}
	loaded := *(*unsafe.Pointer)(unsafe.Add(p, variant.offset))
	for _, f := range variant.elem.missing {
		moved := slices.ContainsFunc(again.moves, func(m move) bool { return m.saved.name == f.savedName() })
		if to := f.value(unsafe.Add(loaded, f.offset)); !moved && to.IsZero() { // or an exchange has had a newer value
			to.Set(f.value(unsafe.Add(u.variant.UnsafePointer(), f.offset)))
		}
	}
	return nil
}

// unbound returns a deep copy of a schema as it was saved.
func (s *schema) unbound() *schema {
	if s == nil {
		return nil
	}
	c := &schema{
		kind: s.kind, name: s.name, lineage: s.lineage, key: s.key.unbound(), elem: s.elem.unbound(), length: s.length,
		encoded: s.encoded, collection: s.collection, keyIsID: s.keyIsID,
	}
	for _, f := range s.fields {
		c.fields = append(c.fields, f.unbound())
	}
	return c
}
