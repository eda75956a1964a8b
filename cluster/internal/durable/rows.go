package durable

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/sandbox"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

const (
	renewEvery = 5 * time.Second
	pollEvery  = time.Second
	// countEvery is how long a count of the rows is used.
	countEvery = 10 * time.Second
	// rowWorkers is how many due matches a node continues, and how many late writes it repeats, at once.
	rowWorkers = 8
)

// Database is a node's access to the store; see progress.Service.
type Database interface {
	Query(ctx context.Context, urgent bool, extra time.Duration, f func(context.Context, *store.Store) error) error
	Down() bool
}

// rows keeps the worlds and turn-based matches of a cluster in its store. Its methods may be called from any goroutine.
type rows struct {
	// static
	store *Store
	db    Database
	// namedSleep reports whether named matches that are no worlds may have rows.
	namedSleep func() bool

	unused                 atomic.Bool // the store is known to have no rows, and no game has worlds
	stored, failed, fenced atomic.Uint64
	woken, revived         atomic.Uint64
	sleepers               atomic.Int64 // that are no worlds, as last counted

	mu       sync.Mutex                      // guards the following
	running  map[*checkpointer]chan struct{} // closed when its goroutine has ended
	late     map[string]*lateWrite           // by match; at most one for each that has left this node
	recalls  map[string]*recall
	claims   map[string]*recall
	warned   map[string]time.Time // by kind of trouble
	worlds   int                  // in the store, when they were counted, plus those that this node has created since
	worldsAt time.Time
}

// lateWrite is the last write of a match that has left, which the database has not taken yet.
type lateWrite struct {
	write  func(context.Context) error
	inFile bool // the data folder has it
}

func newRows(s *Store) *rows {
	return &rows{
		store: s, db: s.cfg.Database, running: map[*checkpointer]chan struct{}{}, late: map[string]*lateWrite{},
		recalls: map[string]*recall{}, claims: map[string]*recall{}, warned: map[string]time.Time{},
		namedSleep: sync.OnceValue(func() bool {
			return slices.ContainsFunc(s.cfg.Host.Games(), func(g game.Def) bool {
				return g.Named != nil && !g.Worlds && maySleep(g.WithDefaults())
			})
		}),
	}
}

// maySleep reports whether the matches of a game can hibernate. It is true if one with the default settings does not
// tell.
func maySleep(def game.Def) bool {
	var sleeps bool
	err := sandbox.Run(loadTime, func() error {
		setup := game.Setup{Seed: 1, Round: 1, Hz: def.Hz, Seats: def.Seats}
		if def.Static != nil {
			setup.Static = def.Static(setup)
		}
		m, err := def.New(setup)
		_, sleeps = game.AsSleeper(m)
		return err
	})
	return err != nil || sleeps
}

func (r *rows) query(ctx context.Context, f func(context.Context, *store.Store) error) error {
	return r.db.Query(ctx, false, 0, f)
}

// transferTime is what a query gets besides its usual timeout for a state of some size.
func transferTime(bytes int) time.Duration { return time.Duration(bytes>>20) * time.Second }

// keep returns a function that starts the checkpoints of a match that is about to run with cfg.
func (r *rows) keep(cfg *loop.Config, o host.Origin) func(*host.Match) {
	k := &checkpointer{rows: r, origin: o, wake: make(chan struct{}, 1), stopped: make(chan struct{})}
	cfg.Observe = k.observe
	return func(m *host.Match) {
		m.SetSynced(0)
		k.match.Store(m)
		r.unused.Store(false)
		r.mu.Lock()
		r.running[k] = make(chan struct{})
		r.mu.Unlock()
		go k.run(m) // ends with the match; Close waits for it
	}
}

func (r *rows) forget(k *checkpointer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	close(r.running[k])
	delete(r.running, k)
}

func (r *rows) checkpointers() map[*checkpointer]chan struct{} {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.running)
}

func (r *rows) checkpointerOf(m *host.Match) *checkpointer {
	r.mu.Lock()
	defer r.mu.Unlock()
	for k := range r.running {
		if k.match.Load() == m {
			return k
		}
	}
	return nil
}

// hasRoom returns a function that reports whether a match may fall asleep now.
func (r *rows) hasRoom(m *host.Match) func() bool {
	return func() bool {
		limit := int64(maxSleeping * (1 + len(r.store.cfg.Peers.Others())))
		return !r.db.Down() && !r.store.isStopped() && (m.Config().World || r.sleepers.Load() < limit)
	}
}

// write reports false, and no error, if this copy of the match has been fenced off.
func (r *rows) write(ctx context.Context, x *store.Checkpoint) (written bool, err error) {
	err = r.db.Query(ctx, false, transferTime(len(x.State)), func(ctx context.Context, db *store.Store) (err error) {
		written, err = db.WriteMatch(ctx, x)
		return err
	})
	switch {
	case err != nil:
		r.failed.Add(1)
	case written:
		r.stored.Add(1)
	default:
		r.fenced.Add(1)
	}
	if written && x.Tick > loop.LateTick && r.news("ticks", time.Hour) {
		r.store.cfg.Log.Warn("a match has used three quarters of its 2^32 ticks: reset it before they run out",
			"match", x.ID, "tick", x.Tick)
	}
	return written, err
}

func (r *rows) end(ctx context.Context, id string, generation int64) (ended bool, err error) {
	err = r.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		ended, err = db.EndMatch(ctx, id, generation)
		return err
	})
	return ended, err
}

// news reports whether a kind of trouble has not been logged for a while.
func (r *rows) news(kind string, every time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if at, ok := r.warned[kind]; ok && time.Since(at) < every {
		return false
	}
	r.warned[kind] = time.Now()
	return true
}

// deliver makes the last write of a match, and repeats it in the background if it fails. The data folder then keeps
// file, if there is one, for the next process.
func (r *rows) deliver(id string, write func(context.Context) error, file []byte) {
	s := r.store
	if write(s.life) == nil {
		return
	}
	w := &lateWrite{write: write, inFile: file != nil && s.cfg.Data != "" && s.replace(id, file) == nil}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.late[id] = w
}

// flush repeats the late writes, and returns the matches whose writes are still only in memory.
func (r *rows) flush(ctx context.Context) (atRisk []string) {
	r.mu.Lock()
	late := maps.Clone(r.late)
	r.mu.Unlock()
	inParallel(rowWorkers, slices.Collect(maps.Keys(late)), func(id string) {
		w := late[id]
		err := w.write(ctx)
		r.mu.Lock()
		current := r.late[id] == w
		if err != nil && !w.inFile {
			atRisk = append(atRisk, id)
		} else if err == nil && current {
			delete(r.late, id)
		}
		r.mu.Unlock()
		if err == nil && current && w.inFile {
			r.store.remove(id)
		}
	})
	return atRisk
}

// waits reports whether the match with an id or a prefix has a late write.
func (r *rows) waits(key string) bool {
	if r == nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !directory.IsPrefix(key) {
		return r.late[key] != nil
	}
	for id := range r.late {
		if strings.HasPrefix(id, key) {
			return true
		}
	}
	return false
}

// start starts the goroutines, which end with the Store.
func (r *rows) start() {
	s := r.store
	every := func(period time.Duration, f func()) {
		s.work.Go(func() {
			for {
				select {
				case <-s.life.Done():
					return
				case <-time.After(period):
					f()
				}
			}
		})
	}
	r.noteUse()
	every(renewEvery, r.renew)
	every(pollEvery, r.poller())
	every(pollEvery, func() { r.flush(s.life) })
	every(upgradeEvery, r.upgrader())
	every(6*countEvery, r.countSleepers)
}

// renew protects the rows of the running matches from being revived.
func (r *rows) renew() {
	var list []store.Match
	running := r.checkpointers()
	for k := range running {
		list = append(list, store.Match{ID: k.match.Load().ID(), Generation: k.origin.Generation})
	}
	var renewed map[string]bool
	if len(list) == 0 || r.db.Query(r.store.life, true, 0, func(ctx context.Context, db *store.Store) (err error) {
		renewed, err = db.RenewMatches(ctx, list)
		return err
	}) != nil {
		return
	}
	for k := range running {
		if m := k.match.Load(); !renewed[m.ID()] { // the write finds out whether the row is missing or another's
			k.wanted.Store(true)
			_ = m.Sync() // only so that an idle match takes a step
		}
	}
}

// noteUse finds out whether lookups have to ask the store.
func (r *rows) noteUse() {
	if slices.ContainsFunc(r.store.cfg.Host.Games(), func(g game.Def) bool { return g.Worlds }) {
		return
	}
	_ = r.query(r.store.life, func(ctx context.Context, db *store.Store) error { // it reports outages itself
		used, err := db.HasMatches(ctx)
		if err == nil {
			r.unused.Store(!used && len(r.checkpointers()) == 0)
		}
		return err
	})
}

// poller returns a function that continues the matches that are due.
func (r *rows) poller() func() {
	s := r.store
	var since, last time.Time // for how long this node has had the database without a gap
	return func() {
		if r.unused.Load() {
			r.noteUse()
		}
		for full := true; full && !s.isStopped() && s.cfg.Peers.Joined(); {
			now := time.Now()
			if now.Sub(last) > renewEvery {
				since = now
			}
			var due []store.Match
			if r.unused.Load() || r.query(s.life, func(ctx context.Context, db *store.Store) (err error) {
				due, err = db.TakeDue(ctx, now.Sub(since) >= store.RenewalLife, 4*rowWorkers)
				return err
			}) != nil {
				last = time.Time{}
				return
			}
			inParallel(rowWorkers, due, r.continueDue)
			full, last = len(due) == 4*rowWorkers, time.Now()
		}
	}
}

func (r *rows) countSleepers() {
	for k := range r.checkpointers() {
		if !k.match.Load().Config().World {
			_ = r.query(r.store.life, func(ctx context.Context, db *store.Store) error { // it reports outages itself
				n, err := db.CountMatches(ctx, false)
				if err == nil {
					r.sleepers.Store(int64(n))
				}
				return err
			})
			return
		}
	}
}

// retry is Store.Retry for the rows.
func (r *rows) retry(ctx context.Context) error {
	if r == nil {
		return nil
	}
	if atRisk := r.flush(ctx); len(atRisk) > 0 {
		return fmt.Errorf("the last checkpoints of matches that the store did not take (%d)", len(atRisk))
	}
	return nil
}

func (r *rows) tally(k *admin.Counters) {
	if r == nil {
		return
	}
	k.Checkpoints = map[string]uint64{"stored": r.stored.Load(), "failed": r.failed.Load(), "fenced": r.fenced.Load()}
	k.Claims = map[string]uint64{"woken": r.woken.Load(), "revived": r.revived.Load()}
}
