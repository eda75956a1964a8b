// Package codec reads and writes the values that the saved state of a match consists of. Numbers are little endian and
// of fixed width, so that the size is steady from tick to tick. Nothing in it is safe for concurrent use.
package codec

import (
	"encoding/binary"

	"github.com/overtime-server/overtime/game/journal"
)

// AppendBytes appends a uint32 length and the bytes.
func AppendBytes(b, s []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

// AppendText is AppendBytes for a string.
func AppendText(b []byte, s string) []byte {
	return append(binary.LittleEndian.AppendUint32(b, uint32(len(s))), s...)
}

// Flags returns a byte with up to eight bits, the lowest first.
func Flags(bits ...bool) (f byte) {
	for i, on := range bits {
		if on {
			f |= 1 << i
		}
	}
	return f
}

// Reader takes values off the front of a buffer. After the first failure all values read as zero, so a caller checks
// Failed once, at the end. The zero Reader is empty.
type Reader struct {
	b      []byte
	failed bool
}

// NewReader returns a reader of b. The slices that it returns share the memory of b.
func NewReader(b []byte) Reader { return Reader{b: b} }

// Failed reports whether a value was missing or malformed.
func (r *Reader) Failed() bool { return r.failed }

// Require fails the reader unless ok is true.
func (r *Reader) Require(ok bool) { r.failed = r.failed || !ok }

// Len returns the number of unread bytes.
func (r *Reader) Len() int { return len(r.b) }

// Rest returns the unread bytes, and leaves them unread.
func (r *Reader) Rest() []byte { return r.b }

var zeros [8]byte

// Take returns the next n bytes. If they are missing, it returns up to eight zeros.
func (r *Reader) Take(n int) []byte {
	if n > len(r.b) || r.failed {
		r.failed = true
		return zeros[:min(n, len(zeros))]
	}
	s := r.b[:n]
	r.b = r.b[n:]
	return s
}

// Byte reads one byte.
func (r *Reader) Byte() byte { return r.Take(1)[0] }

// Uint16 reads two bytes.
func (r *Reader) Uint16() uint16 { return binary.LittleEndian.Uint16(r.Take(2)) }

// Uint32 reads four bytes.
func (r *Reader) Uint32() uint32 { return binary.LittleEndian.Uint32(r.Take(4)) }

// Uint64 reads eight bytes.
func (r *Reader) Uint64() uint64 { return binary.LittleEndian.Uint64(r.Take(8)) }

// Flags reads what the function Flags has written into the same number of bits.
func (r *Reader) Flags(bits ...*bool) {
	f := r.Byte()
	for i, bit := range bits {
		*bit = f&(1<<i) != 0
	}
}

// Count reads a uint32 number of items of at least size bytes each, and refuses one that cannot fit.
func (r *Reader) Count(size int) int {
	n := int64(r.Uint32())
	r.Require(n*int64(size) <= int64(len(r.b)))
	if r.failed {
		return 0
	}
	return int(n)
}

// Bytes reads what AppendBytes has written. It returns nil for none.
func (r *Reader) Bytes() []byte {
	n := r.Count(1)
	if n == 0 {
		return nil
	}
	return r.Take(n)
}

// Text reads what AppendText has written.
func (r *Reader) Text() string { return string(r.Bytes()) }

// Marks reads what journal.Marks.Append has written.
func (r *Reader) Marks() journal.Marks {
	marks, rest, ok := journal.CutMarks(r.b)
	r.b = rest
	r.Require(ok)
	return marks
}
