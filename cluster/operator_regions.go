package cluster

import (
	"context"
	"maps"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// maxRoundTrip is a little less than the time in which a probe of package member must be answered.
const maxRoundTrip = 450 * time.Millisecond

// regionInfo is the sum of a region's nodes.
type regionInfo struct {
	Name        string  `json:"name" doc:"empty for the nodes that have no region"`
	Nodes       int     `json:"nodes"`
	Matches     int     `json:"matches"`
	Unprotected int     `json:"unprotected" doc:"matches that would not survive the loss of their node"`
	Players     int     `json:"players"`
	Ping        float64 `json:"ping_ms,omitempty" doc:"mean round-trip time of its players in the last 10 to 20 s"`
	Used        float64 `json:"capacity_used" doc:"mean of its nodes; one that drains counts as 1"`
}

type regionList struct {
	Regions []regionInfo `json:"regions"`
	Missing []string     `json:"missing,omitempty" doc:"nodes that did not respond, and are not counted"`
}

// regionReport is one node's part of a regionInfo.
type regionReport struct {
	Region      string  `json:"region"`
	Matches     int     `json:"matches"`
	Unprotected int     `json:"unprotected"`
	Players     int     `json:"players"`
	Used        float64 `json:"used"`
	Pings       pings   `json:"pings"`
}

// pings are round trips to players.
type pings struct {
	Count uint64        `json:"count"`
	Total time.Duration `json:"total"`
}

// recentPings tells the pings of the last one to two pingPeriod from the earlier ones. The zero value is ready.
type recentPings struct {
	mu           sync.Mutex // guards the following
	older, newer pings      // since the start, as of two moments
	at           time.Time  // of newer
}

const pingPeriod = 10 * time.Second

// observe takes the pings since the start, and returns the recent ones. It must be called about once a second.
func (r *recentPings) observe(count uint64, total time.Duration) pings {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.at) >= pingPeriod {
		r.older, r.newer, r.at = r.newer, pings{count, total}, time.Now()
	}
	return pings{count - r.older.Count, total - r.older.Total}
}

func (o operator) regionRoute() admin.Route {
	return admin.Op("listRegions", "GET /v1/regions", http.StatusOK,
		"List the regions with their players, ping and capacity, sorted by name", o.listRegions)
}

func (o operator) listRegions(c *admin.Call, _ struct{}) (regionList, error) {
	reports, silent := peers.CallAll(c, o.peers, regionMethod, peers.Nothing{})
	byRegion := map[string][]regionReport{}
	for _, r := range reports {
		byRegion[r.Region] = append(byRegion[r.Region], r)
	}
	out := regionList{[]regionInfo{}, silent}
	for _, name := range slices.Sorted(maps.Keys(byRegion)) {
		x, all := regionInfo{Name: name, Nodes: len(byRegion[name])}, pings{}
		for _, r := range byRegion[name] {
			x.Matches, x.Unprotected, x.Players = x.Matches+r.Matches, x.Unprotected+r.Unprotected, x.Players+r.Players
			x.Used += r.Used / float64(x.Nodes)
			all = pings{all.Count + r.Pings.Count, all.Total + r.Pings.Total}
		}
		if all.Count > 0 {
			x.Ping = math.Round(all.Total.Seconds()/float64(all.Count)*1e4) / 10
		}
		out.Regions = append(out.Regions, x)
	}
	return out, nil
}

func (n *Node) reportRegion(context.Context, string, peers.Nothing) (regionReport, error) {
	var k vocab.Counters
	n.host.Tally(&k)
	r := regionReport{Region: n.cfg.Region, Matches: n.host.Count(), Players: k.Players, Used: n.capacityUsed()}
	for _, count := range k.Unprotected {
		r.Unprotected += count
	}
	if n.scheduler.Draining() {
		r.Used = 1
	}
	r.Pings = n.pings.observe(n.edge.Stats().RoundTrips())
	return r, nil
}

// regionProblems reports what is wrong with the way in which the nodes are spread over regions.
func (n *Node) regionProblems(add func(kind, format string, args ...any)) {
	alive := slices.DeleteFunc(n.peers.Nodes(), func(x member.Node) bool { return x.State != member.Alive })
	first := len(alive) > 0 && alive[0].ID == n.id // which reports what concerns the whole cluster
	for _, region := range n.peers.LostRegions() {
		if first {
			add("matches", "region %q has had no reachable node lately: its players play in other regions", region)
		}
	}
	if n.peers.Regions() == nil {
		return
	}
	here := slices.DeleteFunc(slices.Clone(alive), func(x member.Node) bool { return x.Meta.Region != n.cfg.Region })
	if count := n.host.Count(); len(here) == 1 && count > 0 {
		add("matches", "matches without a standby, because region %q has only this node: %d (add a node there)",
			n.cfg.Region, count)
	}
	for region, trip := range n.peers.RoundTrips() {
		if trip > maxRoundTrip {
			add("matches", "region %q is more than %v away: its nodes may be taken for dead", region, maxRoundTrip)
		}
	}
	if first && n.players.Unmeasurable() {
		add("players", "players cannot measure the regions, and play near the node that they ask: "+
			"give each region a --public-url of its own, and a name without spaces")
	}
}
