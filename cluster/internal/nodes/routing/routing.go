package routing

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
)

// Config is what a Router is made from.
type Config struct {
	Peers   *peers.Peers
	Results *results.Store // nil: the node has none
	Log     *slog.Logger
	Wake    func() // there is something to do for Maintain
}

// Local is what this node knows of matches by itself. Its methods are called from any goroutine, without a lock of the Router.
type Local interface {
	// Runs says whether a match runs here, as of an epoch or later.
	Runs(match string, epoch uint32) bool
	// Copied says whether there is a copy of a match here.
	Copied(match string) bool
	// MayOwn says whether this node has a part in a match, and so may own it or come to.
	MayOwn(match string) bool
	// Coming says whether a match is just being made here, or room is kept for it.
	Coming(match string) bool

	// Ended hears that a match is over as of an epoch.
	Ended(match string, epoch uint32)
	// Lost hears that a match of this node belongs to another one, or was declared lost.
	Lost(r directory.Record)
}

// Disk is what this node knows of stored matches; see package durable. Its methods are called like Local's. A key is
// the id of a match, or a prefix. Errors are vocab.ErrNotFound, and vocab.ErrUnreachable.
type Disk interface {
	// Holds reports, without waiting, whether this node has a state of a match that no other node can find, and whether
	// that match sleeps.
	Holds(key string) (held, asleep bool)
	// Awaiting reports whether a node is away that may hold matches.
	Awaiting() bool
	// Find reports whether a stored match sleeps, without waking it.
	Find(ctx context.Context, key string) (asleep bool, err error)
	// Wake continues a match that sleeps, and returns its record. The error may be an UnloadableError.
	Wake(ctx context.Context, key string) (directory.Record, error)
}

// UnloadableError says why no version of the game in the cluster can continue a stored match.
type UnloadableError string

// Error returns all that players are told.
func (UnloadableError) Error() string { return peers.ErrUnloadable.Error() }

func (UnloadableError) Unwrap() []error { return []error{vocab.ErrUnreachable, peers.ErrUnloadable} }

// RevivingError has the id of a match that continues from its checkpoint once its renewal has run out.
type RevivingError string

func (RevivingError) Error() string { return "the match is about to continue from its checkpoint" }
func (RevivingError) Unwrap() error { return vocab.ErrUnreachable }

// noDisk is the Disk until UseDisk.
type noDisk struct{}

func (noDisk) Holds(string) (bool, bool)                  { return false, false }
func (noDisk) Awaiting() bool                             { return false }
func (noDisk) Find(context.Context, string) (bool, error) { return false, vocab.ErrNotFound }

func (noDisk) Wake(context.Context, string) (directory.Record, error) {
	return directory.Record{}, vocab.ErrNotFound
}

// Router finds matches. All methods may be called from any goroutine.
type Router struct {
	// static after UseLocal and UseDisk
	cfg   Config
	local Local
	disk  Disk
	peers *peers.Peers
	self  string
	log   *slog.Logger
	dir   *directory.Directory // locks itself
	slots chan struct{}        // has room for the searches that are on their way
	batch batch                // locks itself

	askedAll atomic.Uint64 // searches that went beyond the homes of a match
	refused  atomic.Uint64 // searches that found no slot

	mu      sync.Mutex        // guards the following
	pulls   map[string]string // by owner whose records differ: node to ask for them; at most maxPulls
	pulling map[string]bool   // owners whose records are being fetched
	named   map[string]naming // by match; only of those in which this node has a part
}

// New makes the Router of a node.
func New(cfg Config) *Router {
	self := cfg.Peers.ID()
	return &Router{
		cfg: cfg, disk: noDisk{}, peers: cfg.Peers, self: self, log: cfg.Log, dir: directory.New(self),
		slots: make(chan struct{}, maxSearches), pulls: map[string]string{}, pulling: map[string]bool{},
		named: map[string]naming{},
	}
}

// UseLocal must be called before the node serves.
func (r *Router) UseLocal(l Local) { r.local = l }

// UseDisk may be called before the node serves.
func (r *Router) UseDisk(d Disk) { r.disk = d }

// Wake continues a match that this node holds. The error is an vocab.ErrUnreachable if it cannot run now.
func (r *Router) Wake(ctx context.Context, match string) error {
	if !r.Stored(match) || directory.IsPrefix(match) || r.local.Runs(match, 0) || r.Elsewhere(match) {
		return nil
	}
	if _, over := r.result(match); over {
		return nil
	}
	if _, err := r.disk.Wake(ctx, match); !errors.Is(err, vocab.ErrNotFound) {
		return err
	}
	return nil
}

// Stored reports whether this node has a state of a match that no other node can find.
func (r *Router) Stored(match string) bool {
	held, _ := r.disk.Holds(match)
	return held
}

// MayExist reports whether a match with an id or a prefix is stored, or that cannot be ruled out. It wakes nothing.
func (r *Router) MayExist(ctx context.Context, key string) bool {
	_, err := r.disk.Find(ctx, key)
	return !errors.Is(err, vocab.ErrNotFound)
}

// Sleeps reports whether finding the match with an id or a prefix would wake it. It is false if that is not known.
func (r *Router) Sleeps(ctx context.Context, key string) bool {
	match := cmp.Or(r.dir.Named(key), key)
	if rec, ok := r.dir.Get(match); ok && rec.Live() {
		_, asleep := r.disk.Holds(match)
		return asleep
	}
	asleep, _ := r.disk.Find(ctx, key) // whoever goes on to find the match gets the error
	return asleep
}

// Methods are what other nodes may call.
func (r *Router) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(whereMethod, r.handleWhere),
		peers.Handle(recordsMethod, r.handleRecords),
		peers.Handle(digestMethod, r.handleDigest),
		peers.Handle(namedMethod, r.handleNamed),
	}
}

// result returns the rank of a match's result, if this node has one.
func (r *Router) result(match string) (results.Rank, bool) {
	if r.cfg.Results == nil {
		return results.Rank{}, false
	}
	m, ok := r.cfg.Results.Get(match)
	return m.Rank(), ok
}

// Record returns what this node knows of a match. In a large cluster, the start and the end of another node's match may
// take a second to show.
func (r *Router) Record(match string) (directory.Record, bool) { return r.dir.Get(match) }

// Owned returns the records of a node's matches.
func (r *Router) Owned(node string) []directory.Record { return r.dir.Of(node) }

// Elsewhere says whether another node owns a match that runs, as far as this one knows.
func (r *Router) Elsewhere(match string) bool {
	rec, ok := r.dir.Get(match)
	return ok && rec.Live() && rec.Owner != r.self
}

// Directory is where the records are, for counters and tests.
func (r *Router) Directory() *directory.Directory { return r.dir }

// Maintain notes which nodes came and died, and repairs what differs. It is called by one goroutine, about once a second and when Wake was.
func (r *Router) Maintain() {
	now := time.Now()
	orphans := func(node string) bool {
		return slices.ContainsFunc(r.dir.Of(node), func(x directory.Record) bool { return x.Live() })
	}
	for _, c := range r.peers.Changes(now, orphans) {
		if c.Alive {
			r.dir.Alive(c.Node)
		} else {
			r.dir.Dead(now, c.Node, c.Majority)
		}
	}
	r.settleNamed()
	_, cutOff := r.peers.CutOffSince()
	r.dir.KeepTombstones(cutOff)
	r.publish(r.dir.Expire(time.Now())...)
	r.pull()
}
