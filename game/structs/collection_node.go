package structs

import (
	"reflect"
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// collectionType is what the node of a Collection has besides. The kind of that node is Slice or Map, as clients see
// it, so code that touches memory must test for a collection before it looks at the kind.
type collectionType struct {
	btree.Untyped
	plain    reflect.Type // the slice or map that it is to clients
	entry    reflect.Type // a btree.Entry
	stride   uintptr      // its size
	value    uintptr      // the offset of the value in it
	leafSize int
	id       *field // of the value, which equals the key; nil if clients see a map
}

// entryType returns a struct like btree.Entry.
func entryType(key, value reflect.Type) reflect.Type {
	return reflect.StructOf([]reflect.StructField{{Name: "Key", Type: key}, {Name: "Value", Type: value}})
}

// A leaf is the unit in which a write is copied, saved and turned into rows.
const (
	leafEntries = 32 // half as many if they have lists, and one if they have collections
	leafBytes   = 4096
)

// collectionOf marks a Collection for reflection, and keeps it from being compared with ==.
type collectionOf[K Key, V any] func()

type collectionMarker interface {
	describe(n *node, path string, outer []reflect.Type) error
}

// markerOf returns the marker of a Collection, or nil for any other type.
func markerOf(t reflect.Type) collectionMarker {
	if t.Kind() != reflect.Struct || t.NumField() < 2 || t.Field(t.NumField()-1).Type != reflect.TypeFor[pages]() {
		return nil
	}
	return reflect.Zero(t.Field(t.NumField() - 2).Type.Elem()).Interface().(collectionMarker)
}

// hasMarker reports whether a type is a Collection, points to one or embeds one.
func hasMarker(t reflect.Type) bool {
	return t.Implements(reflect.TypeFor[interface{ isCollection() }]()) || markerOf(t) != nil
}

func (Collection[K, V]) isCollection() {}

func (collectionOf[K, V]) describe(n *node, path string, outer []reflect.Type) error {
	c := &collectionType{entry: reflect.TypeFor[btree.Entry[K, V]](), plain: reflect.TypeFor[map[K]V]()}
	if err := n.describeCollection(c, path, outer); err != nil {
		return err
	}
	if c.id != nil {
		c.plain = reflect.TypeFor[[]V]()
	}
	n.kind, c.Untyped = c.plain.Kind(), btree.Tree[K, V]{LeafSize: c.leafSize}.Untyped()
	return nil
}

func (n *node) describeCollection(c *collectionType, path string, outer []reflect.Type) (err error) {
	value := c.entry.Field(1)
	if value.Type.Kind() == reflect.Pointer {
		return mistake(path, "a Collection copies its elements, so they must not be pointers; remove the *")
	}
	n.key, _ = describe(c.entry.Field(0).Type, path, nil) // every Key is supported
	if n.elem, err = describe(value.Type, path+"[]", outer); err != nil {
		return err
	}
	if name := n.elem.unsavedField(); name != "" {
		return mistake(path+"[]."+name, `a Collection saves all of its elements; remove the tag "-", or move the field`)
	}
	c.id = n.idField()
	n.collection, c.stride, c.value, c.leafSize = c, c.entry.Size(), value.Offset, leafEntries
	if n.elem.hasCollection() {
		c.leafSize = 1
	} else if n.elem.shares {
		c.leafSize /= 2
	}
	c.leafSize = max(1, min(c.leafSize, leafBytes/int(c.stride)))
	return nil
}

// idField returns the field of a Collection's elements that must equal their key, or nil.
func (n *node) idField() *field {
	list, _ := members(n.elem, "") // errors are reported where the members are laid out
	for i := range list {
		if m := &list[i]; m.show.has(wordID|wordPlayer) && m.typ == n.key.typ && m.isInteger() {
			return &m.field
		}
	}
	return nil
}

// hasCollection reports whether a value is or contains a Collection.
func (n *node) hasCollection() bool {
	for _, f := range n.fields {
		if f.hasCollection() {
			return true
		}
	}
	return n.collection != nil || n.elem != nil && n.elem.hasCollection()
}

// unsavedField returns the name of a field within a value that is not saved, or "".
func (n *node) unsavedField() string {
	if n.elem != nil {
		return n.elem.unsavedField()
	}
	for _, f := range n.fields {
		if name := f.unsavedField(); name != "" {
			return f.name + "." + name
		}
	}
	for i := 0; n.kind == reflect.Struct && i < n.typ.NumField(); i++ {
		if f := n.typ.Field(i); f.Name != "_" && skipsSave(f.Tag) {
			return f.Name
		}
	}
	return ""
}

// plainType returns the type that a value has for clients.
func (n *node) plainType() reflect.Type {
	if n.collection != nil {
		return n.collection.plain
	}
	return n.typ
}

// outsideState is the error for a Collection in a value that travels as JSON.
func outsideState(path string, t reflect.Type) error {
	return mistake(path, titleOf(t)+" can only be part of a match's state; use a slice or a map here")
}

// wrongKey describes an entry whose id has to equal its key, and does not. For any other, it returns "".
func (n *node) wrongKey(e entry) string {
	c := n.collection
	if c.id == nil || c.idOf(e) == loadBits(n.key.kind, e.key) {
		return ""
	}
	return "the key " + strconv.FormatInt(loadBits(n.key.kind, e.key), 10) + " of a Collection differs from " +
		nameOf(n.elem.typ) + "." + c.id.name + ", which is " + strconv.FormatInt(c.idOf(e), 10) +
		"; use that field as the key, or give the key a type of its own"
}

// at returns the entry at an index of a leaf.
func (c *collectionType) at(first unsafe.Pointer, i int) entry {
	key := unsafe.Add(first, uintptr(i)*c.stride)
	return entry{key, unsafe.Add(key, c.value)}
}

// each visits the entries of a tree in order.
func (c *collectionType) each(root *btree.Page, visit func(entry)) {
	root.EachLeaf(func(leaf *btree.Page) {
		for i := range leaf.Len {
			visit(c.at(leaf.First, i))
		}
	})
}

// idOf returns the id of an entry of a Collection that is a list.
func (c *collectionType) idOf(e entry) int64 {
	return loadBits(c.id.kind, unsafe.Add(e.value, c.id.offset))
}

// roundPage is table.round for a page, and returns the result. A page that rounding leaves as it is is not visited
// again.
func (t *table) roundPage(p *btree.Page, maps *mapVisitor) *btree.Page {
	if p == nil {
		return nil
	}
	if by, ok := p.Rounded.Load().(*table); ok && by.shown.tag == t.shown.tag { // its elements have the same type
		return p
	}
	rounded := p
	for i, child := range p.Children {
		if r := t.roundPage(child, maps); r != child {
			rounded = rounded.With(i, r)
		}
	}
	if c := t.of.collection; p.Children == nil {
		leaf := c.CloneLeaf(p)
		for i := range leaf.Len {
			value := c.at(leaf.First, i).value
			if t.elem.unshare(value); t.roundElement(value, maps) {
				rounded = leaf
			}
		}
	}
	if rounded == p {
		p.Rounded.Store(t)
	}
	return rounded
}
