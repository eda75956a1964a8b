package failover

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
)

// Count adds to the counters of a node.
func (f *Failover) Count(c *vocab.ClusterCounters) {
	for _, g := range f.list() {
		part := "other"
		if f.host.Get(g.match) != nil {
			part = "owner"
		}
		c.Parts[part]++
	}
	c.Errors["duty_malformed"], c.Errors["duty_dropped"], c.Errors["duty_crowded"] = f.malformed.Load(), f.dropped.Load(), f.crowded.Load()
	c.Errors["duty_laggard"] = f.slowStandbys.Load()
	c.Errors["slow_starts"] = f.slowStarts.Load()
	if f.cfg.Marks != nil {
		c.Errors["standbys_barred"] = uint64(f.cfg.Marks.Barred())
	}
	c.Totals["rebalanced_matches"], c.Totals["rebalanced_standbys"] = f.rebalanced.Load(), f.rebalancedCopies.Load()
	c.Errors["rebalance_failed"] = f.rebalanceFailures.Load()
	for i := range f.replicas {
		r := &f.replicas[i]
		addCounts(c.Totals, map[string]*atomic.Uint64{
			"messages": &r.Messages, "bytes": &r.Bytes, "applied": &r.Applied, "snapshots": &r.Snapshots,
			"swaps": &r.Swaps, "resumed": &r.Resumed, "switched": &r.Switched, "returned": &r.Returned,
		})
		addCounts(c.Errors, map[string]*atomic.Uint64{
			"blocked": &r.Blocked, "overflow": &r.Overflow, "oversize": &r.Oversize, "divergence": &r.Divergences,
			"diverged": &r.Diverged, "panic": &r.Panics, "gap": &r.Gaps, "fork": &r.Forks, "refused": &r.Refused,
			"malformed": &r.Malformed,
		})
	}
}

// ReplicaStats returns counters that Count includes, for replication outside this package. Any goroutine.
func (f *Failover) ReplicaStats() *replica.Stats { return &f.replicas[0] }

func addCounts(sums map[string]uint64, counters map[string]*atomic.Uint64) {
	for name, n := range counters {
		sums["replica_"+name] += n.Load()
	}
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
