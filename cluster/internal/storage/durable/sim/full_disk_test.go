package sim

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// A stop on a full disk waits for room. If there is none within the grace period, it says what was not stored.
func TestSimStopOnFullDisk(t *testing.T) {
	const grace = 20 * time.Second
	for name, full := range map[string]time.Duration{"room in time": grace - 2*time.Second, "no room": 2 * grace} {
		t.Run(name, func(t *testing.T) {
			simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
				var disk faultyDisk
				w.Adjust = func(c *cluster.Config) { nodetest.Env(c).Create = disk.create }
				n := w.Boot("")
				m := w.Create(n, 2)
				time.Sleep(2 * time.Second)
				disk.full.Store(true)
				_, ticket := w.Call(n, "POST", "/v1/tickets", "", `{"queue":"q","players":[{"id":"a"}]}`)
				time.Sleep(5 * time.Second)

				defer time.AfterFunc(full, func() { disk.full.Store(false) }).Stop()
				ctx, cancel := context.WithTimeout(context.Background(), grace)
				defer cancel()
				w.Mu.Lock()
				n.Stopped, n.Exited = true, make(chan struct{})
				w.Mu.Unlock()
				err := n.Stop(ctx)
				close(n.Exited)
				if full > grace {
					if !errors.Is(err, syscall.ENOSPC) || ctx.Err() == nil || !strings.Contains(err.Error(), m.ID) ||
						!strings.Contains(err.Error(), "tickets") {
						w.Fail("the stop returns %v", err)
					}
					return
				}
				if err != nil {
					w.Fail("the stop returns %v", err)
				}
				n = w.Boot(n.Config.Data)
				time.Sleep(10 * time.Second)
				w.CheckAllPlay()
				w.CheckHistories()
				if status, got := w.Call(n, "GET", "/v1/tickets/"+ticket["ticket_id"].(string), "", ""); status != 200 {
					w.Fail("the ticket: %d %v", status, got)
				}
			})
		})
	}
}

// The file of a match outlasts its end until the result is on the disk, so a crash meanwhile still leads to a result.
func TestSimEndOnFullDisk(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		var disk faultyDisk
		w.Adjust = func(c *cluster.Config) {
			c.Durable, c.Webhook, nodetest.Env(c).Create = false, cluster.Webhook{}, disk.create
		}
		n := w.Boot("")
		m := w.Create(n, 1)
		time.Sleep(2 * time.Second)
		disk.full.Store(true)
		results := filepath.Join(n.Config.Data, "results.jsonl")
		_, _ = os.Remove(results), os.Mkdir(results, 0o700) // so that it cannot be opened again either
		w.Call(n, "DELETE", "/v1/matches/"+m.ID, "", "")
		time.Sleep(5 * time.Second)
		crashed := w.Backup(n.Config.Data)
		_, _ = os.Remove(filepath.Join(crashed, "results.jsonl")), os.Remove(results)
		disk.full.Store(false)
		if time.Sleep(5 * time.Second); w.Stored(m.ID) {
			w.Fail("the file stays although the result is stored")
		}
		w.Kill(n)
		if _, got := w.Call(w.Boot(crashed), "GET", "/v1/matches/"+m.ID, "", ""); got["outcome"] != "lost" {
			w.Fail("after a crash: %v", got)
		}
	})
}
