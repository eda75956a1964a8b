package sim

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// largeShare is how many seeds of the small simulations make one of the large one.
const largeShare = 50

// TestSimLarge: 20 nodes with 200 matches, each kind of fault twice, one at a time, then many at once.
func TestSimLarge(t *testing.T) {
	if *simtest.SeedCount == 0 {
		t.Skip("takes long: make sim")
	}
	simtest.Share(t, 1, largeShare, func(w *simtest.World) { large(w, 20, 200) })
}

// large plays matches on many nodes through faults of every kind.
func large(w *simtest.World, nodes, matches int) {
	w.Exact = w.Rand.IntN(4) > 0
	w.Grow(nodes)
	for range matches {
		w.Create(w.AnyNode(w.Rand), 1)
	}
	if !w.Eventually(5*time.Second, func() bool { return w.AllProtected() == nil }) {
		w.Fail("after 5 s: %v", w.AllProtected())
	}
	time.Sleep(time.Second)
	var names []string
	for range 2 {
		for _, i := range w.Rand.Perm(len(simtest.Faults)) {
			if w.BreakOne(simtest.Faults[i]) {
				names = append(names, simtest.Faults[i].Name)
			}
		}
	}
	// who tried to come back while the last fault lasted waits a little before the next try
	time.Sleep(10 * time.Second)
	w.CheckCalm(true)
	names = append(names, w.Chaos(10*time.Second)...)
	time.Sleep(40 * time.Second)
	lost := w.CheckCalm(false)
	w.CheckHistories()
	w.T.Logf("%s virtual, %d of %d matches lost, %d of %d players misled, %d left waiting, faults %v", w.Clock(), lost,
		len(w.Matches), w.Misled, len(w.Players), w.Waiting, names)
}
