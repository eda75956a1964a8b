package store

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
)

// A batch runs the queries of several callers on one connection to PostgreSQL. Each is a coroutine that stops wherever
// it would wait for the database. When all have stopped, their statements are sent together. So an operation is written
// once, and a batch takes about the round trips of its longest one.
//
// A batch handles only the usual case. Whatever would wait or fail leaves it with ErrAlone.

// ErrAlone means that a query of a batch has to be run again by itself. As after a lost connection, its writes may have
// been committed.
var ErrAlone = errors.New("the query cannot be part of a batch")

// maxSharedPlayers bounds the players of a transaction that shares its commit.
const maxSharedPlayers = 32

// sharing is how operations are combined. A batch runs the kinds in this order.
type sharing int

const (
	reads        sharing = iota // share round trips
	statements                  // each is atomic by itself, and those of a round trip share a commit
	transactions                // become one, if they have no player in common
	sharings
)

// operation is one use of a connection by a query of a batch.
type operation struct {
	sharing sharing
	players []string // whom a transaction locks
	f       func(*conn)

	moved bool // one of the players is a guest who has moved
	err   error
}

// batchKey is that of a func(*operation) bool in a context, which returns when the operation has run.
type batchKey struct{}

// share runs an operation in the batch of ctx or, if there is none, with alone.
func share(ctx context.Context, op operation, alone func(context.Context, func(*conn)) error) error {
	run, batched := ctx.Value(batchKey{}).(func(*operation) bool)
	if !batched {
		return alone(ctx, op.f)
	}
	if len(op.players) > maxSharedPlayers || !run(&op) {
		return ErrAlone
	}
	return op.err
}

// Batches reports whether Batch can be of use. That needs PostgreSQL, and no wrapper around its driver.
func (s *Store) Batches() bool { return s.driver == postgres && !s.wrapped.Load() }

// Batch runs queries so that they share round trips and commits. They take turns, so each must wait for nothing but the
// methods of s, which it calls one at a time with the context that it is given. Those return the errors ErrAlone and
// context.DeadlineExceeded. Batch returns the first error of the database.
func (s *Store) Batch(ctx context.Context, queries []func(context.Context)) (err error) {
	var waiting [sharings][]*operation
	resume := map[*operation]func() (*operation, bool){}
	advance := func(next func() (*operation, bool)) {
		if op, more := next(); more {
			waiting[op.sharing], resume[op] = append(waiting[op.sharing], op), next
		}
	}
	for _, query := range queries {
		next, stop := iter.Pull(func(yield func(*operation) bool) { query(context.WithValue(ctx, batchKey{}, yield)) })
		defer stop()
		advance(next)
	}
	for kind := reads; len(resume) > 0; kind = (kind + 1) % sharings {
		ops := waiting[kind]
		if len(ops) == 0 {
			continue
		}
		waiting[kind] = nil
		err = cmp.Or(err, s.runOperations(ctx, ops))
		for _, op := range ops {
			advance(resume[op])
			delete(resume, op)
		}
	}
	return err
}

// runOperations runs operations of one kind, and sets their errors.
func (s *Store) runOperations(ctx context.Context, ops []*operation) error {
	cause := s.run(ctx, s.write, func(c *conn) {
		c.schema = s.Schema()
		switch {
		case !c.pipes || c.schema < PreviousSchema:
			c.fail(ErrAlone)
		case ops[0].sharing == transactions:
			c.shareTransaction(slices.Clone(ops))
		default:
			c.interleave(ops)
		}
	})
	if cause == nil {
		return nil
	}
	err := ctx.Err()
	if err != context.DeadlineExceeded {
		err = ErrAlone
	}
	for _, op := range ops {
		op.err = err
	}
	return cause
}

// shareTransaction runs transactions as one. If some of them ask for a rollback, it starts over without those.
func (c *conn) shareTransaction(ops []*operation) {
	failed := func(op *operation) bool { return op.err != nil }
	for len(ops) > 0 {
		c.transact(beginWrite[postgres], func(c *conn) {
			c.queue(limitBatch(transactions))
			c.lockFree(ops)
			ops = slices.DeleteFunc(ops, failed)
			c.interleave(ops)
		})
		if c.err != ErrAlone {
			return
		}
		c.err, ops = nil, slices.DeleteFunc(ops, failed)
	}
}

// lockFree locks the players of some transactions and their owners, without waiting and so in any order. It fails those
// that need a row which is locked already. That includes the rows of an earlier one in the list, since a lock does not
// keep the parts of one transaction apart.
func (c *conn) lockFree(ops []*operation) {
	var ids []string
	for _, op := range ops {
		ids = append(ids, op.players...)
	}
	if len(ids) == 0 {
		return
	}
	var id, to string
	args, busy, owners := padded(ids), map[string]bool{}, map[string]string{}
	rows := `SELECT id, moved_to FROM overtime_players WHERE id = ANY(ARRAY(
		SELECT unnest(ARRAY[id, moved_to]) FROM overtime_players WHERE id IN (` + parameters(1, len(args)) + `)))`
	c.queueEach(rows+` FOR UPDATE SKIP LOCKED`, args, []any{&id, &to}, func() { owners[id] = to })
	c.each(rows, args, []any{&id, &to}, func() {
		_, locked := owners[id]
		busy[id] = !locked
	})
	for _, op := range ops {
		needed := slices.Clone(op.players)
		for _, player := range op.players {
			if owner := owners[player]; owner != "" {
				needed, op.moved = append(needed, owner), true
			}
		}
		if slices.ContainsFunc(needed, func(id string) bool { return busy[id] }) {
			op.err = ErrAlone
			continue
		}
		for _, id := range needed {
			busy[id] = true
		}
	}
}

// interleave runs operations of one kind side by side. It leaves the last writes of transactions queued for the commit,
// and fails with ErrAlone if one of them has failed.
func (c *conn) interleave(ops []*operation) {
	var running []func() (struct{}, bool)
	for _, op := range ops {
		next, stop := iter.Pull(func(yield func(struct{}) bool) {
			c.runPart(op, func() bool { return yield(struct{}{}) })
		})
		defer stop()
		running = append(running, next)
	}
	for c.err == nil {
		running = slices.DeleteFunc(running, func(next func() (struct{}, bool)) bool {
			_, more := next()
			return !more
		})
		if len(running) == 0 {
			return
		}
		if kind := ops[0].sharing; kind != transactions { // each round trip is a transaction
			c.queued = slices.Insert(c.queued, 0, request{query: limitBatch(kind)})
		}
		c.flush()
	}
}

// runPart runs an operation whose statements go to the queue of c. sent returns when they have run, or false if the
// attempt is given up.
func (c *conn) runPart(op *operation, sent func() bool) {
	abandoned := false
	part := &conn{ctx: c.ctx, postgres: true, pipes: true, logged: c.logged, schema: c.schema, optimistic: !op.moved}
	part.shared = func(list []request) error {
		c.queued = append(c.queued, list...)
		if abandoned = !sent(); abandoned {
			return ErrAlone
		}
		return nil
	}
	op.f(part)
	if op.sharing != transactions || part.awaitsRows() {
		part.flush()
	}
	switch {
	case abandoned:
	case part.err == nil:
		c.queued = append(c.queued, part.queued...)
	case op.sharing == transactions:
		op.err = ErrAlone
		c.fail(ErrAlone)
	default:
		op.err = ErrAlone
	}
}
