package sim

import (
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// starve lets nodes run for only 50 ms at a time. Their pauses grow to 2 s.
func starve(w *simtest.World, d time.Duration, nodes ...*simtest.Node) {
	var all sync.WaitGroup
	for _, n := range nodes {
		rng := w.Fork()
		all.Go(func() {
			for began := time.Now(); time.Since(began) < d; time.Sleep(50 * time.Millisecond) {
				pause := 100*time.Millisecond + time.Duration(rng.Int64N(int64(1+min(time.Since(began)/20, 2*time.Second))))
				w.Freeze(n, true)
				time.Sleep(pause)
				w.Freeze(n, false)
				n.Peers.NoteStrain(pause, false) // Freeze does not delay timers
			}
		})
	}
	all.Wait()
}

func TestSimStarvedNodesKeepTheirMatches(t *testing.T) {
	for _, starved := range []int{1, 3} {
		simtest.Seeds(t, 1, func(w *simtest.World) {
			w.UseDisks(false)
			w.Grow(3)
			for _, n := range w.Nodes {
				w.CreateOn(n, 1)
			}
			time.Sleep(3 * time.Second)
			starve(w, time.Minute, w.Nodes[:starved]...)
			if w.Log.Has("match taken over") || w.Log.Has("link down") {
				w.Fail("%d starved nodes: one was taken for dead", starved)
			}
			if !w.Eventually(40*time.Second, func() bool { return w.AllProtected() == nil }) {
				w.Fail("%v", w.AllProtected())
			}
			w.CheckHistories()
		})
	}
}

func TestSimStarvedClusterStillFailsOver(t *testing.T) {
	for silent, limit := range map[bool]time.Duration{false: 500 * time.Millisecond, true: 7 * time.Second} {
		simtest.Seeds(t, 1, func(w *simtest.World) {
			r := prepareStep(w, plannedStep{nodes: 3})
			starve(w, 5*time.Second, r.nodes...)
			if silent {
				r.nodes[asOwner].Machine.Isolate()
			}
			w.Kill(r.nodes[asOwner])
			if !w.Eventually(limit, func() bool { return r.nodes[asStandby].Host.Count() == 1 }) || !r.plays() {
				w.Fail("no failover within %v%s", limit, w.Dump(r.match))
			}
		})
	}
}
