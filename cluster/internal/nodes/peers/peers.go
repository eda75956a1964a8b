package peers

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
)

// Config is what Peers are made from. Callbacks must not block; a nil one is not called.
type Config struct {
	ID    string // of this node, see NewID
	Log   *slog.Logger
	Dial  func(ctx context.Context, network, addr string) (net.Conn, error)
	Cork  *link.Cork
	Load  func() member.Load // how busy this node is
	Probe bool               // find out whether a node to which the link broke has exited, and call Exited

	// From the goroutines of package link, see link.Config. Up comes before the messages of a connection, Down after them.
	Message func(from string, kind uint8, body []byte)
	Stream  func(from, kind string, c net.Conn)
	Up      func(node string)
	Down    func(node string, why error)
	Exited  func(node string) // from a goroutine of Peers

	// From the goroutines of package member, see member.Config.
	Gossip func(from string, b []byte)
	State  func(join bool) []byte
	Merge  func(b []byte, join bool)
	View   func(alive []string) // with every new view, in order
}

// Peers are the other nodes as this one knows them. A node alone has them too, with no other node among them. All methods may
// be called from any goroutine; no other package is called while its lock is held.
type Peers struct {
	Wall func() time.Time // replaces the machine's clock for Now, in tests; static after Connect

	// static after Join
	cfg     Config
	began   time.Time
	life    context.Context // ends with the node
	end     context.CancelFunc
	links   *link.Links     // nil: alone
	members *member.Members // nil: alone
	meta    member.Meta     // of this node
	cert    [32]byte

	gossipFrom time.Time // when gossip's first round began; zero: alone

	handlers sync.Map       // of Handler, by name
	work     sync.WaitGroup // what Go runs
	askedAll atomic.Uint64  // calls of CallAll
	clock    clock
	strained atomic.Bool // see Strained

	mu         sync.Mutex           // guards the following
	view       member.View          // as of the last change
	reported   map[string]bool      // nodes of which Changes has told: whether they were alive
	up         map[string]bool      // nodes to which there is a link
	broken     map[string]bool      // nodes to which the link broke, or that did not answer, until there is a new link or an answer
	suspects   map[string]bool      // nodes that did not answer, and are being asked until they do
	probing    map[string]bool      // nodes of which it is being found out whether they have exited
	silenced   map[string]bool      // nodes of which the last link ended since nothing came any more, or nothing got there
	departed   map[string]time.Time // nodes that have exited, and when they were last in the view
	exited     map[string]bool      // nodes whose process has ended
	answers    map[string]answer    // to pingAll, the last of each node
	confirming bool                 // pingAll is under way
	majority   majority             // who was in the cluster
	regions    regions              // and the distances between them
	strain     strain               // which nodes are short of CPU
	closed     bool                 // Close waits for work: no more begins
}

// New makes the peers of a node alone. Connect and Join make it part of a cluster.
func New(cfg Config) *Peers {
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.Dial == nil {
		cfg.Dial = new(net.Dialer).DialContext
	}
	if cfg.Load == nil {
		cfg.Load = func() member.Load { return member.Load{} }
	}
	p := &Peers{
		cfg: cfg, began: time.Now(), reported: map[string]bool{}, up: map[string]bool{},
		departed: map[string]time.Time{},
		broken:   map[string]bool{}, suspects: map[string]bool{}, probing: map[string]bool{}, silenced: map[string]bool{}, exited: map[string]bool{}, answers: map[string]answer{},
	}
	p.clock.viewed, p.clock.settled = make(chan struct{}, 1), make(chan struct{})
	p.regions.from, p.regions.lost = map[string]trips{}, map[string]time.Time{}
	p.strain.until = map[string]time.Time{}
	p.Serve(Handle(hereMethod, p.here))
	p.life, p.end = context.WithCancel(context.Background())
	return p
}

// Connect makes ready for links. The listener for them serves Links, and is announced by Join.
func (p *Peers) Connect() (err error) {
	var cert tls.Certificate
	if cert, p.cert, err = link.NewCertificate(p.cfg.ID); err != nil {
		return err
	}
	p.links, err = link.New(link.Config{
		ID: p.cfg.ID, Cert: cert, Peer: p.peer, Dial: p.cfg.Dial, Cork: p.cfg.Cork, Log: p.cfg.Log, Call: p.served,
		Message: p.receive, Stream: p.cfg.Stream, Up: p.linkUp, Down: p.linkDown,
	})
	return err
}

// Join begins to look for the other nodes. What cfg says of this node's id, log, certificate and callbacks is filled in. After
// Connect only.
func (p *Peers) Join(cfg member.Config) (err error) {
	cfg.ID, cfg.Log, cfg.Meta.Cert = p.cfg.ID, p.cfg.Log, p.cert
	cfg.Message, cfg.State, cfg.Merge, cfg.Change = p.cfg.Gossip, p.cfg.State, p.cfg.Merge, p.Observe
	p.meta = cfg.Meta
	if p.members, err = member.Start(cfg); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	if p.gossipFrom = time.Now(); p.links != nil {
		p.links.TickFrom(p.gossipFrom)
	}
	return nil
}

// gossipRound is the time between two rounds of package member's gossip.
const gossipRound = 50 * time.Millisecond

// AlignWithGossip sleeps until the next round of gossip, if there is any. Tickers that start then fire together with
// those of gossip and links, so an idle node wakes once for all of them. It must not be called before Join returns.
func (p *Peers) AlignWithGossip() {
	if !p.gossipFrom.IsZero() {
		time.Sleep(gossipRound - time.Since(p.gossipFrom)%gossipRound)
	}
}

// Describe says what a node alone tells about itself.
func (p *Peers) Describe(m member.Meta) { p.meta = m }

// ID is this node's.
func (p *Peers) ID() string { return p.cfg.ID }

// Began is when this node started.
func (p *Peers) Began() time.Time { return p.began }

// Meta is what this node says of itself.
func (p *Peers) Meta() member.Meta { return p.meta }

// Alone says that this node is in no cluster.
func (p *Peers) Alone() bool { return p.links == nil }

// Joined says whether this node has found the cluster, if there is one.
func (p *Peers) Joined() bool { return p.members == nil || p.members.Joined() }

// newcomerFor is how long a node waits for most of those that it was told to join, before it takes what it sees for the whole cluster.
const newcomerFor = 10 * time.Minute

// Newcomer says that there may be a cluster that this node has not found yet, though it has found a few others.
func (p *Peers) Newcomer() bool {
	return p.members != nil && time.Since(p.began) < newcomerFor && p.members.Newcomer()
}

// Links are the connections to other nodes; nil for a node alone.
func (p *Peers) Links() *link.Links { return p.links }

// Members is this node's part in membership; nil for a node alone.
func (p *Peers) Members() *member.Members { return p.members }

// ShareLoad tells the others how busy this node is.
func (p *Peers) ShareLoad() {
	if p.members != nil {
		p.members.SetLoad(p.cfg.Load())
	}
}

// Observe takes a new view. Called by the goroutine of Members.
func (p *Peers) Observe(v member.View) {
	p.mu.Lock()
	changed := !slices.Equal(living(p.view), living(v))
	p.view = v
	p.regions.observe(time.Now(), v)
	p.mu.Unlock()
	if changed {
		select {
		case p.clock.viewed <- struct{}{}:
		default: // the next comparison has this view too
		}
	}
	if p.cfg.View != nil {
		p.cfg.View(living(v))
	}
}

// peer is what links know of a node: everything, from gossip, which the cluster's key authenticates. Nodes that left or died are
// among them for a while: they may have something to hand over, or something to learn.
func (p *Peers) peer(id string) (link.Peer, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	x, ok := p.view.Node(id)
	trip := p.roundTripLocked(x) + p.patienceLocked(id)
	return link.Peer{Addr: x.Meta.Link, Cert: x.Meta.Cert, RoundTrip: trip}, ok
}

// View is the last view of membership. It has no nodes where this one is alone.
func (p *Peers) View() member.View {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.view
}

// Nodes returns the nodes that this one knows, itself included, ascending by id.
func (p *Peers) Nodes() []member.Node {
	own, v := p.cfg.Load(), p.View()
	if len(v.Nodes) == 0 {
		return []member.Node{{ID: p.cfg.ID, Meta: p.meta, Load: own, Since: p.began}}
	}
	list := slices.Clone(v.Nodes)
	for i := range list {
		if list[i].ID == p.cfg.ID {
			list[i].Load = own
		}
	}
	return list
}

// Node returns one of them. It is asked often, so it counts this node's matches for this node only.
func (p *Peers) Node(id string) (member.Node, bool) {
	v := p.View()
	x, ok := v.Node(id)
	switch {
	case id == p.cfg.ID && len(v.Nodes) == 0:
		return member.Node{ID: id, Meta: p.meta, Load: p.cfg.Load(), Since: p.began}, true
	case id == p.cfg.ID && ok:
		x.Load = p.cfg.Load()
	}
	return x, ok
}

// URL is where players of a node's matches connect; "" if they come through any node, or the node is not known.
func (p *Peers) URL(id string) string {
	if id == p.cfg.ID {
		return p.meta.URL
	}
	x, _ := p.View().Node(id)
	return x.Meta.URL
}

// DirectURL returns the URL to which players are redirected to reach a node. It is "" if they must be proxied instead:
// the node has no URL, or shares it with another live node, as behind a load balancer.
func (p *Peers) DirectURL(id string) string {
	url := p.URL(id)
	for _, x := range p.View().Nodes {
		if x.ID != id && x.Meta.URL == url && p.Status(x.ID) < Dead {
			return ""
		}
	}
	return url
}

// Others returns the ids of the other nodes that are alive.
func (p *Peers) Others() (ids []string) {
	for _, x := range p.View().Nodes {
		if x.State == member.Alive && x.ID != p.cfg.ID {
			ids = append(ids, x.ID)
		}
	}
	return ids
}

// Available returns the ids of the nodes that are alive and do not drain; this node's if there are none.
func (p *Peers) Available() (ids []string) {
	for _, x := range p.Nodes() {
		if x.State == member.Alive && !x.Load.Draining {
			ids = append(ids, x.ID)
		}
	}
	if len(ids) == 0 {
		return []string{p.cfg.ID}
	}
	return ids
}

// Staying returns the other nodes that have neither exited nor announced that they drain. It includes silent nodes,
// even those that membership has declared dead within the last minute, because a stalled process comes back.
func (p *Peers) Staying() (nodes []member.Node) {
	for _, x := range p.View().Nodes {
		if x.ID != p.cfg.ID && !x.Load.Draining && p.Status(x.ID) != Exited {
			nodes = append(nodes, x)
		}
	}
	return nodes
}

// Go runs f on a goroutine that Close waits for, unless it waits already. It says whether f runs.
func (p *Peers) Go(f func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.closed {
		p.work.Go(f)
	}
	return !p.closed
}

// Life ends with the node.
func (p *Peers) Life() context.Context { return p.life }

// Within returns a context for work that belongs to the node and not to a request; it ends with the node.
func (p *Peers) Within(d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(p.life, d)
}

// Leave tells the others that this node goes.
func (p *Peers) Leave(ctx context.Context) {
	if p.members == nil {
		return
	}
	if err := p.members.Leave(ctx); err != nil {
		p.cfg.Log.Debug("cannot announce leaving the cluster", "err", err)
	}
}

// End ends Life. Close is still to be called.
func (p *Peers) End() { p.end() }

// Close ends everything and waits for it.
func (p *Peers) Close() {
	p.end()
	if p.members != nil {
		p.members.Close()
	}
	if p.links != nil {
		p.links.Close()
	}
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.work.Wait() // after those whose callbacks start work
}
