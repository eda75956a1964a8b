//go:build !wasip1

package structs

import (
	"encoding/binary"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game/internal/rope"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
	"github.com/overtime-server/overtime/game/structs/internal/maporder"
)

// encoder is the memory with which one goroutine saves states.
type encoder struct {
	maps   maporder.Visitor
	rope   *rope.Rope // gets the collections as pieces; nil if they are encoded
	leaves *encoder   // for the sums of their leaves

	// byAddress replaces each collection by the address of its root, for bytes that are only compared. Whoever keeps
	// the bytes must keep the roots alive.
	byAddress bool
	roots     []*btree.Page

	largestMap *node // so far
	largestLen int
}

// step saves one value, or a run of memory whose bytes are already in the saved form.
type step struct {
	op     op
	offset uintptr
	raw    uintptr // bytes of such a run; 0 for a value
	node   *node
	elem   []step          // in a map or a Collection, of a key and its value
	order  *maporder.Order // of a map
}

// op selects how a step is run. All but opOther end in a copy of bytes from the state.
type op uint8

const (
	opOther op = iota
	opRaw
	opString
	opRawSlice   // a slice whose elements are one run
	opRawPointer // a pointer to one run
)

// plan appends the steps for a value at an offset. Structs dissolve into their fields, and adjacent runs merge.
func plan(steps []step, n *node, offset uintptr) []step {
	s := step{offset: offset, node: n}
	switch {
	case n.kind == reflect.Struct && len(n.fields) > 0:
		for _, f := range n.fields {
			steps = plan(steps, f.node, offset+f.offset)
		}
		return steps
	case n.kind == reflect.String:
		s.op = opString
	case n.isScalar():
		if littleEndian && int(n.size) == savedSize(n.kind) {
			s.op, s.raw = opRaw, n.size
		}
	case n.collection != nil:
		s.elem = plan(plan(nil, n.key, 0), n.elem, n.collection.value)
	case n.kind == reflect.Map:
		s.order, s.elem = savedOrder(n)
	case n.elem != nil:
		s.elem = plan(nil, n.elem, 0)
		oneRun := len(s.elem) == 1 && s.elem[0].op == opRaw
		raw := oneRun && s.elem[0].raw == n.elem.size
		switch {
		case raw && n.kind == reflect.Array && n.length > 0:
			s.op, s.raw = opRaw, n.size
		case raw && n.kind == reflect.Slice:
			s.op = opRawSlice
		case oneRun && n.kind == reflect.Pointer:
			s.op = opRawPointer
		}
	}
	last := len(steps) - 1
	if s.op == opRaw && last >= 0 && steps[last].op == opRaw && steps[last].offset+steps[last].raw == offset {
		steps[last].raw += s.raw
		return steps
	}
	return append(steps, s)
}

// viaPointers is the stride of values that a list of pointers leads to.
const viaPointers = ^uintptr(0)

// run appends count values, which start at first and are stride bytes apart. Most of a large state is short runs and
// short strings in the elements of slices, so this loop saves those without a function call.
func run(b []byte, steps []step, first unsafe.Pointer, count int, stride uintptr, e *encoder) []byte {
	for k := range uintptr(count) {
		var base unsafe.Pointer
		if stride == viaPointers {
			base = *(*unsafe.Pointer)(unsafe.Add(first, k*unsafe.Sizeof(base)))
		} else {
			base = unsafe.Add(first, k*stride)
		}
		for i := range steps {
			s := &steps[i]
			p, n := unsafe.Add(base, s.offset), int(s.raw)
			switch s.op {
			case opRaw:
			case opString:
				text := *(*string)(p)
				p, n = unsafe.Pointer(unsafe.StringData(text)), len(text)
				b = binary.AppendUvarint(b, uint64(n))
			case opRawSlice:
				list := (*sliceHeader)(p)
				if list.data == nil {
					b = append(b, 0)
					continue
				}
				p, n = list.data, list.len*int(s.elem[0].raw)
				b = binary.AppendUvarint(b, uint64(list.len)+1)
			case opRawPointer:
				if p = *(*unsafe.Pointer)(p); p == nil {
					b = append(b, 0)
					continue
				}
				p, n, b = unsafe.Add(p, s.elem[0].offset), int(s.elem[0].raw), append(b, 1)
			default:
				b = s.appendOther(b, p, e)
				continue
			}
			at := len(b)
			if n > 32 || cap(b)-at <= n {
				b = append(b, unsafe.Slice((*byte)(p), n)...)
				continue
			}
			b = b[:at+n]
			switch to := unsafe.Add(unsafe.Pointer(unsafe.SliceData(b)), at); {
			case n >= 16:
				copyEnds[[16]byte](to, p, n)
			case n >= 8:
				copyEnds[[8]byte](to, p, n)
			case n >= 4:
				copyEnds[[4]byte](to, p, n)
			case n >= 2:
				copyEnds[[2]byte](to, p, n)
			case n == 1:
				*(*byte)(to) = *(*byte)(p)
			}
		}
	}
	return b
}

// rawSize returns the saved size of a value that consists of runs only, and otherwise 0.
func rawSize(steps []step) (size uintptr) {
	for i := range steps {
		if steps[i].op != opRaw {
			return 0
		}
		size += steps[i].raw
	}
	return size
}

// gather is run for values of a rawSize: structs of numbers with padding between or behind them. It copies in blocks,
// whose surplus the next run overwrites. The last values are left to run, because blocks would reach beyond them.
func gather(b []byte, steps []step, size uintptr, first unsafe.Pointer, count int, stride uintptr) []byte {
	type block [16]byte
	const width = unsafe.Sizeof(block{})
	fast := uintptr(count) - (width+size-1)/size
	at := len(b)
	b = slices.Grow(b, count*int(size))[:at+int(fast*size)]
	to := unsafe.Add(unsafe.Pointer(unsafe.SliceData(b)), at)
	if len(steps) == 1 && size <= width {
		for k, from := uintptr(0), unsafe.Add(first, steps[0].offset); k < fast; k++ {
			*(*block)(unsafe.Add(to, k*size)) = *(*block)(unsafe.Add(from, k*stride))
		}
	} else {
		for k := range fast {
			for i := range steps {
				from, n := unsafe.Add(first, k*stride+steps[i].offset), steps[i].raw
				for done := uintptr(0); done < n; done += width {
					*(*block)(unsafe.Add(to, done)) = *(*block)(unsafe.Add(from, done))
				}
				to = unsafe.Add(to, n)
			}
		}
	}
	return run(b, steps, unsafe.Add(first, fast*stride), count-int(fast), stride, nil)
}

// copyEnds copies n bytes as two blocks that may overlap. n must be between one and two times the size of a Block.
func copyEnds[Block any](to, from unsafe.Pointer, n int) {
	last := n - int(unsafe.Sizeof(*(*Block)(to)))
	*(*Block)(to) = *(*Block)(from)
	*(*Block)(unsafe.Add(to, last)) = *(*Block)(unsafe.Add(from, last))
}

func (s *step) appendOther(b []byte, p unsafe.Pointer, e *encoder) []byte {
	switch n := s.node; {
	case n.collection != nil:
		return s.appendCollection(b, p, e)
	case n.kind == reflect.Array && n.length > 0:
		return s.appendElements(b, p, n.length, n.elem.size, e)
	case n.kind == reflect.Struct || n.kind == reflect.Array:
		return append(b, 0) // empty
	case n.elem == nil:
		b = binary.LittleEndian.AppendUint64(b, uint64(loadBits(n.kind, p)))
		return b[:len(b)-8+savedSize(n.kind)]
	case *(*unsafe.Pointer)(p) == nil:
		return append(b, 0) // a nil slice, map or pointer
	case n.kind == reflect.Slice:
		first, length := n.elements(p)
		return s.appendElements(binary.AppendUvarint(b, uint64(length)+1), first, length, n.elem.size, e)
	case n.kind == reflect.Pointer:
		return run(append(b, 1), s.elem, *(*unsafe.Pointer)(p), 1, 0, e)
	}
	return s.appendMap(b, p, e)
}

// appendElements appends those of a slice, an array or a leaf.
func (s *step) appendElements(b []byte, first unsafe.Pointer, length int, stride uintptr, e *encoder) []byte {
	if size := rawSize(s.elem); size > 0 && length > 16 {
		return gather(b, s.elem, size, first, length, stride)
	}
	return run(b, s.elem, first, length, stride, e)
}
