// Package rows keeps the worlds and turn-based matches of a cluster in its database. Each has a row there, which holds
// a match file. Its owner writes checkpoints (checkpoint.go), those of a large state as changes (changes.go), and
// renews the row (maintain.go). Any node can claim the row of a match that sleeps, or that no node has any more
// (wake.go). Only the copy of the match that has the row's fencing token can write it. A write that the database has
// not taken waits in the data folder (late.go).
package rows

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/folder"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/inquiry"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// Database is a node's access to the store; see database.DB.
type Database interface {
	Query(ctx context.Context, urgent bool, extra time.Duration, f func(context.Context, *store.Store) error) error
	QueryBriefly(ctx context.Context, f func(context.Context, *store.Store) error) error
	Down() bool
}

// Config is what a Store is made from.
type Config struct {
	storage.Node
	Database Database
	Inquiry  *inquiry.Inquiry
	Folder   *folder.Store // keeps what the database has not taken yet
}

// Store keeps the worlds and turn-based matches of a cluster. Its methods may be called from any goroutine.
type Store struct {
	// static
	cfg  Config
	life context.Context
	end  context.CancelFunc
	// namedSleep reports whether named matches that are no worlds may have rows.
	namedSleep func() bool

	stopped                atomic.Bool
	unused                 atomic.Bool // the store is known to have no rows, and no game has worlds
	stored, failed, fenced atomic.Uint64
	woken, revived         atomic.Uint64
	sleepers               atomic.Int64 // that are no worlds, as last counted
	lookups, claims        flights
	work                   sync.WaitGroup

	mu       sync.Mutex                      // guards the following
	running  map[*checkpointer]chan struct{} // closed when its goroutine has ended
	late     map[string]*lateWrite           // by match; at most one for each that has left this node
	warned   map[string]time.Time            // by kind of trouble
	worlds   int                             // as counted at worldsAt, plus those created here since
	worldsAt time.Time
}

var _ storage.Store = (*Store)(nil)

// New returns a Store that has not touched the database. Call Start before the node serves.
func New(cfg Config) *Store {
	s := &Store{
		cfg: cfg, running: map[*checkpointer]chan struct{}{}, late: map[string]*lateWrite{},
		warned: map[string]time.Time{},
		namedSleep: sync.OnceValue(func() bool {
			return slices.ContainsFunc(cfg.Host.Games(), func(g game.Def) bool {
				return g.Named != nil && !g.Worlds && maySleep(g.WithDefaults())
			})
		}),
	}
	s.life, s.end = context.WithCancel(cfg.Peers.Life())
	return s
}

// Methods are what other nodes may call.
func (s *Store) Methods() []peers.Handler {
	return []peers.Handler{
		peers.Handle(continueMethod, s.handleContinue),
		peers.Handle(checkpointMethod, s.handleCheckpoint),
	}
}

// Stop implements storage.Store.
func (s *Store) Stop() { s.stopped.Store(true) }

// Close implements storage.Store.
func (s *Store) Close(context.Context) {
	await := func() {
		for _, done := range s.checkpointers() {
			<-done
		}
	}
	await()
	s.mu.Lock()
	s.end() // under the lock, so that no flight starts after the wait has begun
	s.mu.Unlock()
	s.work.Wait()
	await() // matches that were just waking
}

// Tally implements storage.Store.
func (s *Store) Tally(k *vocab.Counters) {
	k.Checkpoints = map[string]uint64{"stored": s.stored.Load(), "failed": s.failed.Load(), "fenced": s.fenced.Load()}
	k.Claims = map[string]uint64{"woken": s.woken.Load(), "revived": s.revived.Load()}
}

// maySleep reports whether the matches of a game can sleep, with any seat hold. It is true if one with the default
// settings does not tell.
func maySleep(def game.Def) bool {
	var sleeps bool
	err := sandbox.Run(matchfile.LoadTime, func() error {
		setup := game.Setup{Seed: 1, Round: 1, Hz: def.Hz, Seats: def.Seats}
		if def.Static != nil {
			setup.Static = def.Static(setup)
		}
		m, err := def.New(setup)
		sleeps = loop.Sleeps(m, game.MaxSeatHold)
		return err
	})
	return err != nil || sleeps
}

func (s *Store) query(ctx context.Context, f func(context.Context, *store.Store) error) error {
	return s.cfg.Database.Query(ctx, false, 0, f)
}

// transfer is query with more time, for a state of some size.
func (s *Store) transfer(ctx context.Context, bytes int, f func(context.Context, *store.Store) error) error {
	return s.cfg.Database.Query(ctx, false, time.Duration(bytes>>20)*time.Second, f)
}

func (s *Store) forget(k *checkpointer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.running[k])
	delete(s.running, k)
}

func (s *Store) checkpointers() map[*checkpointer]chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.running)
}

// hasRoom returns a function that reports whether a match may fall asleep now.
func (s *Store) hasRoom(m *host.Match) func() bool {
	return func() bool {
		limit := int64(storage.MaxSleeping * (1 + len(s.cfg.Peers.Others())))
		return !s.cfg.Database.Down() && !s.stopped.Load() && (m.Config().World || s.sleepers.Load() < limit)
	}
}

// write is store.Store.WriteMatch.
func (s *Store) write(ctx context.Context, x *store.Checkpoint) (written bool, err error) {
	write := func(ctx context.Context, db *store.Store) (err error) {
		written, err = db.WriteMatch(ctx, x)
		return err
	}
	if err = s.transfer(ctx, len(x.State), write); err == nil && !written && x.Part != store.Change {
		var retaken bool
		if retaken, err = s.retake(ctx, x); retaken {
			err = s.transfer(ctx, len(x.State), write)
		}
	}
	switch {
	case err != nil:
		s.failed.Add(1)
	case written && x.State == nil: // no checkpoint, and there may be no row
	case written:
		s.stored.Add(1)
	case x.Part != store.Change:
		s.fenced.Add(1)
	}
	if written && x.Tick > loop.LateTick && s.news("ticks", time.Hour) {
		s.cfg.Log.Warn("a match has used three quarters of its 2^32 ticks: reset it before they run out",
			"match", x.ID, "tick", x.Tick)
	}
	return written, err
}

// endRow replaces the row of a match by a tombstone, unless the token has been superseded. The last state of a world
// goes into its history.
func (s *Store) endRow(ctx context.Context, id string, token int64) (ended bool, err error) {
	if err := s.keepLast(ctx, id, token); err != nil {
		return false, err
	}
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		ended, err = db.EndMatch(ctx, id, token)
		return err
	})
	return ended, err
}

// news reports whether a kind of trouble has not been logged for a while.
func (s *Store) news(kind string, every time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at, ok := s.warned[kind]; ok && time.Since(at) < every {
		return false
	}
	s.warned[kind] = time.Now()
	return true
}
