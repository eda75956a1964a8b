package copying

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"
)

// A Writer appends numbers in little-endian order, and strings after their length in bytes.
type Writer struct {
	Bytes []byte

	// Visit, if not nil, is called for each struct of a marked type before it is written.
	Visit func(t *Type, p Pointer)

	collections []snapshot // that it has written; a handle is an index plus 1
}

func (w *Writer) Uint8(v uint8)     { w.Bytes = append(w.Bytes, v) }
func (w *Writer) Uint32(v uint32)   { w.Bytes = binary.LittleEndian.AppendUint32(w.Bytes, v) }
func (w *Writer) Uint64(v uint64)   { w.Bytes = binary.LittleEndian.AppendUint64(w.Bytes, v) }
func (w *Writer) Float64(v float64) { w.Uint64(math.Float64bits(v)) }

func (w *Writer) Bool(v bool) {
	if v {
		w.Uint8(1)
	} else {
		w.Uint8(0)
	}
}

func (w *Writer) String(s string) {
	w.Uint32(uint32(len(s)))
	w.Bytes = append(w.Bytes, s...)
}

// extend appends n bytes for the caller to fill.
func (w *Writer) extend(n int) []byte {
	start := len(w.Bytes)
	w.Bytes = slices.Grow(w.Bytes, n)[:start+n]
	return w.Bytes[start:]
}

// Sized writes the length of what write appends before that, so that a reader can skip it.
func (w *Writer) Sized(write func()) {
	w.Uint32(0)
	start := len(w.Bytes)
	write()
	binary.LittleEndian.PutUint32(w.Bytes[start-4:], uint32(len(w.Bytes)-start))
}

// ErrMalformed is the panic of a Reader whose bytes are not what the other half writes.
var ErrMalformed = errors.New("the engine has sent a malformed value")

// A Reader reads what a Writer or its counterpart in JavaScript has written. Its methods panic with ErrMalformed.
type Reader struct {
	Bytes []byte

	// Sent has written the collections to which the bytes refer. It may be nil if they refer to none.
	Sent *Writer
}

func (r *Reader) take(n int) []byte {
	if n > len(r.Bytes) {
		panic(ErrMalformed)
	}
	b := r.Bytes[:n]
	r.Bytes = r.Bytes[n:]
	return b
}

func (r *Reader) Uint8() uint8     { return r.take(1)[0] }
func (r *Reader) Bool() bool       { return r.Uint8() != 0 }
func (r *Reader) Uint32() uint32   { return binary.LittleEndian.Uint32(r.take(4)) }
func (r *Reader) Uint64() uint64   { return binary.LittleEndian.Uint64(r.take(8)) }
func (r *Reader) Float64() float64 { return math.Float64frombits(r.Uint64()) }
func (r *Reader) String() string   { return string(r.Sized()) }

// Sized returns the bytes of a string, without a copy.
func (r *Reader) Sized() []byte { return r.take(int(r.Uint32())) }

// length reads the number of elements that take at least so many bytes each.
func (r *Reader) length(least int) int {
	n := int(r.Uint32())
	if n > maxLength || n*least > len(r.Bytes) {
		panic(ErrMalformed)
	}
	return n
}
