package database

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/store"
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
	return db.Attempt(ctx, Timeout, query)
}

// Write is Read for a write, whose outcome decides whether the store counts as available.
func (db *DB) Write(ctx context.Context, query func(context.Context) error) error {
	return db.WriteWithin(ctx, Timeout, query)
}

// WriteWithin is Write with another timeout.
func (db *DB) WriteWithin(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	return db.Attempt(ctx, timeout, func(limited context.Context) error {
		began := time.Now()
		err := Explain(query(limited), "a write", began)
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
	if err := db.awaitTurn(ctx); err != nil {
		return err
	}
	return db.runTurn(ctx, timeout, query)
}

// awaitTurn waits for a connection. After a success, call runTurn.
func (db *DB) awaitTurn(ctx context.Context) error {
	if db.Down() {
		return ErrDown
	}
	switch err := db.queries.Acquire(ctx, turnTimeout); {
	case errors.Is(err, ErrBusy):
		db.failures.Add(1)
		db.Note(overloaded, "the store is overloaded", err)
		return hidden{err}
	case err != nil:
		return ErrDown
	case db.Down():
		db.queries.Release()
		return ErrDown
	}
	return nil
}

func (db *DB) runTurn(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	defer db.queries.Release()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch err := db.cfg.Route.run(limited, query); {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrCursor):
		return fmt.Errorf("%w: %w", admin.ErrInvalid, err)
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
// without the caller, who may therefore read its results only after a success.
func (db *DB) Briefly(ctx context.Context, query func(context.Context) error) error {
	if db.queries == nil {
		return db.Read(ctx, query)
	}
	if err := db.awaitTurn(ctx); err != nil {
		return err
	}
	done := make(chan error, 1)
	if !db.cfg.Peers.Go(func() { done <- db.runTurn(db.cfg.Peers.Life(), Timeout, query) }) {
		db.queries.Release()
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
// behind others. Errors are admin.ErrUnreachable; while the database is down it fails at once.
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
