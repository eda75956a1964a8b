package hugepages

import (
	"slices"
	"testing"
	"time"
)

func TestGrowth(t *testing.T) {
	const mb, light, heavy = 1 << 20, 50 * time.Millisecond, 500 * time.Millisecond // CPU time per second
	var g growth
	var cpu time.Duration
	for _, c := range []struct {
		what string
		heap heapSize
		load time.Duration
		want int // seconds until it is due; 0: never
	}{
		{"a small heap", heapSize{4 * mb, 0}, heavy, 0},
		{"a busy small node", heapSize{20 * mb, 0}, heavy, 1},
		{"growth", heapSize{100 * mb, 3 * mb}, light, 50},
		{"little growth", heapSize{101 * mb, 2 * mb}, heavy, 0},
		{"shrinking", heapSize{20 * mb, 83 * mb}, heavy, 0},
		{"growth while most is released", heapSize{40 * mb, 63 * mb}, heavy, 0},
		{"growth to the old size", heapSize{100 * mb, 4 * mb}, heavy, 5},
	} {
		got := 0
		for second := 1; second <= 100; second++ {
			if cpu += c.load; !g.due(c.heap, cpu) {
				continue
			}
			if got != 0 {
				t.Errorf("%s: due again after %d s", c.what, second)
			}
			got = second
		}
		if got != c.want {
			t.Errorf("%s: due after %d s, want %d", c.what, got, c.want)
		}
	}
	for second := range 600 {
		if cpu += light; g.due(heapSize{resident: uint64(99+second%30) * mb}, cpu) {
			t.Fatalf("due after %d s of short peaks", second)
		}
	}
}

func TestHeapSpans(t *testing.T) {
	const maps = `00400000-00900000 r-xp 00000000 fe:00 1234 /usr/bin/my game
00900000-00a00000 rw-p 00000000 00:00 0
10000000-10400000 ---p 00000000 00:00 0 [anon: Go: heap reservation]
10400000-10c00000 rw-p 00000000 00:00 0 [anon: Go: heap]
10c00000-11000000 rw-p 00000000 00:00 0
11000000-14000000 ---p 00000000 00:00 0
70000000-70400000 rw-p 00000000 00:00 0
`
	want := []span{{0x10400000, 0x10c00000}, {0x10c00000, 0x11000000}}
	if got := heapSpans(maps, 0x10c00010); !slices.Equal(got, want) {
		t.Errorf("spans %x, want %x", got, want)
	}
	if got := heapSpans(maps, 0x20000000); got != nil {
		t.Errorf("spans %x around an address that is not mapped", got)
	}
}
