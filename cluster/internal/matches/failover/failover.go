package failover

import (
	"context"
	"hash/fnv"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/memory"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/marks"
	"github.com/overtime-server/overtime/cluster/internal/matches/replaycost"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
)

// maxGroups bounds the matches that this node has a part in, by the number that it may own.
const maxGroups = 4

// Config is what a Failover is made from.
type Config struct {
	Peers     *peers.Peers
	Router    *routing.Router
	Host      *host.Host
	Scheduler *scheduler.Scheduler
	Cork      *link.Cork     // of the links; may be nil
	Memory    *memory.Budget // may be nil
	Marks     *marks.Store   // nil without a data folder
	Log       *slog.Logger

	Allowance *replaycost.Allowance // may be nil; see replaycost.NewMeter

	AwaitFormat func(context.Context) error // until Scheduler.Format is the cluster's; may be nil

	Volatile bool   // neither a data folder nor a store keeps a match that this node gives up
	Frozen   func() // blocks while a simulation has the process stopped; may be nil

	MaxMatches int  // that run here at once; the node has a part in maxGroups times as many
	Available  bool // where two nodes, or the last one of three, cannot know whether the other is dead, the match may run twice rather than end
}

// Failover keeps the matches of this node, and its copies of others. All methods may be called from any goroutine.
type Failover struct {
	// static
	cfg       Config
	self      string
	log       *slog.Logger
	peers     *peers.Peers
	router    *routing.Router
	host      *host.Host
	scheduler *scheduler.Scheduler
	transfers chan struct{} // has room for the snapshots that are sent at a time
	calls     chan struct{} // the same for small ones
	drains    drains        // locks itself

	leaving atomic.Bool // Leave has been called
	late    atomic.Bool // and has no time left to migrate another match
	asking  atomic.Bool // see askForMarks

	rivals map[*host.Match]time.Time // matches that run here, and since when the directory has each as another node's; owned by the caller of Maintain

	nextSweep    time.Time // for endOrphaned; owned by the caller of Maintain
	nextRespread time.Time // likewise

	copies       atomic.Int64  // groups with a copy
	retired      atomic.Int64  // groups that only answer for a part that they had
	malformed    atomic.Uint64 // messages of peers that made no sense
	dropped      atomic.Uint64 // messages of peers that a full inbox did not take
	slowStandbys atomic.Uint64 // standbys that were given up since they acknowledged every tick too late
	slowStarts   atomic.Uint64 // matches that took longer to start than a call may
	crowded      atomic.Uint64 // requests to take part in a match that were refused for lack of room, and parts that are not remembered for that

	rebalanced, rebalancedCopies, rebalanceFailures atomic.Uint64 // moves of Rebalance

	replicas [64]replica.Stats // each group counts in one, so that cores seldom share a counter
	groups   sync.Map          // match → *group; changed only with mu held

	mu    sync.Mutex // guards the following
	count int        // of groups
	book  guard.Book
	swept int64 // when the book was freed of what is too old, in ms
}

// New makes the Failover of a node, and makes it the router's routing.Local.
func New(cfg Config) *Failover {
	f := &Failover{
		cfg: cfg, self: cfg.Peers.ID(), log: cfg.Log, peers: cfg.Peers, router: cfg.Router, host: cfg.Host, scheduler: cfg.Scheduler,
		transfers: make(chan struct{}, transfersAtOnce), calls: make(chan struct{}, callsAtOnce),
	}
	f.router.UseLocal(f)
	return f
}

// Allowance returns Config.Allowance, which the matches on the node's disk share.
func (f *Failover) Allowance() *replaycost.Allowance { return f.cfg.Allowance }

// Methods are what other nodes may call.
func (f *Failover) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(createMethod, f.handleCreate),
		peers.Handle(DrainMethod, f.handleDrain),
		peers.Handle(UndrainMethod, f.handleUndrain),
		peers.Handle(snapshotMethod, f.handleSnapshot),
		peers.Handle(reconnectingMethod, f.handleReconnecting),
		peers.Handle(resignMethod, f.handleResign),
		peers.Handle(marksMethod, f.handleMarks),
	}
}

// Maintain replaces members that are about to leave, and ends what no other node can end. It is called by one goroutine, about once a second.
func (f *Failover) Maintain() {
	f.replaceDraining()
	f.respread()
	f.resolveDuplicates()
	f.askForMarks()
	if began := time.Now(); !began.Before(f.nextSweep) {
		f.endOrphaned()
		f.nextSweep = began.Add(100 * time.Since(began)) // a node may own 100,000 sleeping matches
	}
}

// Record returns which node has which part in a match that this node has a part in; nil if there is none, or it has not been agreed on.
func (f *Failover) Record(match string) *guard.Record {
	if g := f.get([]byte(match)); g != nil {
		return g.record.Load()
	}
	return nil
}

// Runs implements routing.Local.
func (f *Failover) Runs(match string, epoch uint32) bool {
	m := f.host.Get(match)
	return m != nil && m.Config().Epoch >= epoch
}

// Coming implements routing.Local.
func (f *Failover) Coming(match string) bool { return f.scheduler.Reserved(match) }

// Copied says whether there is a copy of a match here.
func (f *Failover) Copied(match string) bool {
	g := f.get([]byte(match))
	return g != nil && g.copied.Load()
}

// Term returns the epoch in which the latest owner that this node knows of took a match over, or 0 if it has had no
// part in the match for ten minutes.
func (f *Failover) Term(match string) uint32 {
	f.mu.Lock()
	defer f.mu.Unlock()
	term := f.book.Tomb(match).Since
	if g := f.get([]byte(match)); g != nil {
		term = max(term, g.since.Load())
	}
	return term
}

// MayOwn says whether this node has a part in a match, and so may own it or come to.
func (f *Failover) MayOwn(match string) bool {
	g := f.get([]byte(match))
	return g != nil && !g.idle.Load()
}

// Ended hears that a match is over as of an epoch.
func (f *Failover) Ended(match string, epoch uint32) {
	if g := f.get([]byte(match)); g != nil {
		g.inbox.put(event{kind: eventEndedElsewhere, tick: epoch})
	}
}

func (f *Failover) get(match []byte) *group {
	found, _ := f.groups.Load(string(match))
	g, _ := found.(*group)
	return g
}

func (f *Failover) addLocked(g *group) {
	f.groups.Store(g.match, g)
	f.count++
}

func (f *Failover) removeLocked(g *group) {
	if f.groups.CompareAndDelete(g.match, g) {
		f.count--
	}
}

// drop forgets a group whose goroutine ends, and keeps its tombstone.
func (f *Failover) drop(g *group) {
	g.setCopied(false)
	g.setRetired(false)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.removeLocked(g)
	now := g.now()
	if now-f.swept >= bookEvery {
		f.book.Expire(now)
		f.swept = now
	}
	if !f.book.Put(g.match, g.guard.List(), now+bookFor) {
		f.crowded.Add(1)
	}
}

// forget drops a group for a match that did not begin: nobody has heard of it, and another node may make it yet.
func (f *Failover) forget(g *group) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.removeLocked(g)
}

// How long a match that this node had a part in is remembered, and how often those are forgotten that are older, in ms.
const (
	bookFor   = 600_000
	bookEvery = 10_000
)

// list returns all groups.
func (f *Failover) list() (all []*group) {
	for _, g := range f.groups.Range {
		all = append(all, g.(*group))
	}
	return all
}

// Copies returns the number of matches of which there is a copy here.
func (f *Failover) Copies() int { return int(f.copies.Load()) }

// guardConfig is the configuration of the guard of a match.
func (f *Failover) guardConfig(match string) guard.Config {
	seed := fnv.New64a()
	_, _ = seed.Write([]byte(f.self + match)) // never fails
	c := guard.Config{Self: f.self, Match: match, Seed: seed.Sum64(), Marks: f.cfg.Marks != nil}
	c.Await, c.Volatile = directory.DoubtFor.Milliseconds(), f.cfg.Volatile
	if f.cfg.Available {
		c.Pair, c.Last = guard.Available, guard.Available
	}
	return c
}

// newOwnerGroup makes this node the owner of a match that it has just made, or unparked.
func (f *Failover) newOwnerGroup(match string, epoch uint32) (*group, error) {
	g := f.newGroup(match)
	var err error
	if g.guard, err = guard.BirthAt(f.guardConfig(match), epoch, g.now()); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.get([]byte(match)) != nil {
		return nil, peers.Unavailable("match %s already has a copy on this node", match)
	}
	f.addLocked(g)
	return g, nil
}

// Message is the link's Config.Message: it hands a message to the match's group. It waits neither for game logic
// nor for another node, but an acknowledgement may wait while the match's state is copied.
func (f *Failover) Message(from string, kind uint8, body []byte) {
	var match, rest []byte
	var tick, ack bool // the group will acknowledge it; it is an acknowledgement
	switch kind {
	case KindOwnership:
		var err error
		if match, rest, err = guard.Split(body); err != nil {
			f.malformed.Add(1)
			return
		}
		ack = len(rest) > 0 && guard.Kind(rest[0]) == guard.KindJack
	case KindJournal:
		m, err := replica.Parse(body)
		if err != nil {
			f.malformed.Add(1)
			return
		}
		match, rest, tick = m.Match, body, m.Kind == replica.KindRecord || m.Kind == replica.KindDiff
		ack = m.Kind == replica.KindAck
	default:
		return // of a newer version
	}
	e := event{kind: eventJournal, from: from, body: rest}
	if kind == KindOwnership {
		e.kind = eventOwnership
	}
	g := f.get(match)
	if g == nil && kind == KindOwnership {
		g = f.join(from, string(match), rest)
	}
	if g == nil || ack && g.handleNow(&e) {
		return
	}
	if tick {
		g.hold.Acquire()
	}
	if !g.inbox.put(e) {
		g.hold.Release(0)
		f.dropped.Add(1)
	}
}

// Crowded reports whether this node has no part in a match, and no room for one. An owner must learn that while it
// searches: a candidate that refuses later delays the start of a new match by seconds. Any goroutine.
func (f *Failover) Crowded(match string) bool {
	promised := f.promisedBefore(match)
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.get([]byte(match)) == nil && f.freePartsLocked() <= promised
}

func (f *Failover) freePartsLocked() int {
	return maxGroups*f.cfg.MaxMatches - f.count + int(f.retired.Load())
}

// promisedBefore returns how many free parts a match must leave to those for whose copy this node keeps room.
func (f *Failover) promisedBefore(match string) (parts int) {
	for _, other := range f.scheduler.HeldCopies() {
		if other == match {
			return 0
		}
		if f.get([]byte(other)) == nil {
			parts++
		}
	}
	return parts
}

// join answers a message about a match that this node has no part in: it takes one if it is asked to and has room.
func (f *Failover) join(from, match string, body []byte) *group {
	var m guard.Message
	if guard.Parse(body, &m) != nil {
		f.malformed.Add(1)
		return nil
	}
	promised := 0
	if m.Kind == guard.KindEnlist {
		promised = f.promisedBefore(match)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if g := f.get([]byte(match)); g != nil {
		return g
	}
	room := f.freePartsLocked() > promised && !f.scheduler.Draining()
	if m.Kind == guard.KindEnlist && room {
		g := f.newGroup(match)
		var err error
		if g.guard, err = guard.Join(f.guardConfig(match), f.book.Tomb(match)); err == nil {
			f.addLocked(g)
			f.peers.Go(g.run)
			return g
		}
		f.log.Error("cannot take a role in a match", "match", match, "err", err)
	}
	if m.Kind == guard.KindEnlist {
		f.crowded.Add(1)
	}
	if answer, ok := f.book.Answer(match, &m); ok {
		_ = f.peers.Send(from, KindOwnership, guard.Append(nil, match, &answer)) // it asks again if this is lost
	}
	return nil
}

// Up, Down and Exited hear what package peers notices of another node.
func (f *Failover) Up(peer string) {
	for _, g := range f.list() {
		g.inbox.put(event{kind: eventLinkUp, from: peer})
	}
}

func (f *Failover) Down(peer string, why error) {
	for _, g := range f.list() {
		g.inbox.put(event{kind: eventLinkDown, from: peer, err: why})
	}
}

func (f *Failover) Exited(peer string) {
	for _, g := range f.list() {
		g.inbox.put(event{kind: eventExited, from: peer})
	}
}
