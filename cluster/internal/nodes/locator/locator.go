package locator

import (
	"hash/fnv"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// smallCluster is the number of nodes up to which all are asked.
const smallCluster = 8

// Index is a node's part in locating keys. Its methods may be called from any goroutine.
type Index struct {
	// static once the node serves
	peers   *peers.Peers
	alone   bool
	keepers []func(key string) bool

	home      home          // locks itself
	fallbacks atomic.Uint64 // keys for which all nodes of a large cluster were asked
	sweeper   sweeper       // owned by the caller of Maintain

	mu      sync.Mutex // guards the following, and the feeds
	version uint64     // of the view that layout is from
	layout  layout
	feeds   []*feed // one for each node of layout
	sweeps  uint64  // so far
	updates uint64  // so far
}

// layout is a list of the nodes that are alive. It is never modified.
type layout struct {
	nodes []string // sorted
	id    uint64   // the same on all nodes that have this list
}

func newLayout(nodes []string) layout { return layout{nodes, hash(strings.Join(nodes, " "))} }

func (l layout) small() bool { return len(l.nodes) <= smallCluster }

// announces reports whether homes keep the keys of a node.
func (l layout) announces(node string) bool { return !l.small() && slices.Contains(l.nodes, node) }

// homeOf returns the index of a key's home.
func (l layout) homeOf(key string) int { return int(hash(key) % uint64(len(l.nodes))) }

func hash(s string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(s)) // never fails
	return h.Sum64() ^ h.Sum64()>>32
}

// New returns the Index of a node. alone says that the node will never have peers, and so needs no keys.
func New(p *peers.Peers, alone bool) *Index {
	x := &Index{peers: p, alone: alone}
	x.arrangeLocked(newLayout([]string{p.ID()}))
	return x
}

// Methods are what other nodes may call.
func (x *Index) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(updateMethod, x.home.handleUpdate),
		peers.Handle(lookupMethod, x.home.handleLookup),
	}
}

// Maintain follows the nodes that come and go, repeats announcements that have failed, and withdraws keys. It is called
// by one goroutine, about once a second and with each new view.
func (x *Index) Maintain() {
	l := x.current()
	x.sweep()
	reachable := func(node string) bool { return x.peers.Status(node) == peers.Alive }
	x.home.doubt(slices.DeleteFunc(slices.Clone(l.nodes), reachable))
	x.mu.Lock()
	feeds := x.feeds
	x.mu.Unlock()
	for _, f := range feeds {
		x.wake(f)
	}
}

// current returns the layout of the latest view.
func (x *Index) current() layout {
	version := x.peers.View().Version
	x.mu.Lock()
	l, known := x.layout, x.version >= version
	x.mu.Unlock()
	if known {
		return l
	}
	nodes := append(x.peers.Others(), x.peers.ID())
	slices.Sort(nodes)
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.version < version {
		if x.version = version; !slices.Equal(nodes, x.layout.nodes) {
			x.arrangeLocked(newLayout(nodes))
		}
	}
	return x.layout
}

// Count adds to the counters of a node that is in a cluster.
func (x *Index) Count(c *vocab.ClusterCounters) {
	c.Gauges["locator_keys"], c.Gauges["locator_unheard"] = x.home.size()
	c.Totals["locator_asked_all"] = x.fallbacks.Load()
}
