package copying

import "unsafe"

// A list of padded structs is copied one run at a time, for all elements at once. That needs no call for an element.

// pack fills b with the copies of the adjacent structs from first on.
func (t *Type) pack(b []byte, first Pointer) {
	n, at := len(b)/t.least, uintptr(0)
	for _, r := range t.runs {
		moveEach(column{Pointer(unsafe.SliceData(b)), at, uintptr(t.least)}, column{first, r.offset, t.size}, n, r.size)
		at += r.size
	}
}

// unpack is the inverse of pack.
func (t *Type) unpack(first Pointer, b []byte) {
	n, at := len(b)/t.least, uintptr(0)
	for _, r := range t.runs {
		moveEach(column{first, r.offset, t.size}, column{Pointer(unsafe.SliceData(b)), at, uintptr(t.least)}, n, r.size)
		at += r.size
	}
}

// A column is one place in each of some adjacent elements.
type column struct {
	first          Pointer
	offset, stride uintptr
}

func (c column) at(i int) Pointer { return unsafe.Add(c.first, c.offset+uintptr(i)*c.stride) }

// moveEach copies size bytes for each of n elements.
func moveEach(to, from column, n int, size uintptr) {
	switch {
	case size > 32:
		for i := range n {
			copy(memory(to.at(i), size), memory(from.at(i), size))
		}
	case size >= 16:
		moveEnds[[16]byte](to, from, n, size)
	case size >= 8:
		moveEnds[[8]byte](to, from, n, size)
	case size >= 4:
		moveEnds[[4]byte](to, from, n, size)
	case size >= 2:
		moveEnds[[2]byte](to, from, n, size)
	default:
		moveEnds[[1]byte](to, from, n, size)
	}
}

// moveEnds is moveEach for a size of one to two Blocks. It copies the first and the last, which may overlap.
func moveEnds[Block any](to, from column, n int, size uintptr) {
	last := size - unsafe.Sizeof(*new(Block))
	for i := range n {
		dst, src := to.at(i), from.at(i)
		*(*Block)(dst) = *(*Block)(src)
		*(*Block)(unsafe.Add(dst, last)) = *(*Block)(unsafe.Add(src, last))
	}
}
