//go:build !wasip1

package structs

import (
	"testing"
	"unsafe"
)

func TestSameEntriesNoticesEverySavedByte(t *testing.T) {
	for n := uintptr(1); n <= 40; n++ {
		steps := []step{{op: opRaw, raw: n}, {op: opRaw, offset: n + 1, raw: 3}} // with padding at n
		var memory [3][48]byte
		var entries []unsafe.Pointer
		for e := range memory {
			for i := range memory[e] {
				memory[e][i] = byte(50*e + i)
			}
			entries = append(entries, unsafe.Pointer(&memory[e]))
		}
		saved := appendEntries(nil, steps, entries, nil)
		for e := range memory {
			for i := range uintptr(len(memory[e])) {
				memory[e][i]++
				if got, want := sameEntries(saved, steps, n+3, entries), i == n || i >= n+4; got != want {
					t.Fatalf("runs of %d and 3 bytes, byte %d of entry %d changed: same is %t", n, i, e, got)
				}
				memory[e][i]--
			}
		}
		if sameEntries(saved[:0], steps, n+3, entries) {
			t.Fatal("entries are the same as no bytes")
		}
	}
}
