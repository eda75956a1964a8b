// Package rope holds a saved state whose large, unchanged parts are neither encoded nor hashed again in every tick.
package rope

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A Rope stands for Bytes with the encodings of some immutable values inserted.
type Rope struct {
	Bytes  []byte
	Pieces []Piece // in order
}

// A Piece is an immutable value in a Rope.
type Piece struct {
	At      int // where its encoding belongs in Rope.Bytes
	Sum     Sum // of its encoding
	Value   any
	Encoder Encoder
}

// An Encoder encodes the values of pieces. Any goroutine may use it.
type Encoder interface {
	// AppendPiece appends the encoding of a value. It may copy what that shares with an earlier one.
	AppendPiece(b []byte, value any, earlier Encoded) []byte
	// ComparePiece visits the encodings of a value and of an earlier one in order.
	ComparePiece(value, earlier any, visit func(Part))
}

// Encoded is the value of a piece with its encoding. The zero Encoded is none.
type Encoded struct {
	Value any
	Bytes []byte
}

// A Saver is a game.Match that can leave parts of its state unencoded.
type Saver interface {
	// SaveRope appends what Save would.
	SaveRope(r *Rope)
	// Restore returns a match in the state of an earlier SaveRope, which appended these bytes and pieces. It may take
	// memory from the receiver, which must not be used again. create is the game's Def.New. The result is nil if that
	// fails, or returns a match that cannot load a rope.
	Restore(create func(game.Setup) (game.Match, error), setup game.Setup, b []byte, pieces []Piece) game.Match
}

// Len returns the number of bytes that the rope stands for.
func (r *Rope) Len() int {
	n := len(r.Bytes)
	for i := range r.Pieces {
		n += r.Pieces[i].Sum.Len
	}
	return n
}

// DropPieces removes all pieces, and lets go of their values.
func (r *Rope) DropPieces() {
	clear(r.Pieces)
	r.Pieces = r.Pieces[:0]
}

// Hash returns the hash of those bytes from an index on, which must not be behind the first piece.
func (r *Rope) Hash(from int) (h Hash) {
	for i := range r.Pieces {
		p := &r.Pieces[i]
		h, from = h.Update(r.Bytes[from:p.At]).Join(p.Sum), p.At
	}
	return h.Update(r.Bytes[from:])
}

// HasTail reports whether another rope equals r from a byte on, before which r has no pieces. Their pieces must have
// the identical values.
func (r *Rope) HasTail(from int, tail *Rope) bool {
	same := func(a, b Piece) bool { return a.At-from == b.At && a.Value == b.Value }
	return bytes.Equal(r.Bytes[from:], tail.Bytes) && slices.EqualFunc(r.Pieces, tail.Pieces, same)
}
