package failover

import (
	"fmt"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
)

// Count adds to the counters of a node.
func (f *Failover) Count(c *admin.ClusterCounters) {
	for _, g := range f.list() {
		part := "other"
		if f.host.Get(g.match) != nil {
			part = "owner"
		}
		c.Parts[part]++
	}
	c.Errors["duty_malformed"], c.Errors["duty_dropped"], c.Errors["duty_crowded"] = f.malformed.Load(), f.dropped.Load(), f.crowded.Load()
	c.Errors["duty_laggard"] = f.slowStandbys.Load()
	r := &f.replicas
	c.Totals["replica_messages"], c.Totals["replica_bytes"] = r.Messages.Load(), r.Bytes.Load()
	c.Totals["replica_applied"], c.Totals["replica_snapshots"] = r.Applied.Load(), r.Snapshots.Load()
	c.Totals["replica_swaps"], c.Totals["replica_resumed"] = r.Swaps.Load(), r.Resumed.Load()
	c.Errors["replica_blocked"], c.Errors["replica_overflow"], c.Errors["replica_oversize"] = r.Blocked.Load(), r.Overflow.Load(), r.Oversize.Load()
	c.Errors["replica_divergence"], c.Errors["replica_diverged"], c.Errors["replica_panic"] = r.Divergences.Load(), r.Diverged.Load(), r.Panics.Load()
	c.Errors["replica_gap"], c.Errors["replica_fork"] = r.Gaps.Load(), r.Forks.Load()
	c.Errors["replica_refused"], c.Errors["replica_malformed"] = r.Refused.Load(), r.Malformed.Load()
}

// Dump describes this node's part in a match, for the messages of tests. It asks the group's goroutine, and waits for
// up to a second.
func (f *Failover) Dump(match string) string {
	reply := make(chan string, 1)
	g := f.get([]byte(match))
	if g == nil || !g.inbox.put(event{kind: eventDump, dump: reply}) {
		return "no role"
	}
	select {
	case text := <-reply:
		return text
	case <-g.done:
		return "no role"
	case <-time.After(time.Second):
		return "the group's goroutine is blocked"
	}
}

func (g *group) describe() string {
	return fmt.Sprintf("seeking %v, finished %v, running %v, source %v, standby %v, guard %+v",
		g.seeking, g.finished, g.running != nil, g.source != nil, g.standby != nil, g.guard)
}
