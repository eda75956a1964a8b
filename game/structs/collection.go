package structs

import (
	"iter"
	"reflect"
	"sync"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// Key is the constraint for the keys of a [Collection].
type Key interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~string
}

// A Collection is a map for thousands of elements, of which few change in a tick. Unlike a slice or a Go map, it knows
// what was written, so the other elements cost no time. It is ordered by key, and takes the tags of a list or map. The
// zero Collection is empty and ready for use. The manual is docs/logic/state.md.
//
// Clients see it as a list if V has an integer field of type K that is tagged id or player. That field must then equal
// the element's key. Otherwise they see it as a map.
//
// Elements are copied on their way in and out, together with their slices, maps and pointers, so only Set, Update,
// Delete and Clear change a Collection. V must not itself be a pointer, and all its fields must be saved.
//
// A Collection is a value, like an array: assigning it makes an independent copy, in constant time. Different
// goroutines may use different copies.
//
// Reading and writing an element take logarithmic time. A write allocates about 1 kB.
type Collection[K Key, V any] struct {
	_     [0]collectionOf[K, V]
	pages pages
}

// pages is the memory layout of every Collection.
type pages struct {
	root *btree.Page
	node *node // of the Collection; not nil if root is not
}

// Len returns the number of elements.
func (c Collection[K, V]) Len() int { return c.pages.len() }

func (p *pages) len() int {
	if p.root == nil {
		return 0
	}
	return p.root.Len
}

// Has reports whether there is an element with a key.
func (c Collection[K, V]) Has(key K) bool { return btree.Tree[K, V]{}.Find(c.pages.root, key) != nil }

// Get returns a copy of the element with a key, and whether there is one.
func (c Collection[K, V]) Get(key K) (value V, ok bool) {
	p := btree.Tree[K, V]{}.Find(c.pages.root, key)
	switch {
	case p == nil:
		return value, false
	case c.pages.node.elem.shares:
		return deepCopy(c.pages.node.elem, *p), true
	}
	return *p, true
}

// All returns the keys with copies of their elements, in ascending order of key. The loop may change the Collection,
// and still yields it as it was when All was called.
func (c Collection[K, V]) All() iter.Seq2[K, V] {
	var lowest K
	if c.pages.root != nil {
		lowest = *(*K)(c.pages.root.First)
	}
	return c.From(lowest)
}

// From is like [Collection.All], but leaves out the keys below a key.
func (c Collection[K, V]) From(key K) iter.Seq2[K, V] {
	return func(yield func(K, V) bool) {
		var t btree.Tree[K, V]
		root := c.pages.root
		for run := t.Run(root, key, false); len(run) > 0; run = t.Run(root, run[len(run)-1].Key, true) {
			elem := c.pages.node.elem
			for i := range run {
				value := run[i].Value
				if elem.shares {
					value = deepCopy(elem, value)
				}
				if !yield(run[i].Key, value) {
					return
				}
			}
		}
	}
}

// Set adds or replaces the element with a key. It panics if the element's id has to equal the key and does not, or if V
// cannot be saved.
func (c *Collection[K, V]) Set(key K, value V) {
	t, e := c.tree(), btree.Entry[K, V]{Key: key, Value: value}
	n := c.pages.node
	if wrong := n.wrongKey(n.collection.at(unsafe.Pointer(&e), 0)); wrong != "" {
		panic("structs: " + wrong)
	}
	if old := t.Find(c.pages.root, key); old != nil && memoryOf(old) == memoryOf(&e.Value) {
		return
	}
	if n.elem.shares {
		e.Value = deepCopy(n.elem, value)
	}
	c.pages.root = t.Set(c.pages.root, &e)
}

// Update calls change with a copy of the element with a key, and stores the result, unless change has deleted that
// element. It reports whether there was such an element. It panics as [Collection.Set] does, and if change writes the
// same element with Set or Update, because one of the two writes would be lost.
func (c *Collection[K, V]) Update(key K, change func(*V)) bool {
	value, ok := c.Get(key)
	if !ok {
		return false
	}
	var t btree.Tree[K, V]
	before := c.pages.root
	if change(&value); c.pages.root != before {
		now := t.Find(c.pages.root, key)
		if now == nil {
			return true
		}
		was := t.Find(before, key)
		if memoryOf(now) != memoryOf(was) && c.pages.node.elem.differ(unsafe.Pointer(now), unsafe.Pointer(was)) {
			panic("structs: an element of a Collection was written during its own Update; use the pointer instead")
		}
	}
	c.Set(key, value)
	return true
}

// Delete removes the element with a key, and reports whether there was one.
func (c *Collection[K, V]) Delete(key K) bool {
	before := c.pages.root
	c.pages.root = c.tree().Delete(before, key)
	return c.pages.root != before
}

// Clear removes all elements.
func (c *Collection[K, V]) Clear() { c.pages = pages{} }

// tree prepares the Collection for a write.
func (c *Collection[K, V]) tree() btree.Tree[K, V] {
	if c.pages.node == nil {
		c.pages.node = collectionNode(reflect.TypeFor[Collection[K, V]]())
	}
	return btree.Tree[K, V]{LeafSize: c.pages.node.collection.leafSize}
}

var collectionNodes sync.Map // by reflect.Type

func collectionNode(t reflect.Type) *node {
	if n, ok := collectionNodes.Load(t); ok {
		return n.(*node)
	}
	n, err := describe(t, t.String(), nil)
	if err != nil {
		panic(err)
	}
	collectionNodes.Store(t, n)
	return n
}

func deepCopy[V any](n *node, value V) V {
	n.unshare(unsafe.Pointer(&value))
	return value
}

func memoryOf[V any](p *V) string {
	return unsafe.String((*byte)(unsafe.Pointer(p)), unsafe.Sizeof(*p))
}
