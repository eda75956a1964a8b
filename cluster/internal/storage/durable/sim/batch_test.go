package sim

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Matches that tick together share the goroutine that writes their files. Whichever file hangs, the disk keeps
// protecting the others.
func TestSimHangingFileLeavesOtherMatchesProtected(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		var files sync.Map // path → *faultyDisk
		create := func(path string) (disk.File, error) {
			d, _ := files.LoadOrStore(strings.TrimSuffix(path, disk.NewSuffix), new(faultyDisk))
			return d.(*faultyDisk).create(path)
		}
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create = create }
		n := w.Boot("")
		for range 3 {
			w.Create(n, 2)
		}
		time.Sleep(2 * time.Second)
		for _, hanging := range w.Matches {
			d, _ := files.Load(simtest.MatchFile(n.Config.Data, hanging.ID))
			until := make(chan struct{})
			d.(*faultyDisk).stalled.Store(&until)
			protected := func(id string) bool {
				p, _ := n.Host.Get(id).Protection()
				return p.Protected
			}
			for range 200 {
				time.Sleep(5 * time.Millisecond)
				for _, m := range w.Matches {
					if m != hanging && !protected(m.ID) {
						w.Fail("match %s is unprotected while the file of %s hangs", m.ID, hanging.ID)
					}
				}
			}
			if protected(hanging.ID) {
				w.Fail("match %s is protected while its file hangs", hanging.ID)
			}
			close(until)
			time.Sleep(time.Second)
		}
		w.Boot(w.Crash(n)[0])
		time.Sleep(6 * time.Second)
		w.CheckAllPlay()
		w.CheckHistories()
	})
}
