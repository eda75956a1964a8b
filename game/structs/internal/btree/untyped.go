package btree

import (
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/heapsort"
)

// Untyped is a [Tree] for callers that know its types only by reflection. The pointers are to values of its [Entry].
type Untyped interface {
	// Build returns a tree of count entries, which fill sets one by one, in any order. It leaves out those for which
	// fill returns false. Of entries with equal keys it keeps one, and returns another as duplicate.
	Build(count int, fill func(i int, entry unsafe.Pointer) bool) (root *Page, duplicate unsafe.Pointer)
	// CloneLeaf returns a copy of a leaf, whose values the caller may change until it uses the leaf in a tree.
	CloneLeaf(leaf *Page) *Page
	// SetEntry is Set.
	SetEntry(root *Page, entry unsafe.Pointer) *Page
	// DeleteEntry is Delete for the key of an entry.
	DeleteEntry(root *Page, entry unsafe.Pointer) *Page
}

// Build implements [Untyped].
func (t Tree[K, V]) Build(count int, fill func(int, unsafe.Pointer) bool) (root *Page, duplicate unsafe.Pointer) {
	all, sorted := make([]Entry[K, V], 0, count), true
	for i := range count {
		n := len(all)
		if all = append(all, Entry[K, V]{}); !fill(i, unsafe.Pointer(&all[n])) {
			all = all[:n]
		} else if n > 0 && all[n-1].Key >= all[n].Key {
			sorted = false
		}
	}
	if !sorted {
		all, duplicate = t.sort(all)
	}
	level := split(all, t.LeafSize, t.leaf)
	for len(level) > 1 {
		level = split(level, fanout, inner)
	}
	if len(level) == 0 {
		return nil, nil
	}
	return level[0], duplicate
}

// sort returns entries in order and without duplicates, in other memory.
func (Tree[K, V]) sort(all []Entry[K, V]) (sorted []Entry[K, V], duplicate unsafe.Pointer) {
	order := make([]*Entry[K, V], len(all))
	for i := range all {
		order[i] = &all[i]
	}
	heapsort.Sort(len(order), func(i, j int) bool { return order[i].Key < order[j].Key },
		func(i, j int) { order[i], order[j] = order[j], order[i] })
	sorted = make([]Entry[K, V], 0, len(all))
	for i, e := range order {
		if i > 0 && order[i-1].Key == e.Key {
			duplicate = unsafe.Pointer(e)
		} else {
			sorted = append(sorted, *e)
		}
	}
	return sorted, duplicate
}

// split makes pages of up to size items each. They get copies, so that no page keeps the memory of another alive.
func split[T any](items []T, size int, page func([]T) *Page) (pages []*Page) {
	for from := 0; from < len(items); from += size {
		pages = append(pages, page(clone(items[from:min(from+size, len(items))])))
	}
	return pages
}

// CloneLeaf implements [Untyped].
func (t Tree[K, V]) CloneLeaf(leaf *Page) *Page { return t.leaf(clone(t.entries(leaf))) }

// SetEntry implements [Untyped].
func (t Tree[K, V]) SetEntry(root *Page, e unsafe.Pointer) *Page {
	return t.Set(root, (*Entry[K, V])(e))
}

// DeleteEntry implements [Untyped].
func (t Tree[K, V]) DeleteEntry(root *Page, e unsafe.Pointer) *Page { return t.Delete(root, *(*K)(e)) }
