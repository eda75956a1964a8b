package fanout

import (
	"slices"
	"testing"

	"github.com/overtime-server/overtime/netcode/internal/cohort"
)

// What a player has of their own costs the same after a gap as without: rows that were there all the time are not said anew.
func TestOwnRowsOverAGap(t *testing.T) {
	w, p := newWorld(t), new(Member)
	w.Join(p, 1, 0, false, cohort.Cohort)
	var sizes []int
	for n := 1; n <= 60; n++ {
		w.advance()
		if n%6 == 0 { // the others are left out
			out := w.State(p, nil, nil)
			w.Sent(p, out.Key)
			sizes = append(sizes, len(out.Own.Bytes))
		}
	}
	// All of it at first; what changes at tick 50; and at tick 30 and 60 the hash, which is said once a second.
	if want := []bool{true, false, false, false, true, false, false, false, true, true}; !slices.EqualFunc(sizes, want, func(n int, said bool) bool { return n > 0 == said }) {
		t.Errorf("sizes of the frames about own rows: %v", sizes)
	}
	if sizes[8] >= sizes[0] {
		t.Errorf("a change takes %d bytes, all of it %d", sizes[8], sizes[0])
	}
}
