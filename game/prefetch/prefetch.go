// Package prefetch asks the processor to load memory into its cache before that is needed. It is for the server, and is
// no part of the API for authors.
//
// Between two ticks of a match, the node runs all its other matches, so a tick finds little of its memory in the cache.
// Following its pointers, it would wait for more than a hundred cache lines, one after another. Requested together,
// they arrive in parallel.
//
// A prefetch is only a hint: a program cannot observe it, and it cannot fail. So an address may be out of date, or
// belong to another goroutine, and memory that is left out only costs time. The package does nothing except on amd64
// and arm64.
package prefetch

import "unsafe"

const (
	lineBytes = 64
	spanBytes = lineBytes * lineBytes
	maxSpans  = 4 // of one value or list
)

// A span is the address of a cache line. Its low bits have the number of lines that follow that one.
type span uintptr

func (s span) lines() int { return int(s%lineBytes) + 1 }

// appendSpans appends the lines of some bytes, in at most maxSpans spans.
func appendSpans(spans []span, at, size uintptr) []span {
	if size == 0 {
		return spans
	}
	first := at - at%lineBytes
	for left := min(at-first+size, maxSpans*spanBytes); left > 0; first += spanBytes {
		n := min(left, spanBytes)
		spans, left = append(spans, span(first+(n-1)/lineBytes)), left-n
	}
	return spans
}

// Value prefetches what a pointer points to, up to 16 KiB. Any goroutine.
func Value[T any](p *T) { fetchBytes(uintptr(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }

// List prefetches the elements of a slice, up to 16 KiB. Any goroutine.
func List[T any](list []T) {
	first := unsafe.SliceData(list)
	fetchBytes(uintptr(unsafe.Pointer(first)), uintptr(len(list))*unsafe.Sizeof(*first))
}

func fetchBytes(at, size uintptr) {
	var spans [maxSpans]span
	fetch(appendSpans(spans[:0], at, size))
}
