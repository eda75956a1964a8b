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

func (Tree[K, V]) leaf(entries []Entry[K, V]) *Page {
	if len(entries) == 0 {
		return nil
	}
	return &Page{First: unsafe.Pointer(&entries[0]), Len: len(entries)}
}

// child returns the index of the child in which a key is, or belongs.
func (Tree[K, V]) child(p *Page, key K) (i int) {
	for last := len(p.Children) - 1; i < last; {
		if middle := (i + last + 1) / 2; *(*K)(p.Children[middle].First) <= key {
			i = middle
		} else {
			last = middle - 1
		}
	}
	return i
}

// search returns where a key is, or belongs, in a leaf.
func (t Tree[K, V]) search(leaf *Page, key K) (i int, found bool) {
	entries := t.entries(leaf)
	for end := len(entries); i < end; {
		if middle := (i + end) / 2; entries[middle].Key < key {
			i = middle + 1
		} else {
			end = middle
		}
	}
	return i, i < len(entries) && entries[i].Key == key
}

// Find returns the value of a key, which must not be modified, or nil.
func (t Tree[K, V]) Find(p *Page, key K) *V {
	if p == nil {
		return nil
	}
	for p.Children != nil {
		p = p.Children[t.child(p, key)]
	}
	if i, found := t.search(p, key); found {
		return &t.entries(p)[i].Value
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
		i, found := t.search(p, from)
		if found && after {
			i++
		}
		return t.entries(p)[i:]
	}
	for _, child := range p.Children[t.child(p, from):] {
		if run := t.Run(child, from, after); len(run) > 0 {
			return run
		}
	}
	return nil
}

// Set adds or replaces an entry.
func (t Tree[K, V]) Set(root *Page, e *Entry[K, V]) *Page {
	if root == nil {
		return t.leaf([]Entry[K, V]{*e})
	}
	left, right := t.set(root, e, true)
	if right == nil {
		return left
	}
	return inner([]*Page{left, right})
}

// set returns the page that replaces p, and a second one if it has split. last says that p ends the tree. Appending
// there leaves full pages as they are, because most keys are counted up.
func (t Tree[K, V]) set(p *Page, e *Entry[K, V], last bool) (left, right *Page) {
	if p.Children == nil {
		return t.setInLeaf(p, e, last)
	}
	i := t.child(p, e.Key)
	left, right = t.set(p.Children[i], e, last && i == len(p.Children)-1)
	switch {
	case right == nil:
		return p.With(i, left), nil
	case left == p.Children[i] && len(p.Children) == fanout:
		return p, inner([]*Page{right})
	}
	all := splice(p.Children, i, i+1, left, right)
	if len(all) <= fanout {
		return inner(all), nil
	}
	return inner(clone(all[:len(all)/2])), inner(clone(all[len(all)/2:]))
}

func (t Tree[K, V]) setInLeaf(p *Page, e *Entry[K, V], last bool) (left, right *Page) {
	i, found := t.search(p, e.Key)
	switch {
	case found:
		return t.leaf(splice(t.entries(p), i, i+1, *e)), nil
	case last && i >= t.LeafSize:
		return p, t.leaf([]Entry[K, V]{*e})
	}
	all := splice(t.entries(p), i, i, *e)
	if len(all) <= t.LeafSize {
		return t.leaf(all), nil
	}
	return t.leaf(clone(all[:len(all)/2])), t.leaf(clone(all[len(all)/2:]))
}

// Delete removes the entry of a key. It returns root if there is none.
func (t Tree[K, V]) Delete(root *Page, key K) *Page {
	if t.Find(root, key) == nil {
		return root
	}
	for root = t.delete(root, key); root != nil && len(root.Children) == 1; {
		root = root.Children[0]
	}
	return root
}

func (t Tree[K, V]) delete(p *Page, key K) *Page {
	if p.Children == nil {
		i, _ := t.search(p, key)
		return t.leaf(splice(t.entries(p), i, i+1))
	}
	i := t.child(p, key)
	child := t.delete(p.Children[i], key)
	switch {
	case child == nil:
		return inner(splice(p.Children, i, i+1))
	case i > 0 && t.fit(p.Children[i-1], child):
		return inner(splice(p.Children, i-1, i+1, t.merge(p.Children[i-1], child)))
	case i+1 < len(p.Children) && t.fit(child, p.Children[i+1]):
		return inner(splice(p.Children, i, i+2, t.merge(child, p.Children[i+1])))
	}
	return p.With(i, child)
}

// fit reports whether two neighbours fit into one page that will not split again at once.
func (t Tree[K, V]) fit(a, b *Page) bool {
	if a.Children == nil {
		return a.Len+b.Len <= t.LeafSize*7/8
	}
	return len(a.Children)+len(b.Children) <= fanout*7/8
}

func (t Tree[K, V]) merge(a, b *Page) *Page {
	if a.Children == nil {
		return t.leaf(splice(t.entries(b), 0, 0, t.entries(a)...))
	}
	return inner(splice(b.Children, 0, 0, a.Children...))
}
