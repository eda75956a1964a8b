// Package fixedcode writes and reads deflate blocks with the fixed code (RFC 1951 3.2.6), as permessage-deflate sends them (RFC 7692).
//
// That code is the shortest for messages of up to about a kilobyte, because it needs no description. What is a match is for the caller to find.
package fixedcode

import (
	"encoding/binary"
	"math/bits"
)

// Bounds of a match, in bytes.
const (
	MinMatch = 3
	MaxMatch = 258
	maxBack  = 32 << 10
)

// code is some bits, the first one lowest.
type code struct {
	bits uint32
	size uint8
}

// then appends the n lowest bits of v.
func (c code) then(v, n int) code { return code{c.bits | uint32(v)<<c.size, c.size + uint8(n)} }

// lengths are by the length less MinMatch, with the bits that follow the symbol.
var literals, lengths, end = tables()

func tables() (lit [256]code, length [MaxMatch - MinMatch + 1]code, end code) {
	for i := range lit {
		lit[i] = symbol(i)
	}
	for v := range length {
		n, extra := span(v, 2)
		length[v] = symbol(257+n).then(v&(1<<extra-1), extra)
	}
	length[MaxMatch-MinMatch] = symbol(285)
	return lit, length, symbol(256)
}

// symbol returns the code of a literal, the end of the block or a length, whose first bit is the highest of its value.
func symbol(n int) code {
	v, size := 0x190+n-144, 9
	switch {
	case n < 144:
		v, size = 0x30+n, 8
	case n >= 280:
		v, size = 0xc0+n-280, 8
	case n >= 256:
		v, size = n-256, 7
	}
	return code{bits.Reverse32(uint32(v)) >> (32 - size), uint8(size)}
}

// span returns the number of the range that a value is in, and how many bits say where: there are 1<<group ranges of each width (3.2.5).
func span(v, group int) (n, extra int) {
	extra = max(0, bits.Len(uint(v))-1-group)
	return extra<<group + v>>extra, extra
}

// LiteralBits returns what a literal takes.
func LiteralBits(b byte) int { return int(literals[b].size) }

// LengthBits returns what the length of a match takes.
func LengthBits(n int) int { return int(lengths[n-MinMatch].size) }

// BackBits returns what a match takes besides, for how far back it is.
func BackBits(back int) int { return 5 + max(0, bits.Len(uint(back-1))-2) }

// Block is a message being written. It does not allocate where there is room.
type Block struct {
	out  []byte
	acc  uint64
	have uint8 // bits in it, below 32
}

// Begin appends a message to dst.
func Begin(dst []byte) Block { return Block{out: dst, acc: 1 << 1, have: 3} }

func (b *Block) put(c code) {
	b.acc |= uint64(c.bits) << b.have
	if b.have += c.size; b.have >= 32 {
		b.out = binary.LittleEndian.AppendUint32(b.out, uint32(b.acc))
		b.acc >>= 32
		b.have -= 32
	}
}

// Literal appends a byte.
func (b *Block) Literal(c byte) { b.put(literals[c]) }

// Match repeats MinMatch to MaxMatch bytes from 1 to 32,768 bytes back.
func (b *Block) Match(length, back int) {
	b.put(lengths[length-MinMatch])
	n, extra := span(back-1, 1)
	b.put(code{uint32(bits.Reverse8(uint8(n)) >> 3), 5}.then((back-1)&(1<<extra-1), extra))
}

// EndBits is what a message takes besides its literals and matches.
const EndBits = 3 + 7 + 3

// End ends the message: with the end of the block, and an empty stored one up to its length, which the receiver adds.
func (b *Block) End() []byte {
	b.put(end)
	b.put(code{0, 3})
	for n := int(b.have); n > 0; n -= 8 {
		b.out = append(b.out, byte(b.acc))
		b.acc >>= 8
	}
	return b.out
}
