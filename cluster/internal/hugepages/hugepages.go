// Package hugepages asks Linux to back the Go heap with huge pages. Every tick visits the memory of many matches once,
// so a node spends a good part of its time on TLB misses, above all in a virtual machine.
package hugepages

import (
	"fmt"
	"strings"
	"time"
)

const (
	pageSize = 2 << 20
	minHeap  = 4 * pageSize // below this, huge pages are not worth their memory

	// workPerPage is the CPU time in which huge pages save what it costs to copy one: about 2 ms, at a saving of 4% for
	// a few large matches. Many small ones save three times as much.
	workPerPage = 50 * time.Millisecond
)

// heapSize is the Go heap in bytes.
type heapSize struct {
	resident uint64 // mapped and not released
	released uint64 // given back to the system
}

// growth decides when to ask for huge pages. Pure.
type growth struct {
	base  uint64        // the lowest resident size since the last time
	since time.Duration // the process's CPU time when the heap was last no larger
}

// due is called once a second with the process's CPU time. It reports whether the heap has been a huge page larger for
// so long that copying all of it would have paid off. It is false while much of the heap is released, because huge
// pages would make that memory resident again.
func (g *growth) due(h heapSize, cpu time.Duration) bool {
	g.base = min(g.base, h.resident)
	if h.resident < max(minHeap, g.base+pageSize) || h.released > max(minHeap, h.resident/8) {
		g.since = cpu
		return false
	}
	if cpu-g.since < time.Duration(h.resident/pageSize)*workPerPage {
		return false
	}
	g.base, g.since = h.resident, cpu
	return true
}

// span is a range of addresses.
type span struct{ start, end uintptr }

// heapSpans returns the writable anonymous mappings in the run of adjacent ones that contains an address. maps is the
// content of /proc/self/maps.
func heapSpans(maps string, address uintptr) []span {
	var run []span
	var end uintptr
	found := false
	for line := range strings.Lines(maps) {
		var s span
		var permissions, offset, device string
		var inode uint64
		_, err := fmt.Sscanf(line, "%x-%x %s %s %s %d", &s.start, &s.end, &permissions, &offset, &device, &inode)
		if err != nil || inode != 0 {
			continue
		}
		if s.start != end {
			if found {
				break
			}
			run = run[:0]
		}
		end, found = s.end, found || s.start <= address && address < s.end
		if permissions == "rw-p" {
			run = append(run, s)
		}
	}
	if !found {
		return nil
	}
	return run
}
