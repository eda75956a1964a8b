// Package btree is the persistent B+ tree behind structs.Collection. Pages are immutable: a write copies the path to
// its leaf. So an unchanged address means unchanged content, and an old root is a snapshot.
//
// Pages have no type parameters, so that code which knows the entries only by reflection can walk them. A nil *Page is
// an empty tree. The shape of a tree depends on its history; nothing that is stored or sent may depend on the shape.
package btree

import (
	"cmp"
	"sync/atomic"
	"unsafe"
)

// fanout is the maximum number of children of a page. It is low because a tick visits the siblings of all pages on the
// path to a write.
const fanout = 8

// A Page is a leaf with entries, or an inner page. It is never empty, and all leaves have the same depth.
type Page struct {
	Children []*Page        // nil in a leaf
	First    unsafe.Pointer // to the lowest Entry; in a leaf, the others follow it
	Len      int            // entries, including those of the children

	// What callers have derived from the content. Matches on different goroutines may share a page.
	Sum, Rounded atomic.Value
}

// An Entry is an element with its key.
type Entry[K cmp.Ordered, V any] struct {
	Key   K
	Value V
}

// inner returns a page that takes ownership of some children, or nil if there are none.
func inner(children []*Page) *Page {
	if len(children) == 0 {
		return nil
	}
	p := &Page{Children: children, First: children[0].First}
	for _, child := range children {
		p.Len += child.Len
	}
	return p
}

// EachLeaf visits the leaves in order.
func (p *Page) EachLeaf(visit func(*Page)) {
	switch {
	case p == nil:
	case p.Children == nil:
		visit(p)
	default:
		for _, child := range p.Children {
			child.EachLeaf(visit)
		}
	}
}

// With returns a copy of an inner page with another child at an index.
func (p *Page) With(i int, child *Page) *Page {
	c := new(struct { // one allocation, because each write copies a page of every level
		Page
		children [fanout]*Page
	})
	c.Children = append(c.children[:0], p.Children...)
	c.Children[i] = child
	c.First, c.Len = c.Children[0].First, p.Len-p.Children[i].Len+child.Len
	return &c.Page
}

// splice returns a new list, in which some values replace list[from:to].
func splice[T any](list []T, from, to int, values ...T) []T {
	out := make([]T, 0, len(list)-(to-from)+len(values))
	return append(append(append(out, list[:from]...), values...), list[to:]...)
}

func clone[T any](list []T) []T { return splice(list, 0, 0) }

// Tree has the operations on trees of one type. They take a root, and those that write return the new one.
type Tree[K cmp.Ordered, V any] struct {
	LeafSize int // the maximum number of entries in a leaf; reading does not need it
}

func (Tree[K, V]) entries(leaf *Page) []Entry[K, V] {
	return unsafe.Slice((*Entry[K, V])(leaf.First), leaf.Len)
}

func (t Tree[K, V]) keyed() keyed[K] {
	return keyed[K]{t.LeafSize, unsafe.Sizeof(Entry[K, V]{}), typedMemory[Entry[K, V]]{}}
}

// child returns the index of the child in which a key is, or belongs.
func child[K cmp.Ordered](p *Page, key K) (i int) {
	for last := len(p.Children) - 1; i < last; {
		if middle := (i + last + 1) / 2; *(*K)(p.Children[middle].First) <= key {
			i = middle
		} else {
			last = middle - 1
		}
	}
	return i
}

// search returns where a key is, or belongs, in a leaf whose entries have a size.
func search[K cmp.Ordered](leaf *Page, stride uintptr, key K) (i int, found bool) {
	for end := leaf.Len; i < end; {
		if middle := (i + end) / 2; *(*K)(unsafe.Add(leaf.First, uintptr(middle)*stride)) < key {
			i = middle + 1
		} else {
			end = middle
		}
	}
	return i, i < leaf.Len && *(*K)(unsafe.Add(leaf.First, uintptr(i)*stride)) == key
}

// find returns the entry of a key, or nil.
func find[K cmp.Ordered](p *Page, stride uintptr, key K) unsafe.Pointer {
	if p == nil {
		return nil
	}
	for p.Children != nil {
		p = p.Children[child(p, key)]
	}
	if i, found := search(p, stride, key); found {
		return unsafe.Add(p.First, uintptr(i)*stride)
	}
	return nil
}

// Find returns the value of a key, which must not be modified, or nil.
func (Tree[K, V]) Find(p *Page, key K) *V {
	if e := find(p, unsafe.Sizeof(Entry[K, V]{}), key); e != nil {
		return &(*Entry[K, V])(e).Value
	}
	return nil
}

// Run returns the entries of one leaf, starting with the first whose key is at least from, or above it if after is set.
// It returns nothing if there is no such entry. The entries must not be modified.
func (t Tree[K, V]) Run(p *Page, from K, after bool) []Entry[K, V] {
	if p == nil {
		return nil
	}
	if p.Children == nil {
		i, found := search(p, unsafe.Sizeof(Entry[K, V]{}), from)
		if found && after {
			i++
		}
		return t.entries(p)[i:]
	}
	for _, next := range p.Children[child(p, from):] {
		if run := t.Run(next, from, after); len(run) > 0 {
			return run
		}
	}
	return nil
}

// Set adds or replaces an entry.
func (t Tree[K, V]) Set(root *Page, e *Entry[K, V]) *Page {
	root, slot := t.keyed().insert(root, e.Key)
	*(*Entry[K, V])(slot) = *e
	return root
}

// Delete removes the entry of a key. It returns root if there is none.
func (t Tree[K, V]) Delete(root *Page, key K) *Page { return t.keyed().remove(root, key) }
