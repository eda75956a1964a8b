package sim

import (
	"fmt"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// TestSimFreezes: one node stands still for 2 s, and soon after it goes on another one does. Whatever the first was to
// the second's matches before, they are taken over, if they were protected again.
func TestSimFreezes(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(3)
		for range 9 {
			w.Create(w.AnyNode(w.Rand), 1)
		}
		if !w.Eventually(2*time.Second, func() bool { return w.AllProtected() == nil }) {
			w.Fail("%v", w.AllProtected())
		}
		time.Sleep(2 * time.Second)
		nodes := w.Alive()
		a := nodes[w.Rand.IntN(3)]
		b := nodes[w.Rand.IntN(3)]
		for b == a {
			b = nodes[w.Rand.IntN(3)]
		}
		w.Pause(a, true)
		time.Sleep(2 * time.Second)
		w.Pause(a, false)
		time.Sleep(time.Duration(w.Rand.Int64N(int64(500 * time.Millisecond))))
		w.Pause(b, true)
		from := time.Now()
		lists := map[string]string{}
		for _, m := range w.Matches {
			// else it had no third node when the second stood still
			if h := b.Host.Get(m.ID); h != nil && w.Protected(m) == nil {
				lists[m.ID] = fmt.Sprintf("%+v", *b.Failover.Record(m.ID))
			}
		}
		taken := map[string]time.Duration{}
		for time.Since(from) < 2*time.Second {
			time.Sleep(10 * time.Millisecond)
			for id := range lists {
				if taken[id] == 0 && len(w.Hosts(w.Match(id))) > 1 {
					taken[id] = time.Since(from)
				}
			}
		}
		worst := time.Duration(0)
		for id := range lists {
			if worst = max(worst, taken[id]); taken[id] == 0 || taken[id] > time.Second {
				w.Fail("match %s was taken over after %v: %s", id, taken[id], lists[id])
			}
		}
		w.Pause(b, false)
		w.T.Logf("%d matches, worst %v", len(lists), worst)
		time.Sleep(10 * time.Second)
		w.CheckCalm(true)
		w.CheckHistories()
	})
}
