package progress

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

const (
	queryTimeout = 5 * time.Second // of a query for which somebody waits, and of the first attempt at any other
	turnTimeout  = 5 * time.Second // for a free connection
	maxTimeout   = 5 * time.Minute
	logEvery     = 10 * time.Second // at most, for queries that fail while the store is available
	incidentLife = time.Minute
)

// check is one of the ways in which the store can fail.
type check int

const (
	pinging  check = iota // the last ping; while it has failed, queries fail at once
	writing               // the last write
	draining              // a write in the current or last pass over the spool
	checks
)

// health is the state of the store. It logs the beginning and the end of an outage, and each cause that needs an
// operator.
type health struct {
	log      *slog.Logger
	failures atomic.Uint64 // queries
	refused  atomic.Uint64 // entries

	mu          sync.Mutex // guards the following
	causes      [checks]error
	logged      time.Time // a failed query
	busy, entry incident  // no free connection; a refused entry
	rewind      incident
	grant, hook incident // a refused or late grant; a failure of Config.Deleted
}

// incident is the latest failure of a kind that can occur while the store is available.
type incident struct {
	cause      error
	at, logged time.Time
}

// note logs a failure unless an outage explains it, and has Problems list it for a while.
func (h *health) note(x *incident, message string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if cmp.Or(h.causes[:]...) != nil {
		return
	}
	if x.cause, x.at = fmt.Errorf("%s: %w", message, err), time.Now(); time.Since(x.logged) >= logEvery {
		x.logged = x.at
		h.log.Warn(message, "err", err)
	}
}

func (h *health) incidents() (list []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, x := range []incident{h.busy, h.entry, h.rewind, h.grant, h.hook} {
		if x.cause != nil && time.Since(x.at) < incidentLife {
			list = append(list, x.cause.Error())
		}
	}
	return list
}

// refuse records why a player has to try again.
func (h *health) refuse(err error) {
	if failure, ok := errors.AsType[hidden](err); ok {
		err = failure.cause
	}
	h.refused.Add(1)
	h.note(&h.entry, "players wait to enter because their saves cannot be loaded in time", err)
}

func (h *health) set(c check, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	before := cmp.Or(h.causes[:]...)
	h.causes[c] = err
	switch now := cmp.Or(h.causes[:]...); {
	case now != nil && before == nil:
		h.log.Error("store unavailable: results and saves wait in the spool until it is back", "err", now)
	case c == pinging && err != nil && !store.Transient(err) && err.Error() != before.Error():
		h.log.Error("store still unavailable", "err", err)
	case now == nil && before != nil:
		h.log.Info("store available again")
	}
}

func (h *health) cause(c check) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.causes[c]
}

func (h *health) down() bool { return h.cause(pinging) != nil }

// problem returns why the store is not available, or nil.
func (h *health) problem() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return cmp.Or(h.causes[:]...)
}

// failed counts a failed query, and logs it unless an outage explains it.
func (h *health) failed(err error) {
	h.failures.Add(1)
	h.mu.Lock()
	defer h.mu.Unlock()
	if cmp.Or(h.causes[:]...) == nil && time.Since(h.logged) >= logEvery {
		h.logged = time.Now()
		h.log.Error("store query failed", "err", err)
	}
}

// patience is a timeout that doubles whenever it is exceeded, so that a slow database is written to in the end. The
// zero value is ready.
type patience struct{ extra atomic.Int64 }

func (p *patience) run(f func(timeout time.Duration) error) error {
	timeout, began := queryTimeout+time.Duration(p.extra.Load()), time.Now()
	err := f(timeout)
	if err != nil && time.Since(began) >= timeout {
		p.extra.Store(int64(min(2*timeout, maxTimeout) - queryTimeout))
	}
	return err
}

func (p *patience) reset() { p.extra.Store(0) }

// use runs a query that reads. Its errors wrap those of package admin. While the database is down it fails at once.
func (s *Service) use(ctx context.Context, query func(context.Context) error) error {
	return s.attempt(ctx, queryTimeout, query)
}

// change is use for a write, whose outcome decides whether the store counts as available.
func (s *Service) change(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	return s.attempt(ctx, timeout, func(limited context.Context) error {
		began := time.Now()
		err := explain(query(limited), "a write", began)
		// A caller who gives up early says nothing about the database.
		if err == nil || ctx.Err() == nil || time.Since(began) >= timeout/2 {
			s.health.set(writing, err)
		}
		return err
	})
}

// hidden is errDown with the database's own error, which players must not see.
type hidden struct{ cause error }

func (hidden) Error() string { return errDown.Error() }
func (hidden) Unwrap() error { return errDown }

// attempt runs a query, which has timeout once it has a connection.
func (s *Service) attempt(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	if err := s.awaitTurn(ctx); err != nil {
		return err
	}
	return s.runTurn(ctx, timeout, query)
}

// awaitTurn waits for a connection. After a success, call runTurn.
func (s *Service) awaitTurn(ctx context.Context) error {
	if s.health.down() {
		return errDown
	}
	switch err := s.queries.acquire(ctx, turnTimeout); {
	case errors.Is(err, errBusy):
		s.health.failures.Add(1)
		s.health.note(&s.health.busy, "the store is overloaded", err)
		return hidden{err}
	case err != nil:
		return errDown
	case s.health.down():
		s.queries.release()
		return errDown
	}
	return nil
}

func (s *Service) runTurn(ctx context.Context, timeout time.Duration, query func(context.Context) error) error {
	defer s.queries.release()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch err := s.cfg.Route.run(limited, query); {
	case err == nil:
		return nil
	case errors.Is(err, store.ErrCursor):
		return fmt.Errorf("%w: %w", admin.ErrInvalid, err)
	case ctx.Err() == nil:
		s.health.failed(err)
		return hidden{err}
	}
	return errDown
}

// watcher returns a function that pings the database. A ping may take long: it can include a migration, or an attempt
// at each of several hosts.
func (s *Service) watcher() func(context.Context) {
	var p patience
	return func(ctx context.Context) {
		if p.run(func(timeout time.Duration) error { return s.ping(ctx, timeout) }) == nil {
			p.reset()
		}
	}
}

func (s *Service) ping(ctx context.Context, timeout time.Duration) error {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	err := s.cfg.Route.run(limited, s.db.Ping)
	if ctx.Err() == nil {
		s.health.set(pinging, explain(err, "a ping", began))
	}
	return err
}

// explain adds to the error of a timeout what has taken how long.
func explain(err error, what string, began time.Time) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%s had no answer after %v: %w", what, time.Since(began).Round(time.Second), err)
	}
	return err
}

type storeStatus struct {
	Available      bool    `json:"available" doc:"the store answers and takes writes"`
	Problem        string  `json:"problem,omitempty" doc:"why it is not available"`
	Spooled        int     `json:"spooled" doc:"results and saves that wait for the store"`
	Oldest         float64 `json:"oldest_s" doc:"how long the oldest of them has waited"`
	RefusedSaves   uint64  `json:"refused_saves" doc:"saves that were deferred or rejected; the log says why"`
	RefusedEntries uint64  `json:"refused_entries" doc:"times that a player had to try again because no save was loaded"`
}

func (s *Service) getStatus(*admin.Call, struct{}) (storeStatus, error) {
	out := storeStatus{true, "", s.spool.len(), s.spool.age().Seconds(), s.refusedSaves(), s.health.refused.Load()}
	if err := s.health.problem(); err != nil {
		out.Available, out.Problem = false, err.Error()
	}
	return out, nil
}

// Problems says what an operator should know about the store.
func (s *Service) Problems() (list []string) {
	if s == nil {
		return nil
	}
	err := s.health.problem()
	if err != nil {
		list = append(list, "the store is unavailable: "+err.Error())
	}
	if count, age := s.spool.len(), s.spool.age(); count > 0 && (err != nil || age > time.Minute) {
		list = append(list, fmt.Sprintf("results and saves that wait for the store: %d, the oldest for %v",
			count, age.Round(time.Second)))
	}
	if s.eraseFailed.Load() {
		list = append(list, "the store's file may still have traces of deleted players; the log says why")
	}
	return append(list, s.health.incidents()...)
}

// Counters returns the store's metrics, or nil if there is no store.
func (s *Service) Counters() *admin.StoreCounters {
	if s == nil {
		return nil
	}
	return &admin.StoreCounters{
		Available: s.health.problem() == nil, Spooled: s.spool.len(), SpoolLimit: maxSpooled, Oldest: s.spool.age(),
		Written: s.outcomes[store.SaveWritten].Load(), Failed: s.health.failures.Load(), RefusedSaves: s.refusedSaves(),
		Lost: s.lost.Load(), RefusedEntries: s.health.refused.Load(), Retaken: s.retaken.Load(),
		Repeated: s.outcomes[store.SaveRepeated].Load(), Deferred: s.outcomes[store.SaveDeferred].Load(),
		Taken: s.outcomes[store.SaveTaken].Load(), Deleted: s.outcomes[store.SaveDeleted].Load(),
		Grants: admin.GrantCounters{Sent: s.grants.sent.Load(), Refused: s.grants.refused.Load(),
			Accepted: s.grants.accepted.Load(), Declined: s.grants.declined.Load()},
		OnDeleteFailed: s.hookFailures.Load(),
	}
}
