package database

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// Queries wait for a connection here and not in package sql, which serves its waiters in random order. Their timeouts
// begin when they have one, because canceling a query also costs its connection.

// entryWait is how long an entry waits for its turn. That leaves it 4 s of the time that netcode allows.
const entryWait = 3 * time.Second

// callWriters is how many calls of matches use the database at once. A match can have thousands pending.
const callWriters = 3

// ErrBusy is not an outage.
var ErrBusy = errors.New("all connections to the database are in use")

// Turns is a semaphore that serves urgent waiters first, and otherwise the earliest. The queue is bounded by the time
// that each may wait. A nil *Turns has no limit.
type Turns struct {
	free   chan struct{}
	urgent chan struct{} // unbuffered
}

// NewTurns returns a semaphore with count free turns.
func NewTurns(count int) *Turns {
	t := &Turns{make(chan struct{}, count), make(chan struct{})}
	for range count {
		t.Release()
	}
	return t
}

type urgentKey struct{}

// Urgently marks queries that go ahead of others. There must be too few of them to take all connections.
func Urgently(ctx context.Context) context.Context { return context.WithValue(ctx, urgentKey{}, true) }

type entryKey struct{}

// asEntry marks the queries of an entry that has begun.
func asEntry(ctx context.Context) context.Context {
	return context.WithValue(Batched(Urgently(ctx)), entryKey{}, true)
}

func isEntry(ctx context.Context) bool { return ctx.Value(entryKey{}) != nil }

// Acquire fails with ErrBusy after the given time, or with the error of ctx.
func (t *Turns) Acquire(ctx context.Context, wait time.Duration) error {
	if t == nil {
		return nil
	}
	var urgent chan struct{}
	if ctx.Value(urgentKey{}) != nil {
		urgent = t.urgent
	}
	select {
	case <-t.free:
	case <-urgent:
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(wait):
		return fmt.Errorf("%w, and none was free within %v: raise connection_limit in the store's URL", ErrBusy, wait)
	}
	return nil
}

// Release ends a turn.
func (t *Turns) Release() {
	if t == nil {
		return
	}
	select {
	case t.urgent <- struct{}{}:
	default:
		t.free <- struct{}{}
	}
}

// limitTo shares a pool of connections, of which entries get about half. 0 is no limit.
func (db *DB) limitTo(connections int) {
	if connections > 0 {
		half := (connections + 1) / 2
		db.queries, db.loads, db.entries = NewTurns(connections), NewTurns(half), NewTurns(half*batchWidth)
		db.few, db.batched = NewTurns(half), NewTurns(connections)
	}
}

// acquire waits for a connection, and returns the function that frees it.
func (db *DB) acquire(ctx context.Context) (release func(), err error) {
	var share *Turns
	if isEntry(ctx) {
		share = db.loads
	} else if ctx.Value(batchedKey{}) != nil {
		share = db.batched
	}
	if err := share.Acquire(ctx, turnTimeout); err != nil {
		return nil, err
	}
	if err := db.queries.Acquire(ctx, turnTimeout); err != nil {
		share.Release()
		return nil, err
	}
	return func() { db.queries.Release(); share.Release() }, nil
}

// AsEntry runs the queries of a player's entry when it is its turn. Entries that all began at once would all time out.
func (db *DB) AsEntry(ctx context.Context, load func(context.Context) error) error {
	if db.Down() {
		return ErrDown
	}
	turns := db.entries
	if db.Width() == 1 {
		turns = db.few
	}
	if err := turns.Acquire(ctx, entryWait); err != nil {
		return err
	}
	defer turns.Release()
	return load(asEntry(ctx))
}

// AsCall runs the queries of a match's call when it is its turn.
func (db *DB) AsCall(ctx context.Context, write func() error) error {
	if db.Down() || db.calls.Acquire(ctx, MaxTimeout) != nil {
		return ErrDown
	}
	defer db.calls.Release()
	return write()
}
