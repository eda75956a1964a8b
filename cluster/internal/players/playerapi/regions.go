package playerapi

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/base/httpapi"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/netcode/token"
)

// location is the part of a request that says where its player is.
type location struct {
	Latency    map[string]float64 `json:"latency_ms,omitempty" doc:"round-trip time to each acceptable region"`
	CanMeasure bool               `json:"can_measure,omitempty" doc:"fail if latency_ms lacks one of GET /v1/regions"`
}

var errUnmeasured = httpapi.NewProblem(http.StatusPreconditionRequired, "regions-unmeasured",
	"measure the regions of GET /v1/regions, and repeat the request with latency_ms")

// latencies returns a request's round-trip times in milliseconds. It must be called before the request has any effect.
func (a *API) latencies(in location) (map[string]int, error) {
	all := map[string]int{}
	for region, ms := range in.Latency {
		if !token.ValidID(region) || ms < 0 || ms > matchmaker.MaxLatency || len(in.Latency) > matchmaker.MaxRegions {
			return nil, httpapi.Invalid("latency_ms takes up to 64 regions, each with 0 to 60000")
		}
		all[a.spelling(region, in)] = int(math.Round(ms))
	}
	unmeasured := func(x region) bool { _, ok := all[x.Name]; return !ok }
	if in.CanMeasure && slices.ContainsFunc(a.measurable(), unmeasured) {
		return nil, errUnmeasured
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(all)), func(ms int) bool { return ms < matchmaker.MaxLatency }) {
		clear(all) // the client has reached this node, so something blocks its measurements
	}
	return all, nil
}

// spelling returns a region of a request as the nodes write it. A chosen one that no node has is noted for the
// operator. It cannot be refused: it may have been lost or closed, and its players must go on elsewhere.
func (a *API) spelling(name string, in location) string {
	known := a.peers.Regions()
	if known == nil || slices.Contains(known, name) {
		return name
	}
	if i := slices.IndexFunc(known, func(x string) bool { return strings.EqualFold(x, name) }); i >= 0 {
		return known[i]
	}
	chosen := len(in.Latency) == 1 && !in.CanMeasure
	if chosen && !slices.Contains(a.peers.LostRegions(), name) && a.strays.note(name) {
		a.log.Warn("a player has chosen a region that no node has, and plays elsewhere",
			"region", name, "regions", known)
	}
	return name
}

const (
	strayFor  = 10 * time.Minute
	maxStrays = 8 // further names are not listed
)

// strayRegions has the unknown regions that players have chosen lately. It locks itself, and the zero value is ready.
type strayRegions struct {
	mu   sync.Mutex // guards last
	last map[string]time.Time
}

// note reports whether a name is new to the list.
func (s *strayRegions) note(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	listed := slices.Contains(s.namesLocked(), name)
	if !listed && len(s.last) >= maxStrays {
		return false
	}
	if s.last == nil {
		s.last = map[string]time.Time{}
	}
	s.last[name] = time.Now()
	return !listed
}

func (s *strayRegions) namesLocked() []string {
	maps.DeleteFunc(s.last, func(_ string, at time.Time) bool { return time.Since(at) > strayFor })
	return slices.Sorted(maps.Keys(s.last))
}

// Problems says what keeps players from where they want to play: regions without a node.
func (a *API) Problems() (list []string) {
	known := a.peers.Regions()
	a.strays.mu.Lock()
	defer a.strays.mu.Unlock()
	if names := a.strays.namesLocked(); len(names) > 0 {
		list = append(list, fmt.Sprintf("players have chosen the regions %q, and play elsewhere: the nodes are in %q",
			names, known))
	}
	return list
}

// regionsFor returns the regions for a request's new match, in the order to try them. A player who has named none that
// has a node is taken to be near this one. It is nil in a cluster with one region.
func (a *API) regionsFor(in location) ([]string, error) {
	latency, err := a.latencies(in)
	all := a.peers.Near("")
	named := slices.DeleteFunc(slices.Clone(all), func(name string) bool { _, ok := latency[name]; return !ok })
	if len(named) == 0 {
		return all, err
	}
	slices.SortStableFunc(named, func(x, y string) int { return cmp.Compare(latency[x], latency[y]) })
	return named, nil
}

// ticketLatencies is latencies for a queue. A player who has sent none gets those of this node. That is only a guess,
// so it must not keep them from any region for more than half of the ticket's time.
func (a *API) ticketLatencies(in location, rules matchmaker.QueueRules) (map[string]int, error) {
	latency, err := a.latencies(in)
	if err != nil || len(latency) > 0 {
		return latency, err
	}
	trips, perMS := a.peers.RoundTrips(), float64(time.Millisecond)
	for _, trip := range trips { // all shrink alike, which keeps their order
		perMS = max(perMS, float64(trip)/max(1, min(rules.Latency.At(rules.Timeout/2), matchmaker.MaxLatency)))
	}
	for name, trip := range trips {
		if token.ValidID(name) && len(latency) < matchmaker.MaxRegions {
			latency[name] = int(float64(trip) / perMS)
		}
	}
	return latency, nil
}

// regionOf returns the region of a node for players; "" if it has none.
func (a *API) regionOf(node string) string {
	if node == a.peers.ID() {
		return a.peers.Meta().Region
	}
	x, _ := a.peers.View().Node(node)
	return x.Meta.Region
}

type region struct {
	Name string `json:"name"`
	URL  string `json:"url" doc:"time a GET of it"`
}

type regionList struct {
	Regions []region `json:"regions" doc:"sorted by name; empty if there is nothing to measure"`
}

func (a *API) listRegions(*http.Request, none) (regionList, error) {
	return regionList{append([]region{}, a.measurable()...)}, nil
}

// measurable returns the regions with the URLs by which players measure them. It is nil if there is only one, or if any
// cannot be measured: a player who measured the others would never play there.
func (a *API) measurable() (list []region) {
	names := a.peers.Regions()
	if names == nil {
		return nil
	}
	urls := a.healthURLs()
	for _, name := range names {
		if urls[name] == "" || !token.ValidID(name) || len(list) == matchmaker.MaxRegions {
			return nil
		}
		list = append(list, region{name, urls[name]})
	}
	return list
}

// Unmeasurable reports whether the cluster has several regions, and players cannot measure them.
func (a *API) Unmeasurable() bool { return a.peers.Regions() != nil && a.measurable() == nil }

// healthURLs returns, by region, the URL of /healthz at an address that no other region shares.
func (a *API) healthURLs() map[string]string {
	nodes := slices.DeleteFunc(slices.Clone(a.peers.View().Nodes), func(x member.Node) bool {
		return x.State != member.Alive
	})
	regionsAt, healthy := map[string][]string{}, map[string]bool{} // by URL
	for _, x := range nodes {
		if !slices.Contains(regionsAt[x.Meta.URL], x.Meta.Region) {
			regionsAt[x.Meta.URL] = append(regionsAt[x.Meta.URL], x.Meta.Region)
		}
		healthy[x.Meta.URL] = healthy[x.Meta.URL] || !x.Load.Draining && a.peers.Status(x.ID) == peers.Alive
	}
	urls := map[string]string{}
	for _, play := range slices.Sorted(maps.Keys(regionsAt)) {
		u, err := url.Parse(play)
		if regions := regionsAt[play]; err == nil && u.Host != "" && len(regions) == 1 &&
			(urls[regions[0]] == "" || healthy[play]) {
			prefix := strings.TrimSuffix(u.EscapedPath(), address.PlayPath)
			urls[regions[0]] = address.HTTPScheme(u.Scheme == "wss") + "://" + u.Host + prefix + "/healthz"
		}
	}
	return urls
}
