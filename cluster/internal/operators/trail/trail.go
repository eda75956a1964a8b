// Package trail keeps operators' changes in the store, and serves them to the admin API. The log has them too, which
// is the work of package admin.
package trail

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/nodes/identity"
	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

const (
	patience    = 500 * time.Millisecond // of an operation, a list or a stop that waits for the queue
	maxQueued   = 4096                   // writes of people, and as many of backends; later ones are dropped
	maxAttempts = 5                      // at a write while the store is available
)

var (
	// sanctions are stored even if a backend has made them without a reason.
	sanctions = strings.Fields(`kickPlayer liftKick banPlayer unbanPlayer annulPlayer annulMatch correctSave
		deletePlayer`)

	// plainBodies are the operations of admins whose bodies are stored. Those of the others can have what support, who
	// reads the trail, must not see, or players whose deletion would miss them.
	plainBodies = strings.Fields("pauseMatch moveWorld restoreWorld removeDeadNodes")
)

// Trail is a node's access to the stored changes. Its methods may be called from any goroutine.
type Trail struct {
	db      *database.DB
	players *identity.Registry
	log     *slog.Logger
	queue   chan write

	ofPeople, ofOthers atomic.Int32 // writes in the queue

	stored, failed, dropped atomic.Uint64
	lastDrop                atomic.Int64 // Unix time
}

// write is a change that waits for the store, or without one a mark in the queue.
type write struct {
	change *admin.Change
	done   chan struct{}
}

// New returns a Trail, which writes once Run is called.
func New(db *database.DB, players *identity.Registry, log *slog.Logger) *Trail {
	return &Trail{db: db, players: players, log: log, queue: make(chan write, 2*maxQueued)}
}

// Record is admin.Config.Record. Before an operation it waits briefly for the store, so that a crash leaves no change
// without an entry.
func (t *Trail) Record(c admin.Change) {
	if isRoutine(&c) {
		return
	}
	w := write{&c, make(chan struct{})}
	if !t.enqueue(w) {
		t.drop(&c, "too many wait for the store")
	} else if c.Status == 0 {
		t.await(context.Background(), w)
	}
}

// enqueue reports whether there was room for a write.
func (t *Trail) enqueue(w write) bool {
	count := t.countOf(w)
	if count.Add(1) > maxQueued {
		count.Add(-1)
		return false
	}
	t.queue <- w
	return true
}

// countOf returns the count that bounds a write. People have their own, since a backend can fill one in seconds.
func (t *Trail) countOf(w write) *atomic.Int32 {
	if w.change != nil && isPersonal(w.change) {
		return &t.ofPeople
	}
	return &t.ofOthers
}

func isPersonal(c *admin.Change) bool { return c.Who != "" || c.Console }

// isRoutine reports whether a change is a backend's daily work, which is only logged.
func isRoutine(c *admin.Change) bool {
	return !isPersonal(c) && c.Reason == "" && !slices.Contains(sanctions, c.Operation)
}

// Flush waits briefly for the changes that have been recorded. t may be nil.
func (t *Trail) Flush(ctx context.Context) {
	if t == nil || t.db.Down() { // marks would fill the queue
		return
	}
	if mark := (write{done: make(chan struct{})}); t.enqueue(mark) {
		t.await(ctx, mark)
	}
}

func (t *Trail) await(ctx context.Context, w write) {
	if t.db.Down() {
		return
	}
	select {
	case <-w.done:
	case <-ctx.Done():
	case <-time.After(patience):
	}
}

// Run writes the changes in their order, until ctx is done. During an outage they wait.
func (t *Trail) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			if len(t.queue) == 0 {
				return
			}
		case w := <-t.queue:
			t.countOf(w).Add(-1)
			if w.change != nil {
				t.write(ctx, w.change)
			}
			close(w.done)
		}
	}
}

// write uses DB.Attempt, whose failure does not mark the store as unavailable for other work.
func (t *Trail) write(ctx context.Context, c *admin.Change) {
	query := func(ctx context.Context) error { return t.db.Store.WriteAudit(ctx, entriesOf(c)) }
	for attempts := 0; attempts < maxAttempts; {
		if !t.db.Down() {
			if t.db.Attempt(ctx, database.Timeout, query) == nil {
				t.stored.Add(1)
				return
			}
			t.failed.Add(1)
			attempts++
		}
		select {
		case <-ctx.Done():
			t.drop(c, "the node has stopped")
			return
		case <-time.After(database.RetryEvery << attempts):
		}
	}
	t.drop(c, "the store refuses it")
}

// entriesOf returns one entry for each player of a change.
func entriesOf(c *admin.Change) (list []store.AuditEntry) {
	e := store.AuditEntry{
		Created: c.Time.UnixMilli(), Who: c.Who, Role: c.Role, From: c.From, Operation: c.Operation, Path: c.Path,
		Match: c.Match, Reason: c.Reason, Status: c.Status,
	}
	if least, _ := admin.LeastRole(c.Operation); least <= admin.RoleSupport || slices.Contains(plainBodies, c.Operation) {
		e.Body = c.Body
	}
	for i := range max(1, len(c.Players)) {
		e.ID = fmt.Sprintf("%06d%s%d", c.Time.Nanosecond()%1e6, c.ID, i) // sorts the changes of one millisecond
		if i < len(c.Players) {
			e.Player = c.Players[i]
		}
		list = append(list, e)
	}
	return list
}

// drop gives up a write, and logs the first of each minute.
func (t *Trail) drop(c *admin.Change, why string) {
	t.dropped.Add(1)
	if now := time.Now().Unix(); t.lastDrop.Swap(now)/60 != now/60 {
		t.log.Warn("a change is missing from the stored audit trail, and only in this log", "why", why,
			"do", c.Operation, "who", c.Who)
	}
}

// Problem says that changes have been dropped in the last hour, or is "". t may be nil.
func (t *Trail) Problem() string {
	if t == nil || time.Since(time.Unix(t.lastDrop.Load(), 0)) > time.Hour {
		return ""
	}
	return "changes of the last hour are missing from the stored audit trail: this node's log has them"
}

// Counters returns how many writes there have been, by outcome. t may be nil.
func (t *Trail) Counters() map[string]uint64 {
	if t == nil {
		return nil
	}
	return map[string]uint64{"stored": t.stored.Load(), "failed": t.failed.Load(), "dropped": t.dropped.Load()}
}
