package structs

import (
	"errors"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// DynamicCollection returns a [Collection] for a game in another language. Games have no use for it, and its result may
// change in any release.
func DynamicCollection(key, value reflect.Type) (dynamic.Collection, error) {
	marker := dynamicMarker(key.Kind())
	if marker == nil {
		return nil, errors.New("the keys of a collection are integers or strings")
	}
	name := dynamic.NameField("collection")
	unexported := func(field string, t reflect.Type) reflect.StructField {
		return reflect.StructField{Name: field, PkgPath: name.PkgPath, Type: t}
	}
	n, err := describe(reflect.StructOf([]reflect.StructField{
		name,
		unexported("entry", reflect.ArrayOf(0, reflect.PointerTo(entryType(key, value)))),
		unexported("marker", reflect.ArrayOf(0, reflect.TypeOf(marker))),
		unexported("pages", reflect.TypeFor[pages]()),
	}), "collection", nil)
	return dynamicCollection{n}, err
}

// dynamicOf is collectionOf for such a type.
type dynamicOf[K Key] func()

func dynamicMarker(key reflect.Kind) collectionMarker {
	return map[reflect.Kind]collectionMarker{
		reflect.Int8: dynamicOf[int8](nil), reflect.Uint8: dynamicOf[uint8](nil),
		reflect.Int16: dynamicOf[int16](nil), reflect.Uint16: dynamicOf[uint16](nil),
		reflect.Int32: dynamicOf[int32](nil), reflect.Uint32: dynamicOf[uint32](nil),
		reflect.Int64: dynamicOf[int64](nil), reflect.String: dynamicOf[string](nil),
	}[key]
}

func (dynamicOf[K]) describe(n *node, path string, outer []reflect.Type) error {
	c := &collectionType{entry: n.typ.Field(1).Type.Elem().Elem()}
	if err := n.describeCollection(c, path, outer); err != nil {
		return err
	}
	c.plain = reflect.MapOf(n.key.typ, n.elem.typ)
	if c.id != nil {
		c.plain = reflect.SliceOf(n.elem.typ)
	}
	n.kind, c.Untyped = c.plain.Kind(), btree.Reflected[K](c.entry, c.leafSize)
	return nil
}

type dynamicCollection struct{ *node }

func pagesOf(p *dynamic.Pages) *pages { return (*pages)(unsafe.Pointer(p)) }

func (d dynamicCollection) Type() reflect.Type     { return d.typ }
func (dynamicCollection) Len(p *dynamic.Pages) int { return pagesOf(p).len() }

func (d dynamicCollection) Write(p *dynamic.Pages, count int, next func(key, value unsafe.Pointer) bool) {
	c, root := d.collection, pagesOf(p).root
	fill := func(_ int, at unsafe.Pointer) bool {
		e := c.at(at, 0)
		return next(e.key, e.value)
	}
	if root == nil {
		root, _ = c.Build(count, fill)
		count = 0
	}
	for i := range count {
		if e := reflect.New(c.entry).UnsafePointer(); fill(i, e) {
			root = c.SetEntry(root, e)
		} else {
			root = c.DeleteEntry(root, e)
		}
	}
	*pagesOf(p) = pages{root, d.node}
}

func (d dynamicCollection) Leaf(p *dynamic.Pages, key unsafe.Pointer) dynamic.Leaf {
	c, root := d.collection, pagesOf(p).root
	if key == nil {
		key = root.First
	}
	page, next := c.LeafOf(root, key)
	leaf := dynamic.Leaf{High: next, Len: page.Len, First: page.First, Stride: c.stride, Value: c.value}
	if page.First != root.First {
		leaf.Low = page.First
	}
	return leaf
}
