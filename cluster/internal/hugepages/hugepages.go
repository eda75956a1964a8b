// Package hugepages asks Linux to back the Go heap with huge pages. Every tick visits the memory of many matches once,
// so a node spends a good part of its time on TLB misses, above all in a virtual machine.
package hugepages

import (
	"fmt"
	"strings"
)

const (
	pageSize = 2 << 20
	minHeap  = 4 * pageSize // below this, huge pages are not worth their memory

	// minSeconds is how long growth must last. Copying a heap costs about as much CPU as huge pages save in that time.
	minSeconds = 60
)

// heapSize is the Go heap in bytes.
type heapSize struct {
	resident uint64 // mapped and not released
	released uint64 // given back to the system
}

// growth decides when to ask for huge pages. Pure.
type growth struct {
	base    uint64 // the lowest resident size since the last time
	seconds int    // for which the heap has been larger
}

// due is called once a second, and reports whether the heap has been a huge page larger for minSeconds. It is false
// while much of the heap is released, because huge pages would make that memory resident again.
func (g *growth) due(h heapSize) bool {
	g.base = min(g.base, h.resident)
	if h.resident < max(minHeap, g.base+pageSize) || h.released > max(minHeap, h.resident/8) {
		g.seconds = 0
		return false
	}
	if g.seconds++; g.seconds < minSeconds {
		return false
	}
	g.base, g.seconds = h.resident, 0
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
