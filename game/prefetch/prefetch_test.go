package prefetch

import (
	"slices"
	"testing"
	"unsafe"
)

func linesOf(spans []span) (lines []uintptr) {
	for _, s := range spans {
		for i := range uintptr(s.lines()) {
			lines = append(lines, uintptr(s)/lineBytes+i)
		}
	}
	return lines
}

func has[T any](s *Set, p *T) bool {
	return slices.Contains(linesOf(s.spans), uintptr(unsafe.Pointer(p))/lineBytes)
}

func TestSpansAreTheLinesOfTheBytes(t *testing.T) {
	for _, at := range []uintptr{640, 641, 703} {
		for _, size := range []uintptr{0, 1, 2, 63, 64, 65, spanBytes - 1, spanBytes, spanBytes + 1, 3 * spanBytes, 1 << 20} {
			var want []uintptr
			for b := at; b < at+size && b < 640+maxSpans*spanBytes; b++ {
				want = append(want, b/lineBytes)
			}
			if got := linesOf(appendSpans(nil, at, size)); !slices.Equal(got, slices.Compact(want)) {
				t.Errorf("%d bytes at %d: lines %v", size, at, got)
			}
		}
	}
}

type node struct {
	next   *node
	_      [200]byte
	inner  struct{ list []int64 }
	buffer [2][]byte
	byName map[string]int
	name   string
	any    any
}

func TestPartsAreOneStepAway(t *testing.T) {
	n := &node{next: &node{next: new(node)}, name: string(make([]byte, 100)), byName: map[string]int{}}
	n.inner.list, n.buffer[1] = make([]int64, 10_000), make([]byte, 0, 1000)
	var alone, s Set
	alone.Add(n)
	s.AddWithParts(n)
	if !has(&alone, n) || !has(&alone, &n.any) || has(&alone, &n.inner.list[100]) {
		t.Error("Add must take the value, and no more")
	}
	spare := n.buffer[1][:1000]
	if !has(&s, &n.any) || !has(&s, n.next) || !has(&s, &n.inner.list[500]) || !has(&s, &spare[255]) ||
		!has(&s, unsafe.StringData(n.name)) {
		t.Error("a part is missing")
	}
	if has(&s, &n.next.next.inner) || has(&s, &n.inner.list[1000]) || has(&s, &spare[500]) {
		t.Error("the set has more than the start of the parts")
	}
}

func TestNothingIsAddedForNothing(t *testing.T) {
	var s Set
	for _, v := range []any{nil, (*node)(nil), node{}, 5, new(struct{})} {
		s.Add(v)
		s.AddWithParts(v)
	}
	AddList(&s, []int(nil))
	if len(s.spans) > 0 {
		t.Errorf("spans %v", s.spans)
	}
}

func TestSetIsBounded(t *testing.T) {
	var s Set
	list := make([]byte, listBytes)
	for range 1000 {
		AddList(&s, list)
	}
	if n := len(linesOf(s.spans)); n < maxLines || n > maxLines+maxSpans*lineBytes {
		t.Errorf("%d lines", n)
	}
}

func TestSetFollowsItsJob(t *testing.T) {
	if !supported {
		t.Skip("no prefetch instruction")
	}
	var s Set
	first, second := new(node), new(node)
	current, collected := first, 0
	run := func() {
		for range maxLife {
			s.Fetch(func(s *Set) {
				collected++
				s.AddWithParts(current)
			})
		}
	}
	run()
	current, collected = second, 0
	if allocs := testing.AllocsPerRun(3, run); allocs > 0 || collected != 4 {
		t.Errorf("%v allocations, collected %d times", allocs, collected)
	}
	if has(&s, &first.inner) || !has(&s, &second.inner) {
		t.Error("the set is out of date")
	}
}

// A set outlives the memory that it names.
func TestAnyAddressMayBeFetched(t *testing.T) {
	fetch(nil)
	fetch([]span{0, lineBytes - 1, ^span(0) >> 1, ^span(0)})
	Value((*node)(nil))
	List([]node(nil))
}
