package rope

// A Part is a stretch of the bytes of two ropes. Either it is known to be equal in both, or it has the bytes of each.
type Part struct {
	Shared   int    // bytes; 0 if Old and New apply
	Old, New []byte // valid only during the call that gets them
}

// MaxCompared bounds the pieces of ropes that are compared. More of them are small, and so gain nothing by it.
const MaxCompared = 16

// Compare visits all bytes of r and of an earlier rope in order, and encodes only what has changed in their pieces.
// Neither may have more than MaxCompared pieces.
func (r *Rope) Compare(old *Rope, visit func(Part)) {
	var table pairing
	table.fill(old.Pieces, r.Pieces)
	oldFrom, from := 0, 0 // the first pieces after the last pair
	for i, k := 0, 0; i < len(old.Pieces) && k < len(r.Pieces); {
		was, p := &old.Pieces[i], &r.Pieces[k]
		switch w := weight(was, p); {
		case w > 0 && table[i][k] == table[i+1][k+1]+w:
			visit(Part{Old: old.between(oldFrom, i), New: r.between(from, k)})
			if p.Value == was.Value {
				visit(Part{Shared: p.Sum.Len})
			} else {
				p.Encoder.ComparePiece(p.Value, was.Value, visit)
			}
			i, k = i+1, k+1
			oldFrom, from = i, k
		case table[i][k] == table[i+1][k]:
			i++
		default:
			k++
		}
	}
	visit(Part{Old: old.between(oldFrom, len(old.Pieces)), New: r.between(from, len(r.Pieces))})
}

// pairing finds which pieces of two ropes belong together, as their heaviest common subsequence. The index of a piece
// does not say so: an empty collection has none, and those in a list move. It has the weight of the best pairs from two
// indexes on.
type pairing [MaxCompared + 1][MaxCompared + 1]int32

func (t *pairing) fill(old, now []Piece) {
	for i := len(old) - 1; i >= 0; i-- {
		for k := len(now) - 1; k >= 0; k-- {
			t[i][k] = max(t[i+1][k], t[i][k+1], t[i+1][k+1]+weight(&old[i], &now[k]))
		}
	}
}

// weight says how well two pieces belong together. With 0, they cannot be compared.
func weight(a, b *Piece) int32 {
	switch {
	case a.Encoder != b.Encoder:
		return 0
	case a.Value == b.Value:
		return 1 + int32(a.Sum.Len)
	}
	return 1
}

// between returns the bytes after the piece from-1 and before the piece to, with the encodings of those between.
func (r *Rope) between(from, to int) (b []byte) {
	start, end := 0, len(r.Bytes)
	if from > 0 {
		start = r.Pieces[from-1].At
	}
	if to < len(r.Pieces) {
		end = r.Pieces[to].At
	}
	if from == to {
		return r.Bytes[start:end]
	}
	for _, p := range r.Pieces[from:to] {
		b, start = p.Encoder.AppendPiece(append(b, r.Bytes[start:p.At]...), p.Value, Encoded{}), p.At
	}
	return append(b, r.Bytes[start:end]...)
}
