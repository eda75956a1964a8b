// Package binread reads the binary messages that nodes exchange. It does not allocate.
package binread

import "encoding/binary"

// Reader takes values off the front of a buffer. After the first failure all values read as zero, so a caller checks
// Failed once, at the end. Returned slices alias the buffer. It is not safe for concurrent use.
type Reader struct {
	b                 []byte
	failed, truncated bool
}

// New returns a reader of b.
func New(b []byte) Reader { return Reader{b: b} }

// Len returns the number of unread bytes, which is 0 after a failure.
func (r *Reader) Len() int { return len(r.b) }

// Failed reports whether a value was missing or malformed.
func (r *Reader) Failed() bool { return r.failed }

// Truncated reports whether the first failure was the end of the buffer.
func (r *Reader) Truncated() bool { return r.truncated }

// Require fails the reader unless ok is true.
func (r *Reader) Require(ok bool) {
	if !ok {
		r.b, r.failed = nil, true
	}
}

// End fails the reader if bytes are left.
func (r *Reader) End() { r.Require(len(r.b) == 0) }

func (r *Reader) truncate() { r.b, r.failed, r.truncated = nil, true, r.truncated || !r.failed }

// Take returns the next n bytes, without spare capacity. It returns nil if they are missing.
func (r *Reader) Take(n int) []byte {
	if uint(n) > uint(len(r.b)) {
		r.truncate()
		return nil
	}
	s := r.b[:n:n]
	r.b = r.b[n:]
	return s
}

// Byte reads one byte.
func (r *Reader) Byte() byte {
	if s := r.Take(1); s != nil {
		return s[0]
	}
	return 0
}

// Bool reads a byte that is 0 or 1.
func (r *Reader) Bool() bool {
	v := r.Byte()
	r.Require(v <= 1)
	return v == 1
}

// Uint32 reads four bytes, little endian.
func (r *Reader) Uint32() uint32 {
	if s := r.Take(4); s != nil {
		return binary.LittleEndian.Uint32(s)
	}
	return 0
}

// Uint64 reads eight bytes, little endian.
func (r *Reader) Uint64() uint64 {
	if s := r.Take(8); s != nil {
		return binary.LittleEndian.Uint64(s)
	}
	return 0
}

// Uvarint reads a number of at most limit, in its shortest encoding.
func (r *Reader) Uvarint(limit uint64) uint64 {
	switch v, n := binary.Uvarint(r.b); {
	case n == 0:
		r.truncate()
	case n < 0 || v > limit || n > 1 && r.b[n-1] == 0:
		r.Require(false)
	default:
		r.b = r.b[n:]
		return v
	}
	return 0
}

// Varint reads a zigzag number from -limit to limit, in its shortest encoding. limit is below 1<<63.
func (r *Reader) Varint(limit uint64) int64 {
	v := r.Uvarint(2 * limit)
	return int64(v>>1) ^ -int64(v&1)
}

// Bytes reads a uvarint length of at most limit, and as many bytes. It returns nil for none.
func (r *Reader) Bytes(limit int) []byte {
	if n := r.Uvarint(uint64(limit)); n > 0 {
		return r.Take(int(n))
	}
	return nil
}

// Short reads a one-byte length of at most limit, and as many bytes.
func (r *Reader) Short(limit int) []byte {
	n := int(r.Byte())
	r.Require(n <= limit)
	return r.Take(n)
}

// Rest reads the remaining bytes, at most limit. It returns nil for none.
func (r *Reader) Rest(limit int) []byte {
	if r.Require(len(r.b) <= limit); len(r.b) == 0 {
		return nil
	}
	return r.Take(len(r.b))
}
