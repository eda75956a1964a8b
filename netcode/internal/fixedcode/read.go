package fixedcode

import "math/bits"

// longest is how many bits a symbol of a literal or a length has at most.
const longest = 9

// symbols are by the next bits of a message: a symbol, and in the lowest four bits its size.
var symbols = func() (t [1 << longest]uint16) {
	for n := range 288 {
		c := symbol(n)
		for i := int(c.bits); i < len(t); i += 1 << c.size {
			t[i] = uint16(n)<<4 | uint16(c.size)
		}
	}
	return t
}()

// first undoes span: it returns the first value of a range, and how many bits say where in it.
func first(n, group int) (v, extra int) {
	extra = max(0, n>>group-1)
	return (n - extra<<group) << extra, extra
}

// Read inflates a message that is one such block and refers to nothing before it, and returns its length in dst. ok is false for everything else,
// broken or not, and where dst is too short.
func Read(dst, src []byte) (n int, ok bool) { return ReadAfter(dst, src, nil) }

// ReadAfter is Read for a message that may refer back into a window, the end of the earlier messages.
func ReadAfter(dst, src, window []byte) (n int, ok bool) {
	if len(src) == 0 || src[0]&7 != 1<<1 {
		return 0, false
	}
	acc, have := uint64(src[0]>>3), 5 // past the end zeros are read, and have is negative
	take := func(size int) int {
		v := int(acc) & (1<<(size&63) - 1)
		acc >>= size & 63
		have -= size
		return v
	}
	for at := 1; have >= 0; {
		for ; have <= 56 && at < len(src); at++ {
			acc |= uint64(src[at]) << (have & 63)
			have += 8
		}
		entry := int(symbols[acc%(1<<longest)])
		take(entry & 15)
		switch s := entry >> 4; {
		case s < 256 && n < len(dst):
			dst[n] = byte(s)
			n++
		case s == 256: // as End writes it
			return n, at == len(src) && acc == 0 && have >= 3 && have < 3+8
		case s < 256 || s > 285:
			return 0, false
		default:
			length := MaxMatch
			if s < 285 {
				v, extra := first(s-257, 2)
				length = MinMatch + v + take(extra)
			}
			v, extra := first(int(bits.Reverse8(uint8(take(5)))>>3), 1)
			back := 1 + v + take(extra)
			if back > min(n+len(window), maxBack) || length > len(dst)-n {
				return 0, false
			}
			end := n + length
			if back > n {
				n += copy(dst[n:end], window[len(window)+n-back:])
			}
			for ; n < end; n++ { // they may overlap
				dst[n] = dst[n-back]
			}
		}
	}
	return 0, false
}
