package btree

import (
	"cmp"
	"unsafe"
)

// memory makes and copies the entries of one type.
type memory interface {
	make(n int) unsafe.Pointer
	copy(to, from unsafe.Pointer, n int)
}

type typedMemory[E any] struct{}

func (typedMemory[E]) make(n int) unsafe.Pointer { return unsafe.Pointer(&make([]E, n)[0]) }

func (typedMemory[E]) copy(to, from unsafe.Pointer, n int) {
	copy(unsafe.Slice((*E)(to), n), unsafe.Slice((*E)(from), n))
}

// keyed writes to trees. Of an entry it knows only the key, so the type of the values may be made at run time.
type keyed[K cmp.Ordered] struct {
	leafSize int
	stride   uintptr // the size of an entry
	memory
}

func (t keyed[K]) at(leaf *Page, i int) unsafe.Pointer {
	return unsafe.Add(leaf.First, uintptr(i)*t.stride)
}

func (t keyed[K]) key(leaf *Page, i int) K { return *(*K)(t.at(leaf, i)) }

// span is some entries of a leaf.
type span struct {
	leaf     *Page
	from, to int
}

// join returns a new leaf with some zero entries between two spans, or nil if it would be empty.
func (t keyed[K]) join(a span, gap int, b span) *Page {
	before, after := a.to-a.from, b.to-b.from
	if before+gap+after == 0 {
		return nil
	}
	p := &Page{First: t.make(before + gap + after), Len: before + gap + after}
	if before > 0 {
		t.copy(p.First, t.at(a.leaf, a.from), before)
	}
	if after > 0 {
		t.copy(t.at(p, before+gap), t.at(b.leaf, b.from), after)
	}
	return p
}

func (t keyed[K]) slice(leaf *Page, from, to int) *Page {
	return t.join(span{leaf, from, to}, 0, span{})
}

// insert returns a tree that has a zero entry where a key belongs, in place of any that has the key. The caller must
// set that entry.
func (t keyed[K]) insert(root *Page, key K) (_ *Page, entry unsafe.Pointer) {
	if root == nil {
		root = t.join(span{}, 1, span{})
		return root, root.First
	}
	left, right, entry := t.set(root, key, true)
	if right == nil {
		return left, entry
	}
	return inner([]*Page{left, right}), entry
}

// set returns the page that replaces p, and a second one if it has split. last says that p ends the tree. Appending
// there leaves full pages as they are, because most keys are counted up.
func (t keyed[K]) set(p *Page, key K, last bool) (left, right *Page, entry unsafe.Pointer) {
	if p.Children == nil {
		return t.setInLeaf(p, key, last)
	}
	i := child(p, key)
	left, right, entry = t.set(p.Children[i], key, last && i == len(p.Children)-1)
	switch {
	case right == nil:
		return p.With(i, left), nil, entry
	case left == p.Children[i] && len(p.Children) == fanout:
		return p, inner([]*Page{right}), entry
	}
	all := splice(p.Children, i, i+1, left, right)
	if len(all) <= fanout {
		return inner(all), nil, entry
	}
	return inner(clone(all[:len(all)/2])), inner(clone(all[len(all)/2:])), entry
}

func (t keyed[K]) setInLeaf(p *Page, key K, last bool) (left, right *Page, entry unsafe.Pointer) {
	i, found := search(p, t.stride, key)
	switch {
	case found:
		left = t.join(span{p, 0, i}, 1, span{p, i + 1, p.Len})
		return left, nil, t.at(left, i)
	case last && i >= t.leafSize:
		right = t.join(span{}, 1, span{})
		return p, right, right.First
	}
	all := t.join(span{p, 0, i}, 1, span{p, i, p.Len})
	if all.Len <= t.leafSize {
		return all, nil, t.at(all, i)
	}
	left, right = t.slice(all, 0, all.Len/2), t.slice(all, all.Len/2, all.Len)
	if i < left.Len {
		return left, right, t.at(left, i)
	}
	return left, right, t.at(right, i-left.Len)
}

// remove is Tree.Delete.
func (t keyed[K]) remove(root *Page, key K) *Page {
	if find(root, t.stride, key) == nil {
		return root
	}
	for root = t.delete(root, key); root != nil && len(root.Children) == 1; {
		root = root.Children[0]
	}
	return root
}

func (t keyed[K]) delete(p *Page, key K) *Page {
	if p.Children == nil {
		i, _ := search(p, t.stride, key)
		return t.join(span{p, 0, i}, 0, span{p, i + 1, p.Len})
	}
	i := child(p, key)
	rest := t.delete(p.Children[i], key)
	switch {
	case rest == nil:
		return inner(splice(p.Children, i, i+1))
	case i > 0 && t.fit(p.Children[i-1], rest):
		return inner(splice(p.Children, i-1, i+1, t.merge(p.Children[i-1], rest)))
	case i+1 < len(p.Children) && t.fit(rest, p.Children[i+1]):
		return inner(splice(p.Children, i, i+2, t.merge(rest, p.Children[i+1])))
	}
	return p.With(i, rest)
}

// fit reports whether two neighbours fit into one page that will not split again at once.
func (t keyed[K]) fit(a, b *Page) bool {
	if a.Children == nil {
		return a.Len+b.Len <= t.leafSize*7/8
	}
	return len(a.Children)+len(b.Children) <= fanout*7/8
}

func (t keyed[K]) merge(a, b *Page) *Page {
	if a.Children == nil {
		return t.join(span{a, 0, a.Len}, 0, span{b, 0, b.Len})
	}
	return inner(splice(b.Children, 0, 0, a.Children...))
}
