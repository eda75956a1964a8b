package peers

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// A node measures its round-trip time to one node of each other region, and learns from the answer how far that region
// is from the rest. A cluster with fewer than two named regions measures nothing.
const (
	measureEvery = 10 * time.Second
	// assumedTrip stands for a round trip that has not been measured yet.
	assumedTrip = 300 * time.Millisecond
	// A call may take so many round trips longer than within a region. Without a link, TCP, TLS and the upgrade take
	// one each.
	linkedTrips   = 2
	unlinkedTrips = 5
)

// trips are the round-trip times from one region to the others. A value is replaced, and never modified.
type trips map[string]time.Duration

// regions is what a node knows of the cluster's regions. It is pure; its owner locks.
type regions struct {
	names   []string             // of the nodes that are alive, sorted; nil if there are fewer than two; never modified
	unnamed bool                 // some of those nodes have none
	from    map[string]trips     // by region
	lost    map[string]time.Time // regions whose last nodes have died, and when that was last seen

	due       time.Time // of the next measurement
	measuring bool
}

func (r *regions) observe(now time.Time, v member.View) {
	var names []string
	r.unnamed = false
	for _, x := range v.Nodes {
		switch {
		case x.State != member.Alive:
		case x.Meta.Region == "":
			r.unnamed = true
		case !slices.Contains(names, x.Meta.Region):
			names = append(names, x.Meta.Region)
		}
	}
	for _, x := range v.Nodes {
		if x.State == member.Dead && x.Meta.Region != "" {
			r.lost[x.Meta.Region] = now
		}
	}
	maps.DeleteFunc(r.lost, func(name string, _ time.Time) bool { return slices.Contains(names, name) })
	if slices.Sort(names); len(names) < 2 {
		names = nil
	}
	if !slices.Equal(names, r.names) {
		r.names, r.due = names, time.Time{}
	}
}

// between returns the round-trip time between two regions.
func (r *regions) between(a, b string) time.Duration {
	if a == b || r.names == nil {
		return 0
	}
	return cmp.Or(r.from[a][b], r.from[b][a], assumedTrip)
}

// near is Peers.Near.
func (r *regions) near(home string) []string {
	order := slices.Clone(r.names)
	slices.SortStableFunc(order, func(a, b string) int { return cmp.Compare(r.between(home, a), r.between(home, b)) })
	if order != nil && r.unnamed {
		order = append(order, "")
	}
	return order
}

// Regions returns the regions that have a live node, sorted, or nil if there are fewer than two. The result must not be
// modified.
func (p *Peers) Regions() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.regions.names
}

// LostRegions returns the regions whose last nodes have died without leaving, until one is back or for about an hour.
func (p *Peers) LostRegions() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.regions.lost, func(_ string, at time.Time) bool { return time.Since(at) > time.Hour })
	return slices.Sorted(maps.Keys(p.regions.lost))
}

// RegionOf returns the region of a node if that is one of Regions, and else "".
func (p *Peers) RegionOf(node string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if x, _ := p.view.Node(node); slices.Contains(p.regions.names, x.Meta.Region) {
		return x.Meta.Region
	}
	return ""
}

// Near returns Regions by their distance from one, which need not have a node any more. "" stands for this node's. If
// some nodes have no region, the list ends with "", which means any node.
func (p *Peers) Near(home string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.regions.near(cmp.Or(home, p.meta.Region))
}

// RoundTrips returns this node's round-trip time to each of Regions. It is 0 to its own.
func (p *Peers) RoundTrips() map[string]time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := map[string]time.Duration{}
	for _, name := range p.regions.names {
		all[name] = p.regions.between(p.meta.Region, name)
	}
	return all
}

// roundTripLocked returns the round-trip time to a node's region. The caller holds mu.
func (p *Peers) roundTripLocked(x member.Node) time.Duration {
	if x.Meta.Region == "" {
		return 0
	}
	return p.regions.between(p.meta.Region, x.Meta.Region)
}

// Limit returns the timeout for calls to some nodes, or without any to all, that would be local within one region.
func (p *Peers) Limit(local time.Duration, nodes ...string) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.regions.names == nil {
		return local
	}
	limit := local
	allow := func(x member.Node) {
		count := time.Duration(linkedTrips)
		if !p.up[x.ID] && p.statusLocked(x.ID) == Alive { // a dial to any other goes on without its caller
			count = unlinkedTrips
		}
		limit = max(limit, local+count*p.roundTripLocked(x))
	}
	for _, id := range nodes {
		x, _ := p.view.Node(id)
		allow(x)
	}
	for i := 0; len(nodes) == 0 && i < len(p.view.Nodes); i++ {
		allow(p.view.Nodes[i])
	}
	return limit
}

// WithLimit returns a context that ends after Limit.
func (p *Peers) WithLimit(ctx context.Context, local time.Duration, nodes ...string) (context.Context,
	context.CancelFunc) {
	return context.WithTimeout(ctx, p.Limit(local, nodes...))
}

// MeasureRegions starts a measurement if one is due. Call it about once a second, and when the view changes.
func (p *Peers) MeasureRegions() {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := &p.regions
	if r.names == nil || r.measuring || p.closed || time.Now().Before(r.due) {
		return
	}
	targets := map[string]string{} // by region; a node with a link is preferred
	for _, x := range p.view.Nodes {
		region := x.Meta.Region
		if region != "" && region != p.meta.Region && p.statusLocked(x.ID) == Alive && !p.up[targets[region]] {
			targets[region] = x.ID
		}
	}
	r.measuring, r.due = true, time.Now().Add(measureEvery)
	p.work.Go(func() {
		var all sync.WaitGroup
		for region, node := range targets {
			all.Go(func() { p.measure(region, node) })
		}
		all.Wait()
		p.mu.Lock()
		defer p.mu.Unlock()
		r.measuring = false
	})
}

// measure times two calls to a node, and keeps the faster one: the first may have had to connect.
func (p *Peers) measure(region, node string) {
	var took [2]time.Duration
	var got presence
	for i := range took {
		began := time.Now()
		var err error
		if got, err = Call(p.life, p, node, hereMethod, Nothing{}); err != nil {
			return // the last measurement stands
		}
		took[i] = time.Since(began)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	own := trips{}
	maps.Copy(own, p.regions.from[p.meta.Region])
	own[region] = max(time.Millisecond, min(took[0], took[1]))
	p.regions.from[p.meta.Region] = own
	if got.Trips != nil {
		p.regions.from[region] = got.Trips
	}
}

// ownTrips returns what this node has measured.
func (p *Peers) ownTrips() trips {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.regions.from[p.meta.Region]
}
