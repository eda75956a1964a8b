package sim

import (
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// No tick waits for the periodic sync, but a power loss would take back all that has been played since it began.
func TestSimHangingSyncLeavesAMatchUnprotected(t *testing.T) {
	simtest.SingleNode(t, 2, func(w *simtest.DiskWorld) {
		var faulty faultyDisk
		var log logtest.Buffer
		w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create, c.Log = faulty.create, log.Logger() }
		n := w.Boot("")
		m := w.Create(n, 2)
		want := func(protected bool, logged string) {
			_, got := w.Call(n, "GET", "/v1/matches/"+m.ID, "", "")
			counted := n.Operator.Counters().Unprotected["disk"]
			if got["protected"] != protected || (counted == 0) != protected || !strings.Contains(log.String(), logged) {
				w.Fail("want protected %t, got %v, a count of %d and the log:\n%s", protected, got, counted, &log)
			}
		}
		time.Sleep(5 * time.Second)
		want(true, "")
		until := make(chan struct{})
		faulty.syncStalled.Store(&until)
		time.Sleep(disk.MaxUnsynced + 300*time.Millisecond)
		want(false, "disk writes are falling behind")
		time.Sleep(10 * time.Second)
		w.CheckAllPlay()
		want(false, "")
		close(until)
		time.Sleep(1500 * time.Millisecond)
		want(true, "disk has caught up")
	})
}
