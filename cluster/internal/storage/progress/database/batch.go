package database

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// Queries that wait for a connection at the same time take one turn together; see store.Store.Batch. A nearby database
// answers before the next query comes, so on a busy node a batch also waits a little for more.

const (
	maxBatch  = 32 // queries; further ones begin the next batch
	goodBatch = 16 // does not wait for more
	linger    = 25 * time.Millisecond

	// A node is busy while its queries overlap more often than every overlapCost, apart from a burst of busyAfter.
	overlapCost = 50 * time.Millisecond
	busyAfter   = 20 * overlapCost

	openFor    = turnTimeout / 5  // after which a newcomer would have too little of a batch's wait left
	slowPause  = 10 * time.Second // without batches, after one has timed out
	batchWidth = 8                // see Width
)

type batchedKey struct{}

// Batched lets the queries of Read and Write run in batches. They must then be safe to repeat, pass the store's errors
// on, and wait for nothing else. On a busy node each can take 25 ms longer, which adds up in a loop. Once
// its batch has begun, a query ends early only if all others are canceled too.
func Batched(ctx context.Context) context.Context { return context.WithValue(ctx, batchedKey{}, true) }

// Width returns how many Batched queries a caller should run at once for each connection that it may take.
func (db *DB) Width() int {
	if db.Store != nil && db.Store.Batches() && !db.batches.paused() {
		return batchWidth
	}
	return 1
}

// lane says which queries may be in one batch. Reads must go on while writes fail, and entries keep their priority.
type lane struct{ write, entry bool }

// member is a query in a batch.
type member struct {
	caller  context.Context // whose end cancels the query
	query   func(context.Context) error
	claimed atomic.Bool // by the batch when it begins, or by a caller who gives up before
	done    chan error  // room for one
}

type batch struct {
	members []*member // guarded by batcher.mu while the batch is open
	opened  time.Time
	good    chan struct{} // closed at goodBatch members
}

// batcher has the batches that have not begun. Their number is bounded by turnTimeout. The zero value is ready.
type batcher struct {
	mu     sync.Mutex // guards the following
	open   map[lane]*batch
	active int       // batches, open or not
	calm   time.Time // when the overlaps so far are forgotten
	resume time.Time // the end of a slowPause
}

// add puts a member into a batch. If that is a new one, it returns it, and whether the node is busy.
func (q *batcher) add(l lane, m *member) (opened *batch, busy bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.active > 0 {
		q.calm = time.Now().Add(min(max(0, time.Until(q.calm))+overlapCost, 2*busyAfter))
	}
	if q.open == nil {
		q.open = map[lane]*batch{}
	}
	if q.open[l] == nil || len(q.open[l].members) == maxBatch || time.Since(q.open[l].opened) > openFor {
		opened = &batch{opened: time.Now(), good: make(chan struct{})}
		q.open[l] = opened
		q.active++
	}
	b := q.open[l]
	if b.members = append(b.members, m); len(b.members) == goodBatch {
		close(b.good)
	}
	return opened, time.Until(q.calm) > busyAfter
}

// begin closes a batch, and returns the members whose callers still wait.
func (q *batcher) begin(l lane, b *batch) []*member {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.open[l] == b {
		delete(q.open, l)
	}
	return slices.DeleteFunc(b.members, func(m *member) bool { return m.claimed.Swap(true) })
}

func (q *batcher) end(timedOut bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.active--
	if timedOut {
		q.resume = time.Now().Add(slowPause)
	}
}

func (q *batcher) paused() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return time.Now().Before(q.resume)
}

// join adds a query to a batch. Its result is store.ErrAlone if the caller has to run it.
func (db *DB) join(caller context.Context, l lane, query func(context.Context) error) *member {
	m := &member{caller: caller, query: query, done: make(chan error, 1)}
	if db.Width() == 1 || db.Down() {
		m.done <- store.ErrAlone
		return m
	}
	b, busy := db.batches.add(l, m)
	if b != nil && !db.cfg.Peers.Go(func() { db.runBatch(l, b, busy) }) { // the node is stopping
		db.runBatch(l, b, false)
	}
	return m
}

// attemptBatched is Attempt, in a batch if ctx allows that.
func (db *DB) attemptBatched(ctx context.Context, write bool, timeout time.Duration,
	query func(context.Context) error) (err error) {
	if ctx.Value(batchedKey{}) == nil || timeout != Timeout || ctx.Err() != nil {
		return db.Attempt(ctx, timeout, query)
	}
	m := db.join(ctx, lane{write, isEntry(ctx)}, query)
	select {
	case err = <-m.done:
	case <-ctx.Done():
		if !m.claimed.Swap(true) {
			return ErrDown
		}
		err = <-m.done // the query is using the caller's variables
	}
	if err == store.ErrAlone {
		return db.Attempt(ctx, timeout, query)
	}
	return err
}

// runBatch gives each member of a batch its result.
func (db *DB) runBatch(l lane, b *batch, busy bool) {
	if busy {
		select {
		case <-b.good:
		case <-time.After(linger):
		}
	}
	ctx := Batched(context.Background())
	if l.entry {
		ctx = asEntry(ctx)
	}
	release, err := db.awaitTurn(ctx)
	members := db.batches.begin(l, b)
	if err == nil {
		defer release()
		if len(members) != 1 {
			db.batches.end(db.runTogether(members))
			return
		}
		err = db.runAlone(members[0].caller, Timeout, members[0].query)
	}
	db.batches.end(false) // first, or the next query of the same caller would count as an overlap
	for _, m := range members {
		m.done <- err
	}
}

func (db *DB) runTogether(members []*member) (timedOut bool) {
	limited, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()
	queries := make([]func(context.Context), len(members))
	var waiting atomic.Int64
	waiting.Store(int64(len(members)))
	leave := func() {
		if waiting.Add(-1) == 0 {
			cancel()
		}
	}
	for i, m := range members {
		stop := context.AfterFunc(m.caller, leave)
		queries[i] = func(ctx context.Context) {
			err := db.cfg.Route.run(ctx, m.query)
			if stop() {
				leave()
			}
			if errors.Is(err, store.ErrAlone) {
				m.done <- store.ErrAlone
			} else {
				m.done <- db.outcome(m.caller, err)
			}
		}
	}
	err := db.Store.Batch(limited, queries)
	if err != nil && !errors.Is(err, context.Canceled) {
		db.batchFailed(err)
	}
	return store.TimedOut(err) || limited.Err() == context.DeadlineExceeded
}
