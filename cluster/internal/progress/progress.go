// Package progress connects running matches with the store: it delivers their results and saves, loads a save when a
// player enters, offers grants, enforces bans and follows deletions up.
//
// Every write is idempotent, so delivering at least once counts it exactly once. A write is match state (loop.Pending)
// until it is in the database or, during an outage, in the spool, which is on disk and on two other nodes.
package progress

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/disk"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/identity"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/routing"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// startTimeout is how long a starting node waits for the database, before it goes on without.
const startTimeout = 8 * time.Second

// errDown hides the database's own errors from players.
var errDown = peers.Unavailable("the store is unavailable")

// Config is what a Service is made from.
type Config struct {
	Address string // see store.Open
	Data    string // the node's data folder; "": the spool is in memory only
	Peers   *peers.Peers
	Log     *slog.Logger
	Writes  func(r *Round) store.Result // decides what a round writes; called from any goroutine
	Boards  func() Boards               // the current settings; called from any goroutine

	Private func(match string, labels map[string]string) bool // see store.Result; called from any goroutine
	// Deleting, if set, is given all ids of a player before their data is deleted. It is called from any goroutine.
	Deleting func(ctx context.Context, ids []string)
	// Deleted, if set, is given them afterwards, on some node, until it has returned nil.
	Deleted func(ctx context.Context, ids []string) error
	// WorldName returns the name of a world without waking it, or "". It is called from any goroutine.
	WorldName func(ctx context.Context, game, match string) string

	Route   Route         // may be nil
	Barrier *disk.Barrier // at which the writes of matches wait during a backup; may be nil
}

// A Route runs each query on its way to the database. Simulations delay and lose queries there.
type Route func(ctx context.Context, query func(context.Context) error) error

func (r Route) run(ctx context.Context, query func(context.Context) error) error {
	if r == nil {
		return query(ctx)
	}
	return r(ctx, query)
}

// Service is a node's access to the store. Its methods may be called from any goroutine. Those that the node calls
// itself do nothing on a nil Service.
type Service struct {
	// static after Connect
	cfg     Config
	db      *store.Store
	host    *host.Host
	router  *routing.Router
	players *identity.Registry
	queries *turns // one for each connection
	entries *turns // of players whose saves are being loaded
	writers *turns // of the calls of matches

	notices   chan string        // players for whom a grant waits; nil if no game accepts any
	deletions chan chan struct{} // room for one: this node has deleted a player; closed after the follow-up

	rejected notes[playerIn, uint32] // the tick of the latest save that was deferred or taken
	grants   grantCounts

	hookFailures atomic.Uint64 // of Config.Deleted

	spool       *spool         // locks itself
	pages       pageCache      // locks itself
	arrivals    arrivals       // locks itself
	confirmed   confirmedSaves // locks itself
	unerased    atomic.Bool    // the files of SQLite may have copies of deleted rows
	eraseFailed atomic.Bool
	bans        atomic.Pointer[banList]
	health      health        // locks itself
	retries     patience      // of spooled writes
	lost        atomic.Uint64 // matches that ended with writes that the spool did not take
	retaken     atomic.Uint64 // leases

	outcomes [store.Outcomes]atomic.Uint64 // of results and saves
}

// Open opens the store. It fails if the database rejects the node, but not if it is merely unreachable.
func Open(cfg Config) (*Service, error) {
	db, err := store.Open(cfg.Address)
	if err != nil {
		return nil, fmt.Errorf("store: %w", err)
	}
	s := &Service{cfg: cfg, db: db, health: health{log: cfg.Log}, writers: newTurns(callWriters),
		deletions: make(chan chan struct{}, 1)}
	s.arrivals.settling = newTurns(1)
	s.bans.Store(&banList{})
	s.limitTo(db.Connections())
	if err := s.start(); err != nil {
		return nil, errors.Join(fmt.Errorf("store: %w", err), db.Close())
	}
	return s, nil
}

func (s *Service) start() (err error) {
	dir := ""
	if s.cfg.Data != "" {
		dir = filepath.Join(s.cfg.Data, "store-spool")
	}
	if s.spool, err = openSpool(dir, s.cfg.Log); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	if err = s.db.Ping(ctx); err == nil {
		_, err = s.loadBans(ctx)
	}
	if err != nil && !store.IsPostgres(s.cfg.Address) {
		return fmt.Errorf("%s: %w", s.cfg.Address, err)
	}
	if err != nil && !store.Transient(err) {
		return err
	}
	s.health.set(pinging, err)
	return nil
}

// Connect gives a Service the other parts of its node, before the node serves.
func (s *Service) Connect(h *host.Host, r *routing.Router, players *identity.Registry) {
	if s == nil {
		return
	}
	s.host, s.router, s.players = h, r, players
	if s.announceSaves(); s.acceptsGrants() {
		s.notices = make(chan string, maxNotices)
	}
	s.cfg.Peers.Serve(map[string]peers.Method{
		"store_keep": peers.Handle(s.handleKeep), "store_flush": peers.Handle(s.handleFlush),
		"store_seat": peers.Handle(s.handleSeat), "store_survey": peers.Handle(s.handleSurvey),
		"store_bans": peers.Handle(s.handleBans), "store_reclaim": s.cfg.Peers.Patient(peers.Handle(s.handleReclaim)),
		"store_granted": peers.Handle(s.handleGranted), "store_forget": peers.Handle(s.handleForget),
		"store_evict": peers.Handle(s.handleEvict),
	})
}

// Start starts the goroutines, which end with the node.
func (s *Service) Start() {
	if s == nil {
		return
	}
	s.every(retryEvery, s.watcher())
	s.every(retryEvery, func(ctx context.Context) {
		if !s.health.down() {
			s.db.Warm(ctx)
		}
	})
	s.every(settleEvery, s.settle)
	s.every(retryEvery, s.drain)
	s.every(retryEvery, s.protect)
	s.every(retryEvery, s.writeDeferred)
	s.every(retryEvery, s.endBans)
	s.every(compareEvery, s.compareSaves)
	s.unerased.Store(true) // the store knows whether the last process has left any
	s.every(retryEvery, s.eraser())
	s.every(bansEvery, func(ctx context.Context) { _ = s.refreshBans(ctx) }) // it reports outages itself
	s.every(retryEvery, s.newcomers())
	s.cfg.Peers.Go(s.followDeletions)
	if s.notices != nil {
		s.cfg.Peers.Go(s.offerGrants)
	}
	s.every(time.Hour, func(ctx context.Context) { _ = s.attempt(ctx, maxTimeout, s.db.Prune) })
}

func (s *Service) every(period time.Duration, f func(context.Context)) {
	ctx := s.cfg.Peers.Life()
	s.cfg.Peers.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(period):
				f(ctx)
			}
		}
	})
}

// Close closes the database, after the node's goroutines have ended.
func (s *Service) Close() {
	if s == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	s.erase(ctx) // or else the next process does
	if err := s.db.Close(); err != nil {
		s.cfg.Log.Error("cannot close the store", "err", err)
	}
}
