package rope

import "hash/crc32"

// A Hash is the CRC-32C of some bytes in its upper half, and their CRC-32 (IEEE) in its lower half. The two polynomials
// have no common factor, so together they are a CRC of 64 bits that CPUs compute in hardware. The hash of a
// concatenation follows from those of its parts, so it does not depend on where a rope is cut. That of no bytes is 0.
//
// Hashes are stored in journals, so this definition must not change.
type Hash uint64

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Update returns the hash of h's bytes followed by b.
func (h Hash) Update(b []byte) Hash {
	return Hash(crc32.Update(uint32(h>>32), castagnoli, b))<<32 | Hash(crc32.Update(uint32(h), crc32.IEEETable, b))
}

// Join returns the hash of h's bytes followed by those of s.
func (h Hash) Join(s Sum) Hash { return Hash(multiply(uint64(h), s.shift)) ^ s.hash }

// A Sum is what [Hash.Join] needs to know of some bytes.
type Sum struct {
	Len   int // in bytes
	hash  Hash
	shift uint64 // x to the power of their bits
}

// NewSum returns the Sum of length bytes that have a hash.
func NewSum(h Hash, length int) Sum {
	s := Sum{Len: length, hash: h, shift: one}
	for i := 0; length > 0; i, length = i+1, length>>1 {
		if length&1 != 0 {
			s.shift = multiply(s.shift, byteShifts[i])
		}
	}
	return s
}

// Each half of these words is a polynomial over GF(2), with the coefficient of x⁰ in its highest bit.
const (
	lowBits uint64 = 1<<32 | 1
	one            = lowBits << 31
	moduli  uint64 = crc32.Castagnoli<<32 | crc32.IEEE
)

// byteShifts[i] is the shift of 2^i bytes.
var byteShifts = func() (shifts [63]uint64) {
	shifts[0] = one >> 8
	for i := 1; i < len(shifts); i++ {
		shifts[i] = multiply(shifts[i-1], shifts[i-1])
	}
	return shifts
}()

// multiply multiplies both halves at once, each modulo the polynomial of its CRC.
func multiply(a, b uint64) (product uint64) {
	spread := func(x uint64) uint64 { return (x&lowBits)<<32 - x&lowBits } // each lowest bit over its half
	for bit := 31; bit >= 0; bit-- {
		product ^= b & spread(a>>bit)
		b = b&^lowBits>>1 ^ moduli&spread(b)
	}
	return product
}
