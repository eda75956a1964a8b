package database

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// Patience is a timeout that doubles whenever it is exceeded, so that a slow database is written to in the end. The
// zero value is ready.
type Patience struct{ extra atomic.Int64 }

// Run calls f with the current timeout.
func (p *Patience) Run(f func(timeout time.Duration) error) error {
	timeout, began := Timeout+time.Duration(p.extra.Load()), time.Now()
	err := f(timeout)
	if err != nil && time.Since(began) >= timeout {
		p.extra.Store(int64(min(2*timeout, MaxTimeout) - Timeout))
	}
	return err
}

// Reset returns to the first timeout.
func (p *Patience) Reset() { p.extra.Store(0) }

// Read runs a query that reads. Its errors wrap those of package admin. While the database is down it fails at once.
func (db *DB) Read(ctx context.Context, query func(context.Context) error) error {
	return db.attemptBatched(ctx, false, Timeout, query)
}

// Write is Read for a write, whose outcome decides whether the store counts as available.
func (db *DB) Write(ctx context.Context, query func(context.Context) error) error {
	return db.WriteWithin(ctx, Timeout, query)
}

// WriteWithin is Write with another timeout.
func (db *DB) WriteWithin(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	return db.attemptBatched(ctx, true, timeout, func(limited context.Context) error {
		began := time.Now()
		err := Explain(query(limited), "a write", began)
		if errors.Is(err, store.ErrAlone) {
			return err
		}
		// A caller who gives up early says nothing about the database.
		if err == nil || ctx.Err() == nil || time.Since(began) >= timeout/2 {
			db.set(writing, err)
		}
		return err
	})
}

// hidden is ErrDown with the database's own error, which players must not see.
type hidden struct{ cause error }

func (hidden) Error() string { return ErrDown.Error() }
func (hidden) Unwrap() error { return ErrDown }

// Cause returns the database's own error behind that of a query, or nil.
func Cause(err error) error {
	failure, _ := errors.AsType[hidden](err)
	return failure.cause
}

// Attempt runs a query, which has timeout once it has a connection.
func (db *DB) Attempt(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	release, err := db.awaitTurn(ctx)
	if err != nil {
		return err
	}
	defer release()
	return db.runAlone(ctx, timeout, query)
}

// awaitTurn is acquire with the errors of a query.
func (db *DB) awaitTurn(ctx context.Context) (release func(), err error) {
	if db.Down() {
		return nil, ErrDown
	}
	switch release, err = db.acquire(ctx); {
	case errors.Is(err, ErrBusy):
		db.failures.Add(1)
		db.Note(overloaded, "the store is overloaded", err)
		return nil, hidden{err}
	case err != nil:
		return nil, ErrDown
	case db.Down():
		release()
		return nil, ErrDown
	}
	return release, nil
}

func (db *DB) runAlone(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return db.outcome(ctx, db.cfg.Route.run(limited, query))
}

// outcome turns the error of a query into that for its caller.
func (db *DB) outcome(ctx context.Context, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrCursor):
		return fmt.Errorf("%w: %w", vocab.ErrInvalid, err)
	case ctx.Err() == nil:
		db.failed(err)
		return hidden{err}
	}
	return ErrDown
}

// watcher returns a function that pings the database. A ping may take long: it can include a migration, or an attempt
// at each of several hosts.
func (db *DB) watcher() func(context.Context) {
	var p Patience
	return func(ctx context.Context) {
		if p.Run(func(timeout time.Duration) error { return db.Ping(ctx, timeout) }) == nil {
			p.Reset()
		}
	}
}

// Ping finds out whether the database is reachable.
func (db *DB) Ping(ctx context.Context, timeout time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	err := db.cfg.Route.run(limited, db.Store.Ping)
	if ctx.Err() == nil {
		db.set(pinging, Explain(err, "a ping", began))
	}
	return err
}

// Explain adds to the error of a timeout what has taken how long.
func Explain(err error, what string, began time.Time) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s had no answer after %v: %w", what, time.Since(began).Round(time.Second), err)
	}
	return err
}

// Allowance returns what a short timeout must add for the distance to the database: the round trips of a query that has
// to open its connection. The limit keeps players from waiting for a database that is merely overloaded.
func (db *DB) Allowance() time.Duration { return min(10*db.Store.RoundTrip(), 3*time.Second) }

// BriefTimeout is how long a request waits for a query that it can do without.
func (db *DB) BriefTimeout() time.Duration { return time.Second + db.Allowance() }

// Briefly is Read for a caller whose deadline may be too short for a distant database. A query that has begun goes on
// without the caller, who may therefore read its results only after a success. It is always Batched.
func (db *DB) Briefly(ctx context.Context, query func(context.Context) error) error {
	if db.queries == nil {
		return db.Read(ctx, query)
	}
	m := db.join(db.cfg.Peers.Life(), lane{entry: isEntry(ctx)}, query)
	select {
	case err := <-m.done:
		if err != store.ErrAlone {
			return err
		}
	case <-ctx.Done():
		m.claimed.Store(true)
		return ErrDown
	}
	release, err := db.awaitTurn(ctx)
	if err != nil {
		return err
	}
	done := make(chan error, 1)
	started := db.cfg.Peers.Go(func() {
		defer release()
		done <- db.runAlone(db.cfg.Peers.Life(), Timeout, query)
	})
	if !started {
		release()
		return ErrDown
	}
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ErrDown
	}
}

// Query runs f when a connection is free, and gives it the usual timeout plus extra. An urgent query does not wait
// behind others. Errors are vocab.ErrUnreachable; while the database is down it fails at once.
func (db *DB) Query(ctx context.Context, urgent bool, extra time.Duration,
	f func(context.Context, *store.Store) error) error {
	if urgent {
		ctx = Urgently(ctx)
	}
	return db.Attempt(ctx, Timeout+extra, func(ctx context.Context) error { return f(ctx, db.Store) })
}

// QueryBriefly is Briefly with the arguments of Query.
func (db *DB) QueryBriefly(ctx context.Context, f func(context.Context, *store.Store) error) error {
	return db.Briefly(ctx, func(ctx context.Context) error { return f(ctx, db.Store) })
}
