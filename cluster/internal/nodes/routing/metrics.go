package routing

import "github.com/overtime-server/overtime/cluster/internal/base/vocab"

// Count adds to the counters of a node that is in a cluster.
func (r *Router) Count(c *vocab.ClusterCounters) {
	d := r.dir.Stats()
	c.Gauges["directory_live"], c.Gauges["directory_tombstones"] = d.Live, d.Tombstones
	c.Totals["directory_changed"], c.Totals["directory_stale"], c.Totals["directory_answered"] = d.Changed, d.Stale, d.Answered
	c.Totals["directory_asked_all"], c.Errors["directory_searches"] = r.askedAll.Load(), r.refused.Load()
	c.Errors["directory_invalid"], c.Errors["directory_full"], c.Errors["directory_conflict"] = d.Invalid, d.Full, d.Conflicts
	c.Errors["directory_lost"], c.Errors["directory_dropped"], c.Errors["directory_gone"] = d.DeclaredLost, d.Dropped, d.Gone
}
