package hugepages

import (
	"slices"
	"testing"
)

func TestGrowth(t *testing.T) {
	const mb = 1 << 20
	var g growth
	for _, c := range []struct {
		what string
		heap heapSize
		want bool
	}{
		{"a small heap", heapSize{4 * mb, 0}, false},
		{"growth", heapSize{100 * mb, 3 * mb}, true},
		{"little growth", heapSize{101 * mb, 2 * mb}, false},
		{"shrinking", heapSize{20 * mb, 83 * mb}, false},
		{"growth while most is released", heapSize{40 * mb, 63 * mb}, false},
		{"growth to the old size", heapSize{99 * mb, 4 * mb}, true},
	} {
		for range minSeconds - 1 {
			if g.due(c.heap) {
				t.Fatalf("%s: due too early", c.what)
			}
		}
		if got := g.due(c.heap); got != c.want {
			t.Errorf("%s: due is %v", c.what, got)
		}
	}
	for second := range 10 * minSeconds {
		if g.due(heapSize{resident: uint64(99+second%30) * mb}) {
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
