//go:build !wasip1

package structs

import (
	"bytes"
	"encoding/binary"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// appendCollection appends the Collection at p. In a rope, its entries become a piece.
func (s *step) appendCollection(b []byte, p unsafe.Pointer, e *encoder) []byte {
	root := (*pages)(p).root
	if root == nil {
		return append(b, 0)
	}
	b = binary.AppendUvarint(b, uint64(root.Len)+1)
	if e.byAddress {
		e.roots = append(e.roots, root)
		return binary.LittleEndian.AppendUint64(b, uint64(uintptr(unsafe.Pointer(root))))
	}
	if e.rope == nil {
		return s.appendPage(b, root, e)
	}
	e.rope.Pieces = append(e.rope.Pieces, rope.Piece{At: len(b), Sum: s.sum(root, e), Value: root, Encoder: s})
	return b
}

// AppendPiece implements rope.Encoder.
func (s *step) AppendPiece(b []byte, root any, earlier rope.Encoded) []byte {
	if root == earlier.Value {
		return append(b, earlier.Bytes...)
	}
	old, _ := earlier.Value.(*btree.Page)
	saved, e := earlier.Bytes, new(encoder)
	btree.Compare(old, root.(*btree.Page), func(shared *btree.Page) {
		n := s.sum(shared, e).Len
		b, saved = append(b, saved[:n]...), saved[n:]
	}, func(old, now []*btree.Page) {
		for _, leaf := range old {
			saved = saved[s.sum(leaf, e).Len:]
		}
		b = s.appendPages(b, now, e)
	})
	return b
}

// ComparePiece implements rope.Encoder.
func (s *step) ComparePiece(root, earlier any, visit func(rope.Part)) {
	var changed rope.Part
	e := new(encoder)
	btree.Compare(earlier.(*btree.Page), root.(*btree.Page), func(shared *btree.Page) {
		visit(rope.Part{Shared: s.sum(shared, e).Len})
	}, func(old, now []*btree.Page) {
		changed.Old, changed.New = s.appendPages(changed.Old[:0], old, e), s.appendPages(changed.New[:0], now, e)
		visit(changed)
	})
}

func (s *step) appendPages(b []byte, pages []*btree.Page, e *encoder) []byte {
	size := 0
	for _, p := range pages {
		size += s.sum(p, e).Len
	}
	b = slices.Grow(b, size)
	for _, p := range pages {
		b = s.appendPage(b, p, e)
	}
	return b
}

func (s *step) appendPage(b []byte, p *btree.Page, e *encoder) []byte {
	p.EachLeaf(func(leaf *btree.Page) { b = s.appendElements(b, leaf.First, leaf.Len, s.node.collection.stride, e) })
	return b
}

// sum returns the sum of a page's saved entries, which it computes once.
func (s *step) sum(p *btree.Page, e *encoder) rope.Sum {
	if sum, ok := p.Sum.Load().(rope.Sum); ok {
		return sum
	}
	hash, length := rope.Hash(0), 0
	for _, child := range p.Children {
		sum := s.sum(child, e)
		hash, length = hash.Join(sum), length+sum.Len
	}
	if p.Children == nil {
		if e.leaves == nil {
			e.leaves = &encoder{rope: new(rope.Rope)}
		}
		r := e.leaves.rope
		r.DropPieces()
		r.Bytes = s.appendPage(r.Bytes[:0], p, e.leaves)
		hash, length = r.Hash(0), r.Len()
	}
	sum := rope.NewSum(hash, length)
	p.Sum.Store(sum)
	return sum
}

// differ reports whether two values are saved as different bytes, which is the same on all nodes.
func (n *node) differ(a, b unsafe.Pointer) bool {
	steps, e := plan(nil, n, 0), new(encoder)
	return !bytes.Equal(run(nil, steps, a, 1, 0, e), run(nil, steps, b, 1, 0, e))
}

// SaveRope implements rope.Saver.
func (m *match) SaveRope(r *rope.Rope) {
	m.encoder.rope = r
	defer func() { m.encoder.rope = nil }()
	r.Bytes = m.Save(r.Bytes)
}

// Restore implements rope.Saver. Start, which may fill the collections, runs only if loading leaves any of its work.
func (m *match) Restore(create func(game.Setup) (game.Match, error), setup game.Setup, b []byte,
	pieces []rope.Piece) game.Match {
	var restored game.Match
	if m.layout.state.isSavedWhole() {
		restored = m.program.blankMatch(setup).withPrediction()
	} else if created, err := create(setup); err == nil {
		restored = created
	}
	if to := matchOf(restored); to != nil && to.succeed(m, b, pieces) {
		return restored
	}
	return nil
}

// succeed loads a rope that another match has saved, and takes the rows that it has kept.
func (m *match) succeed(old *match, b []byte, pieces []rope.Piece) bool {
	if m.program != old.program {
		return false
	}
	m.beginLoad()
	m.writer.cache, old.writer.cache = old.writer.cache, cache{}
	f := m.formatFor(b)
	d := decoder{data: b[len(f.header):], pieces: pieces}
	d.value(f.schema, m.state)
	return d.finish() == nil
}

// isSavedWhole reports whether loading a value overwrites all of it.
func (n *node) isSavedWhole() bool {
	for _, f := range n.fields {
		if !f.isSavedWhole() {
			return false
		}
	}
	if n.kind == reflect.Array {
		return n.elem.isSavedWhole()
	}
	if nameOf(n.typ) != n.typ.Name() { // it is made at run time, and only its name is not saved
		return true
	}
	return n.kind != reflect.Struct || len(n.fields) == n.typ.NumField()
}
