package database

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

const (
	logEvery     = 10 * time.Second // at most, for queries that fail while the store is available
	incidentLife = time.Minute
)

// Incident is a kind of failure that can occur while the store is available.
type Incident int

// The kinds of incidents.
const (
	overloaded   Incident = iota // no free connection
	EntryRefused                 // a player has to try again
	SaveRejected                 // a seat has lost its save for good
	rewound                      // the database has lost commits
	GrantFailed                  // a grant is refused or late
	NoSender                     // a refused grant has no sender, and so no refund
	HookFailed                   // the game's OnDelete
	RoundFailed                  // the game's OnResult
	incidentKinds
)

var errRewound = errors.New("the database has lost commits, as after a failover to a lagging replica or a restore")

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
	log           *slog.Logger
	failures      atomic.Uint64 // queries
	failedBatches atomic.Uint64

	mu     sync.Mutex // guards the following
	causes [checks]error
	logged time.Time // a failed query
	latest [incidentKinds]incident

	loggedBatch time.Time
}

// incident is the latest failure of a kind.
type incident struct {
	cause      error
	at, logged time.Time
}

// Note logs a failure unless an outage explains it, and has Incidents list it for a while.
func (h *health) Note(kind Incident, message string, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if cmp.Or(h.causes[:]...) != nil {
		return
	}
	x := &h.latest[kind]
	if x.cause, x.at = fmt.Errorf("%s: %w", message, err), time.Now(); time.Since(x.logged) >= logEvery {
		x.logged = x.at
		h.log.Warn(message, "err", err)
	}
}

// NoteRewind has Incidents say for a while that the database has gone back.
func (h *health) NoteRewind() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.latest[rewound] = incident{cause: errRewound, at: time.Now()}
}

// Incidents describes the latest failure of each kind within the last minute.
func (h *health) Incidents() (list []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, x := range h.latest {
		if x.cause != nil && time.Since(x.at) < incidentLife {
			list = append(list, x.cause.Error())
		}
	}
	return list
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

// SetStuck records why a spooled write fails, or with nil that none does.
func (h *health) SetStuck(err error) { h.set(draining, err) }

// WriteFailed reports whether the last write has failed.
func (h *health) WriteFailed() bool { return h.cause(writing) != nil }

// Failures returns the number of queries that have failed.
func (h *health) Failures() uint64 { return h.failures.Load() }

// FailedBatches returns the number of batches that have failed, although their queries may have succeeded alone.
func (h *health) FailedBatches() uint64 { return h.failedBatches.Load() }

// Down reports whether the database is known to be unreachable.
func (h *health) Down() bool { return h.cause(pinging) != nil }

// Problem returns why the store is not available, or nil.
func (h *health) Problem() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return cmp.Or(h.causes[:]...)
}

// batchFailed is failed for a batch, whose queries may yet succeed alone.
func (h *health) batchFailed(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	total := h.failedBatches.Add(1)
	if cmp.Or(h.causes[:]...) == nil && time.Since(h.loggedBatch) >= logEvery {
		h.loggedBatch = time.Now()
		h.log.Warn("batch of store queries failed: they are repeated alone", "total", total, "err", err)
	}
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
