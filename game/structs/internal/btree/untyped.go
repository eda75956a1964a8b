package btree

import (
	"cmp"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/heapsort"
)

// Untyped is a [Tree] for callers that know its types only by reflection. The pointers are to values of its [Entry].
// Where only the key counts, a pointer to a key will do.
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
	// LeafOf returns the leaf in which the key of an entry belongs, in a tree that is not empty, and the entry after
	// that leaf or nil.
	LeafOf(root *Page, entry unsafe.Pointer) (leaf *Page, next unsafe.Pointer)
}

// Untyped returns the same operations without their types.
func (t Tree[K, V]) Untyped() Untyped { return t.keyed() }

// Reflected returns the operations for a struct that has the fields of an [Entry], and is made at run time.
func Reflected[K cmp.Ordered](entry reflect.Type, leafSize int) Untyped {
	return keyed[K]{leafSize, entry.Size(), reflectedMemory{entry, reflect.SliceOf(entry)}}
}

type reflectedMemory struct{ entry, list reflect.Type }

func (m reflectedMemory) make(n int) unsafe.Pointer {
	return reflect.MakeSlice(m.list, n, n).UnsafePointer()
}

func (m reflectedMemory) copy(to, from unsafe.Pointer, n int) {
	reflect.Copy(reflect.SliceAt(m.entry, to, n), reflect.SliceAt(m.entry, from, n))
}

// Build implements [Untyped].
func (t keyed[K]) Build(count int, fill func(int, unsafe.Pointer) bool) (root *Page, duplicate unsafe.Pointer) {
	if count == 0 {
		return nil, nil
	}
	all, sorted := &Page{First: t.make(count)}, true
	for i := range count {
		n := all.Len
		if !fill(i, t.at(all, n)) {
			t.copy(t.at(all, n), t.make(1), 1)
			continue
		}
		all.Len++
		sorted = sorted && (n == 0 || t.key(all, n-1) < t.key(all, n))
	}
	if !sorted {
		all, duplicate = t.sort(all)
	}
	// The pages get copies, so that none keeps the memory of another alive.
	level := split(all.Len, t.leafSize, func(from, to int) *Page { return t.slice(all, from, to) })
	for len(level) > 1 {
		children := level
		level = split(len(children), fanout, func(from, to int) *Page { return inner(clone(children[from:to])) })
	}
	if len(level) == 0 {
		return nil, nil
	}
	return level[0], duplicate
}

// sort returns the entries of a leaf in order and without duplicates, in other memory.
func (t keyed[K]) sort(all *Page) (sorted *Page, duplicate unsafe.Pointer) {
	order := make([]*K, all.Len)
	for i := range order {
		order[i] = (*K)(t.at(all, i))
	}
	heapsort.Sort(len(order), func(i, j int) bool { return *order[i] < *order[j] },
		func(i, j int) { order[i], order[j] = order[j], order[i] })
	sorted = &Page{First: t.make(all.Len)}
	for i, key := range order {
		if i > 0 && *order[i-1] == *key {
			duplicate = unsafe.Pointer(key)
		} else {
			t.copy(t.at(sorted, sorted.Len), unsafe.Pointer(key), 1)
			sorted.Len++
		}
	}
	return sorted, duplicate
}

// split makes pages of up to size items each.
func split(items, size int, page func(from, to int) *Page) (pages []*Page) {
	for from := 0; from < items; from += size {
		pages = append(pages, page(from, min(from+size, items)))
	}
	return pages
}

// CloneLeaf implements [Untyped].
func (t keyed[K]) CloneLeaf(leaf *Page) *Page { return t.slice(leaf, 0, leaf.Len) }

// SetEntry implements [Untyped].
func (t keyed[K]) SetEntry(root *Page, e unsafe.Pointer) *Page {
	root, slot := t.insert(root, *(*K)(e))
	t.copy(slot, e, 1)
	return root
}

// DeleteEntry implements [Untyped].
func (t keyed[K]) DeleteEntry(root *Page, e unsafe.Pointer) *Page { return t.remove(root, *(*K)(e)) }

// LeafOf implements [Untyped].
func (keyed[K]) LeafOf(p *Page, e unsafe.Pointer) (leaf *Page, next unsafe.Pointer) {
	for p.Children != nil {
		i := child(p, *(*K)(e))
		if i+1 < len(p.Children) {
			next = p.Children[i+1].First
		}
		p = p.Children[i]
	}
	return p, next
}
