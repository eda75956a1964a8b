package rope

import "slices"

// Flat has all the bytes that a rope stands for. It takes one rope after another, and encodes only what has changed
// since the last. The zero Flat has no bytes.
type Flat struct {
	Bytes []byte

	pieces []Piece // At is where their encodings are in Bytes
	spare  []byte
}

// Set replaces the bytes by those of a rope.
func (f *Flat) Set(r *Rope) {
	b, from := slices.Grow(f.spare[:0], r.Len()), 0
	for i, p := range r.Pieces {
		b = p.Encoder.AppendPiece(append(b, r.Bytes[from:p.At]...), p.Value, f.earlier(i, p.Encoder))
		from = p.At
	}
	f.spare, f.Bytes = f.Bytes, append(b, r.Bytes[from:]...)
	clear(f.pieces)
	f.pieces = append(f.pieces[:0], r.Pieces...)
	for i, inserted := 0, 0; i < len(f.pieces); i++ {
		f.pieces[i].At += inserted
		inserted += f.pieces[i].Sum.Len
	}
}

// earlier returns the piece at an index, if it has an encoder.
func (f *Flat) earlier(i int, by Encoder) Encoded {
	if i >= len(f.pieces) || f.pieces[i].Encoder != by {
		return Encoded{}
	}
	p := &f.pieces[i]
	return Encoded{p.Value, f.Bytes[p.At:][:p.Sum.Len]}
}
