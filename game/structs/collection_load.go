//go:build !wasip1

package structs

import (
	"errors"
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
	err := saved.bind(to, path+"[]")
	s.listKey = saved.findKey()
	return err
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

// setKey gives an entry the key that its element has at an index of a list. It reports whether that fits.
func (n *node) setKey(e entry, path keyPath, index int) bool {
	kind, from := path.in(e.value, index)
	if kind == reflect.String && n.key.kind == reflect.String {
		*(*string)(e.key) = *(*string)(from)
		return true
	}
	return kind != reflect.String && n.key.isInteger() && convert(kind, loadBits(kind, from), n.key.kind, e.key)
}

// build replaces the Collection at p by up to count entries, which fill sets. The error is about their keys.
func (n *node) build(p unsafe.Pointer, count int, fill func(i int, e entry) bool) (err error) {
	c := n.collection
	root, duplicate := c.Build(count, func(i int, at unsafe.Pointer) bool {
		e := c.at(at, 0)
		ok := fill(i, e)
		if wrong := n.wrongKey(e); ok && wrong != "" && err == nil {
			err = errors.New(wrong)
		}
		return ok
	})
	if duplicate != nil {
		return fmt.Errorf("two saved elements have the key %v, and a Collection would lose one", n.key.value(duplicate))
	}
	*(*pages)(p) = pages{root, n}
	return err
}

// plainElement reads an element into a slot of a slice, array or map. It returns nil for a nil pointer that has no
// place there.
func (d *decoder) plainElement(s *schema, slot unsafe.Pointer) (elem unsafe.Pointer) {
	saved, n := s.elem, s.target.elem
	switch was, is := saved.kind == reflect.Pointer, n.kind == reflect.Pointer; {
	case is && !was:
		*(*unsafe.Pointer)(slot) = n.elem.alloc()
		slot = *(*unsafe.Pointer)(slot)
	case was && !is:
		if d.length(saved) < 0 {
			return nil
		}
		saved = saved.elem
	}
	d.value(saved, slot)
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
	kind, key := s.listKey.in(d.plainElement(s, slot), index)
	if isText := kind == reflect.String; isText != (s.key.kind == reflect.String) ||
		isText && text != *(*string)(key) || !isText && number != loadBits(kind, key) {
		d.fail(mistake(s.path, "a list would lose the keys of the saved Collection, which are not the elements' "+
			"ids or indexes; use a map"))
	}
}

// A keyPath leads through embedded structs to the identity of an element. It is nil if there is none.
type keyPath []*schema

// findKey is schema.identity, but also looks into embedded structs.
func (s *schema) findKey() (path keyPath) {
	if _, id := s.identity(); id != nil {
		path = keyPath{id}
	}
	for _, f := range s.fields {
		if !f.embedded || f.kind != reflect.Struct {
			continue
		}
		if inner := f.findKey(); inner != nil && (path == nil || inner[len(inner)-1].role > path[len(path)-1].role) {
			path = append(keyPath{f}, inner...)
		}
	}
	return path
}

// in returns the identity of a loaded element, or else an index.
func (path keyPath) in(elem unsafe.Pointer, index int) (reflect.Kind, unsafe.Pointer) {
	if path == nil {
		return reflect.Int, unsafe.Pointer(new(index))
	}
	for _, f := range path {
		elem = unsafe.Add(elem, f.offset)
	}
	return path[len(path)-1].target.kind, elem
}
