//go:build !wasip1

package structs

import (
	"fmt"
	"math"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// This file loads a Collection from a saved collection, slice, array or map, and those from a saved collection. The key
// of an element of a list is its identity, or else its index. Elements may be behind pointers in the plain container.

func hasElements(k reflect.Kind) bool {
	return k == reflect.Slice || k == reflect.Array || k == reflect.Map
}

// bindCollection is bind for two containers of which at least one is a collection.
func (s *schema) bindCollection(n *node, path string) error {
	if s.key != nil && n.key != nil {
		if err := s.key.bind(n.key, path); err != nil {
			return err
		}
	}
	saved, _ := s.elem.identity()
	to := n.elem
	if to.kind == reflect.Pointer {
		to = to.elem
	}
	s.elem.target = to // also of a pointer, for the exchange
	s.listKey = to.identity()
	return saved.bind(to, path+"[]")
}

// piece reads a collection of a rope.
func (d *decoder) piece(n *node, p unsafe.Pointer) {
	if *(*pages)(p) = (pages{}); d.count(math.MaxInt) > 0 {
		*(*pages)(p), d.pieces = pages{d.pieces[0].Value.(*btree.Page), n}, d.pieces[1:]
	}
}

// intoCollection reads the elements of any container into the Collection at p. It leaves out nil pointers.
func (d *decoder) intoCollection(s *schema, p unsafe.Pointer, length int, enter func(decoder, int)) {
	elem, _ := s.elem.identity()
	err := s.target.build(p, length, func(i int, e entry) bool {
		if enter(*d, i); s.key != nil {
			d.value(s.key, e.key)
		}
		if elem != s.elem && d.length(s.elem) < 0 || d.err != nil {
			return false
		}
		if d.value(elem, e.value); s.key == nil && !s.target.setKey(e, s.listKey, i) {
			d.fail(mistake(s.path, misfitKey))
		}
		return true
	})
	if err != nil {
		d.fail(mistake(s.path, err.Error()))
	}
}

const misfitKey = "the id or index of a saved element does not fit the key of the Collection"

// setKey sets the key of an entry to a field of its value, or to an index if id is nil. It reports whether that fits.
func (n *node) setKey(e entry, id *field, index int) bool {
	if id == nil {
		return n.key.isInteger() && convert(reflect.Int64, int64(index), n.key.kind, e.key)
	}
	from := unsafe.Add(e.value, id.offset)
	if id.kind == reflect.String && n.key.kind == reflect.String {
		*(*string)(e.key) = *(*string)(from)
		return true
	}
	return id.isInteger() && n.key.isInteger() && convert(id.kind, loadBits(id.kind, from), n.key.kind, e.key)
}

// build replaces the Collection at p by up to count entries, which fill sets. The error is about their keys.
func (n *node) build(p unsafe.Pointer, count int, fill func(i int, e entry) bool) (err error) {
	c := n.collection
	root, duplicate := c.Build(count, func(i int, at unsafe.Pointer) bool {
		e := c.at(at, 0)
		ok := fill(i, e)
		if ok && c.id != nil && c.idOf(e) != loadBits(n.key.kind, e.key) && err == nil {
			err = fmt.Errorf("at %v, %s", n.key.value(e.key), n.wrongKey())
		}
		return ok
	})
	if duplicate != nil {
		return fmt.Errorf("two saved elements have the key %v, and a Collection would lose one", n.key.value(duplicate))
	}
	*(*pages)(p) = pages{root, n}
	return err
}

// plainElement reads an element into a slot of a slice, array or map.
func (d *decoder) plainElement(s *schema, slot unsafe.Pointer) (elem unsafe.Pointer) {
	if n := s.target.elem; s.collection && n.kind == reflect.Pointer {
		*(*unsafe.Pointer)(slot) = n.elem.alloc()
		slot = *(*unsafe.Pointer)(slot)
	}
	d.value(s.elem, slot)
	return slot
}

// dropKey reads an entry of a collection into a slot of a list. That must lose nothing.
func (d *decoder) dropKey(s *schema, slot unsafe.Pointer, index int) {
	var text string
	var number int64
	if s.key.kind == reflect.String {
		text = string(d.sized())
	} else {
		number = d.bits(s.key.kind)
	}
	elem := d.plainElement(s, slot)
	kept := s.key.kind != reflect.String && number == int64(index)
	if id := s.listKey; id != nil && id.kind == reflect.String {
		kept = s.key.kind == reflect.String && text == *(*string)(unsafe.Add(elem, id.offset))
	} else if id != nil {
		kept = s.key.kind != reflect.String && number == loadBits(id.kind, unsafe.Add(elem, id.offset))
	}
	if !kept {
		d.fail(mistake(s.path, "a list would lose the keys of the saved Collection, which are not the elements' ids or "+
			"indexes; use a map"))
	}
}

// identity returns the field that identifies a struct, also in an embedded one, or nil.
func (n *node) identity() (id *field) {
	for _, f := range n.fields {
		candidate := &f
		if inner := f.identity(); f.embedded && inner != nil {
			candidate, inner.offset = inner, f.offset+inner.offset
		}
		if role := candidate.identityRole(); role != 0 && (id == nil || role > id.identityRole()) {
			id = candidate
		}
	}
	return id
}
