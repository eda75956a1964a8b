// Package database is a node's access to its store. It shares the connections, limits how long a query takes, and knows
// whether the database is available.
package database

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
)

// Timeouts of queries, from when they have a connection.
const (
	Timeout    = 5 * time.Second // of a query for which somebody waits, and of the first attempt at any other
	MaxTimeout = 5 * time.Minute
)

const (
	// RetryEvery is the pause of background work that waits for the database.
	RetryEvery = time.Second

	turnTimeout  = 5 * time.Second // for a free connection
	startTimeout = 8 * time.Second // after which a starting node goes on without the database
)

// ErrDown is an vocab.ErrUnreachable that hides the database's own errors from players.
var ErrDown = peers.Unavailable("the store is unavailable")

// Config is what a DB is made from.
type Config struct {
	Address string // see store.Open
	Peers   *peers.Peers
	Log     *slog.Logger
	Route   Route // may be nil

	Format journal.Format // see store.Store.BeginWith
	Alone  bool           // no other node uses the database, so Open converts an old schema
}

// A Route runs each query on its way to the database. Simulations delay and lose queries there.
type Route func(ctx context.Context, query func(context.Context) error) error

func (r Route) run(ctx context.Context, query func(context.Context) error) error {
	if r == nil {
		return query(ctx)
	}
	return r(ctx, query)
}

// DB runs queries. Its methods may be called from any goroutine.
type DB struct {
	Store *store.Store // for the functions that are passed to Read, Write and their variants

	cfg     Config
	queries *Turns  // one for each connection
	entries *Turns  // of players whose saves are being loaded
	loads   *Turns  // of the connections that those may take
	few     *Turns  // of the same players while there are no batches
	batched *Turns  // of other Batched queries, so that other work waits behind few of them
	calls   *Turns  // of the calls of matches
	batches batcher // locks itself
	health          // likewise
}

// Open opens the store, and runs a first query. It fails if the database rejects the node, but not if it is merely
// unreachable, or has yet to be converted.
func Open(cfg Config, first func(context.Context, *store.Store) error) (*DB, error) {
	opened, err := store.Open(cfg.Address)
	if err != nil {
		return nil, err
	}
	opened.BeginWith(cfg.Format)
	begin := func() error {
		ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
		defer cancel()
		if err := opened.Ping(ctx); err != nil {
			return err
		}
		return first(ctx, opened)
	}
	if err = begin(); errors.Is(err, store.ErrOldSchema) && cfg.Alone {
		if err = migrate(context.Background(), opened, 0, cfg.Log); err == nil {
			err = begin()
		}
	}
	if err != nil && !store.IsPostgres(cfg.Address) && !errors.Is(err, store.ErrOldSchema) {
		return nil, errors.Join(fmt.Errorf("%s: %w", cfg.Address, err), opened.Close())
	}
	if err != nil && !store.Transient(err) {
		return nil, errors.Join(err, opened.Close())
	}
	db := &DB{Store: opened, cfg: cfg, health: health{log: cfg.Log}, calls: NewTurns(callWriters)}
	db.limitTo(opened.Connections())
	db.set(pinging, err)
	return db, nil
}

// Start starts the goroutines, which end with the node.
func (db *DB) Start() {
	db.Every(RetryEvery, db.watcher())
	db.Every(RetryEvery, func(ctx context.Context) {
		if !db.Down() {
			db.Store.Warm(ctx)
		}
	})
	var pruned time.Time
	db.Every(time.Minute, func(ctx context.Context) { // a node may never run for an hour
		if time.Since(pruned) >= time.Hour && !db.Down() {
			pruned = time.Now()
			_ = db.Attempt(ctx, MaxTimeout, db.Store.Prune) // it logs a failure
		}
	})
}

// Format returns the match format that came with the database's schema, or 0 if that is not known yet.
func (db *DB) Format() journal.Format { return store.MatchFormat(db.Store.Schema()) }

// Confirmed reports whether the database has its schema at an operator's request.
func (db *DB) Confirmed() bool { return db.Store.Confirmed() }

// Confirm gives the database the schema of a match format. It has no timeout, since its time grows with the data.
func (db *DB) Confirm(ctx context.Context, format journal.Format) error {
	old := errors.Is(db.cause(pinging), store.ErrOldSchema)
	if db.Down() && !old {
		return ErrDown
	}
	err := db.cfg.Route.run(ctx, func(ctx context.Context) error { return migrate(ctx, db.Store, format, db.cfg.Log) })
	if err == nil && old {
		db.set(pinging, nil)
	}
	return err
}

func migrate(ctx context.Context, s *store.Store, format journal.Format, log *slog.Logger) error {
	if from := s.Schema(); from < store.PreviousSchema {
		log.Info("converting the store of an older release", "schema", from)
	}
	_, _, err := s.Migrate(ctx, "", format)
	return err
}

// Every calls f with pauses on a new goroutine, until the node ends.
func (db *DB) Every(period time.Duration, f func(context.Context)) {
	ctx := db.cfg.Peers.Life()
	db.cfg.Peers.Go(func() {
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
