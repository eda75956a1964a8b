package playerapi

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/address"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	originLife    = 24 * time.Hour   // how long a page stays allowed after the node that served it is gone
	originRefresh = 10 * time.Minute // how often each node is asked for its list
	originPoll    = time.Second      // how often membership is checked for new nodes
	maxOrigins    = 8192             // on overflow, the entry that expires first is dropped
)

// NodeOrigins is the set of web origins under which the cluster's nodes serve their page. A page loaded from one node
// must be able to reach its match on any other, even after the first has died.
//
// Origins come from the nodes' configuration and network interfaces, never from a request: anybody can send any Host
// header. All methods may be called from any goroutine.
type NodeOrigins struct {
	peers *peers.Peers
	own   []string

	mu      sync.Mutex
	expires map[string]time.Time // origins of other nodes
}

// NewNodeOrigins returns a set that contains this node's own origins. Run adds those of the other nodes.
func NewNodeOrigins(p *peers.Peers, own []string) *NodeOrigins {
	return &NodeOrigins{peers: p, own: own, expires: map[string]time.Time{}}
}

// Methods are what other nodes may call.
func (o *NodeOrigins) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(originsMethod, func(context.Context, string, peers.Nothing) (map[string]time.Duration, error) {
			return o.list(), nil
		}),
	}
}

// Has reports whether origin belongs to a current or recent node.
func (o *NodeOrigins) Has(origin string) bool {
	if slices.Contains(o.own, origin) {
		return true
	}
	o.mu.Lock()
	expires := o.expires[origin]
	o.mu.Unlock()
	if time.Now().Before(expires) {
		return true
	}
	// A node may have joined since the last poll.
	return slices.ContainsFunc(o.peers.View().Nodes, func(n member.Node) bool {
		return slices.Contains(urlOrigins(n.Meta.URL), origin)
	})
}

// Run collects the origins of the other nodes until ctx ends. Their lists include nodes that are gone, so a page
// outlives the replacement of every node.
func (o *NodeOrigins) Run(ctx context.Context) {
	type schedule struct {
		next time.Time
		wait time.Duration
	}
	nodes := map[string]schedule{}
	poll := time.NewTicker(originPoll)
	defer poll.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-poll.C:
		}
		view := o.peers.View()
		maps.DeleteFunc(nodes, func(id string, _ schedule) bool { _, ok := view.Node(id); return !ok })
		for _, n := range view.Nodes {
			s := nodes[n.ID]
			if n.ID == view.Self || time.Now().Before(s.next) {
				continue
			}
			s.wait = min(max(2*s.wait, originPoll), originRefresh)
			if o.fetch(ctx, n) {
				s.wait = originRefresh
			}
			nodes[n.ID] = schedule{time.Now().Add(s.wait), s.wait}
		}
	}
}

// fetch records the origins of a node and reports whether it answered.
func (o *NodeOrigins) fetch(ctx context.Context, n member.Node) bool {
	for _, origin := range urlOrigins(n.Meta.URL) {
		o.add(origin, originLife)
	}
	if n.State != member.Alive {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, peers.CallTime)
	defer cancel()
	list, err := peers.Call(ctx, o.peers, n.ID, originsMethod, peers.Nothing{})
	for origin, life := range list {
		o.add(origin, life)
	}
	return err == nil
}

func (o *NodeOrigins) add(origin string, life time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if expires := time.Now().Add(life); expires.After(o.expires[origin]) {
		o.expires[origin] = expires
	}
	if len(o.expires) > maxOrigins {
		delete(o.expires, slices.MinFunc(slices.Collect(maps.Keys(o.expires)), func(a, b string) int {
			return o.expires[a].Compare(o.expires[b])
		}))
	}
}

// list returns every origin with its remaining lifetime, which needs no agreement between clocks.
func (o *NodeOrigins) list() map[string]time.Duration {
	list := map[string]time.Duration{}
	o.mu.Lock()
	defer o.mu.Unlock()
	for origin, expires := range o.expires {
		if life := time.Until(expires); life > 0 {
			list[origin] = life
		}
	}
	for _, origin := range o.own {
		list[origin] = originLife
	}
	return list
}

// OwnOrigins returns the origins under which a browser can load this node's page: that of its public URL, which may be
// empty, and the listener's port under each name of the listener. names are further host names from the configuration.
func OwnOrigins(public string, listener net.Addr, tls bool, names []string) []string {
	origins := urlOrigins(public)
	bound, err := netip.ParseAddrPort(listener.String())
	if err != nil {
		return origins
	}
	hosts := append([]string{bound.Addr().String()}, names...)
	if !bound.Addr().IsLoopback() {
		if name, err := os.Hostname(); err == nil {
			hosts = append(hosts, name, strings.TrimSuffix(name, ".local")+".local")
		}
	}
	if bound.Addr().IsUnspecified() {
		addrs, _ := net.InterfaceAddrs() // without them, the other names still count
		for _, a := range addrs {
			if ip, ok := a.(*net.IPNet); ok && !ip.IP.IsLinkLocalUnicast() {
				hosts = append(hosts, ip.IP.String())
			}
		}
	}
	_, port, _ := net.SplitHostPort(listener.String()) // parsed above
	for _, host := range hosts {
		origins = append(origins, hostOrigins(tls, host, port)...)
	}
	slices.Sort(origins)
	return slices.Compact(origins)
}

// urlOrigins returns the origins of the page that belongs to a WebSocket URL.
func urlOrigins(playURL string) []string {
	u, err := url.Parse(playURL)
	if err != nil {
		return nil
	}
	return hostOrigins(u.Scheme == "wss", u.Hostname(), u.Port())
}

// hostOrigins writes an address as browsers do in the Origin header. A loopback address has two names.
func hostOrigins(tls bool, host, port string) (origins []string) {
	hosts := []string{strings.ToLower(host)}
	switch ip, err := netip.ParseAddr(host); {
	case host == "":
		return nil
	case hosts[0] == "localhost":
		hosts = append(hosts, "127.0.0.1")
	case err != nil:
	case ip.Is6():
		hosts[0] = "[" + ip.String() + "]"
	}
	if hosts[0] == "127.0.0.1" || hosts[0] == "[::1]" {
		hosts = append(hosts, "localhost")
	}
	suffix := ":" + port
	if port == "" || tls && port == "443" || !tls && port == "80" {
		suffix = ""
	}
	for _, h := range hosts {
		origins = append(origins, address.HTTPScheme(tls)+"://"+h+suffix)
	}
	return origins
}
