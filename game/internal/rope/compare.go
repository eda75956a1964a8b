package rope

import "slices"

// A Part is a stretch of the bytes of two ropes. Either it is known to be equal in both, or it has the bytes of each.
type Part struct {
	Shared   int    // bytes; 0 if Old and New apply
	Old, New []byte // valid only during the call that gets them
}

// maxCompared bounds the pieces of ropes that are compared by parts. More of them belong to the elements of a list, so
// that their index does not say which is which.
const maxCompared = 16

// Resembles reports whether Compare may be called with an earlier rope.
func (r *Rope) Resembles(old *Rope) bool {
	sameEncoder := func(a, b Piece) bool { return a.Encoder == b.Encoder }
	return len(r.Pieces) <= maxCompared && slices.EqualFunc(r.Pieces, old.Pieces, sameEncoder)
}

// Compare visits all bytes of r and of an earlier rope in order, and encodes only what has changed in their pieces.
func (r *Rope) Compare(old *Rope, visit func(Part)) {
	oldFrom, from := 0, 0
	for i, p := range r.Pieces {
		was := &old.Pieces[i]
		visit(Part{Old: old.Bytes[oldFrom:was.At], New: r.Bytes[from:p.At]})
		if p.Value == was.Value {
			visit(Part{Shared: p.Sum.Len})
		} else {
			p.Encoder.ComparePiece(p.Value, was.Value, visit)
		}
		oldFrom, from = was.At, p.At
	}
	visit(Part{Old: old.Bytes[oldFrom:], New: r.Bytes[from:]})
}
