package store

import (
	"context"
	"math/bits"
	"math/rand/v2"
	"slices"
	"time"
)

// The table overtime_matches has the checkpoints of a cluster's worlds and turn-based matches; see package durable.
//
// Only the copy of a match that knows the row's fencing token (the column generation) may write it. Every claim, and
// falling asleep, changes the token. It is random, so that a restored database does not issue one twice. Writes with
// one token are ordered by the term of their owner and by their tick.
//
// The column due is a time of the database's clock, or 0. A running match counts as lost then, a sleeping one has a
// deadline, and the row of an ended one is deleted, once it has no history.

const (
	// RenewalLife is how long a write or a renewal protects a running match from being revived.
	RenewalLife = 30 * time.Second
	// postponeFor is how long a due match is left to the node that has taken it.
	postponeFor = 10 * time.Second
	// TombstoneLife is how long the row of an ended match keeps forgotten copies from writing it again.
	TombstoneLife = 7 * 24 * time.Hour
)

// Match is a row of overtime_matches, unless the match has ended.
type Match struct {
	ID, Game, Region string
	Prefix           string // of a room or a named match
	World            string // name
	Version          uint32 // of the game
	FencingToken     int64
	Term             uint32 // epoch in which the writer became the owner
	Tick             uint32 // the last one that may have had effects outside the match
	Asleep           bool
	Summary          string // JSON
	State            []byte // a match file; nil where it was not asked for

	Due int64 // only for comparisons
}

// Checkpoint is a write of a match.
type Checkpoint struct {
	Match // without State, only the status is written

	First uint32 // tick with which the term began
	Part  Part
	After uint32 // with Change: the Tick of the previous write, which was lower and a Base or a Change

	// With Asleep:
	Wake  time.Time // zero if the match has no deadline
	Seats []string  // ids of the players
}

// newToken returns a fencing token, which is never 0.
func newToken() int64 { return 1<<62 | rand.Int64() }

// clock returns an expression for a time after now by the database's clock, and the argument $1 that it needs.
func (c *conn) clock(after time.Duration) (expression string, argument int64) {
	if c.postgres {
		return `(CAST(EXTRACT(EPOCH FROM statement_timestamp()) * 1000 AS BIGINT) + $1)`, after.Milliseconds()
	}
	return `$1`, now() + after.Milliseconds()
}

// status returns the columns status, generation and due as a write leaves them. due refers to $1, which is offset.
func (x *Checkpoint) status(c *conn) (status string, token int64, due string, offset int64) {
	switch {
	case !x.Asleep:
		due, offset = c.clock(RenewalLife)
		return "running", x.FencingToken, due, offset
	case x.Wake.IsZero():
		return "sleeping", newToken(), `$1`, 0
	}
	due, offset = c.clock(time.Until(x.Wake))
	return "sleeping", newToken(), due, offset
}

// updateMatch writes an existing row under a condition, whose parameters are numbered from $10. A row keeps the first
// region that it gets.
func (c *conn) updateMatch(x *Checkpoint, condition string, args ...any) bool {
	status, token, due, offset := x.status(c)
	version, summary := any(x.Version), any(x.Summary)
	if x.State == nil {
		version, summary = nil, nil
	}
	args = append([]any{offset, x.ID, status, token, x.Term, x.Tick, version, summary, x.Region}, args...)
	state := `state = state`
	if x.State != nil {
		state, args = bind(args, `state = %s, is_base = %s`, x.State, isBase(x.Part))
	}
	return c.exec(`UPDATE overtime_matches SET due = `+due+`, status = $3, generation = $4, term = $5, tick = $6,
		version = COALESCE($7, version), summary = COALESCE($8, summary), `+state+`,
		region = COALESCE(NULLIF(region, ''), $9) WHERE id = $2 AND `+condition, args...) == 1
}

func (c *conn) insertMatch(x *Checkpoint) bool {
	status, token, due, offset := x.status(c)
	args := []any{offset, x.ID, x.Game, x.Region, x.Prefix, x.World, x.Version, token, x.Term, x.Tick, status,
		x.Summary, x.State, isBase(x.Part)}
	return c.exec(`INSERT INTO overtime_matches (due, `+matchColumns+`, state, is_base)
		VALUES (`+due+`, `+parameters(2, len(args)-1)+`) ON CONFLICT DO NOTHING`, args...) == 1
}

func (c *conn) writeSeats(x *Checkpoint) {
	c.exec(`DELETE FROM overtime_seats WHERE match_id = $1`, x.ID)
	var rows [][]any
	for _, player := range x.Seats {
		rows = append(rows, []any{player, x.ID})
	}
	c.insert(`INSERT INTO overtime_seats (player, match_id)`, rows, `ON CONFLICT DO NOTHING`)
}

// WriteMatch stores a checkpoint, and creates the row if there is none. It reports false if the writer has been fenced
// off: the row has another token, or a state that the writer's does not follow from. For a Change it also reports false
// if the row does not have the previous write, and then a Base may still succeed.
func (s *Store) WriteMatch(ctx context.Context, x *Checkpoint) (written bool, err error) {
	if x.Part == Change {
		return s.appendChange(ctx, x)
	}
	restarts := x.Asleep || x.Part == Base // a Whole of a running match leaves the changes, which no longer count
	write := func(c *conn) {
		update := func() bool {
			return c.updateMatch(x, `generation = $10 AND (term = $5 AND tick <= $6 OR term < $5 AND tick <= $11)`,
				x.FencingToken, x.First)
		}
		switch {
		case update():
			written = true
		case x.State == nil:
			written = !c.row(`SELECT 1 FROM overtime_matches WHERE id = $1`, []any{x.ID}, new(int))
		default:
			written = c.insertMatch(x) || update() // the previous owner may just have created the row
		}
		if !written || !restarts {
			return
		}
		if x.State == nil {
			c.foldChanges(x.ID)
		} else if x.Asleep {
			c.writeSeats(x)
		}
		c.deleteChanges(x.ID)
	}
	if restarts {
		err = s.update(ctx, write)
	} else {
		err = s.autocommit(ctx, write)
	}
	return written && err == nil, err
}

// AddMatch stores a sleeping match that is new, or comes from a data folder. It replaces only an earlier state of the
// same match that sleeps. It reports whether the match has a row afterwards, which fails if another world has its name.
func (s *Store) AddMatch(ctx context.Context, x *Checkpoint) (exists bool, err error) {
	err = s.update(ctx, func(c *conn) {
		if c.insertMatch(x) || c.updateMatch(x, `status = 'sleeping' AND (term < $5 OR term = $5 AND tick < $6)`) {
			c.writeSeats(x)
		}
		exists = c.row(`SELECT 1 FROM overtime_matches WHERE id = $1`, []any{x.ID}, new(int))
	})
	return exists, err
}

// RewriteMatch replaces the state of a sleeping match by one of another version, unless it has been woken since it was
// read. It keeps its deadline if wake is zero: a parked or failed match has one that its state does not show.
func (s *Store) RewriteMatch(ctx context.Context, x *Match, wake time.Time) error {
	return s.autocommit(ctx, func(c *conn) {
		_, _, due, offset := (&Checkpoint{Match: Match{Asleep: true}, Wake: wake}).status(c)
		if wake.IsZero() {
			due += ` + due`
		}
		c.exec(`UPDATE overtime_matches SET due = `+due+`, version = $4, summary = $5, state = $6
			WHERE id = $2 AND generation = $3 AND status = 'sleeping'`,
			offset, x.ID, x.FencingToken, x.Version, x.Summary, x.State)
	})
}

// SetMatchRegion replaces the region of a match, and reports whether there is such a match.
func (s *Store) SetMatchRegion(ctx context.Context, id, region string) (found bool, err error) {
	err = s.autocommit(ctx, func(c *conn) {
		found = c.exec(`UPDATE overtime_matches SET region = $2 WHERE id = $1 AND status <> 'ended'`, id, region) == 1
	})
	return found, err
}

// AssignRegion gives a region to all matches that have none.
func (s *Store) AssignRegion(ctx context.Context, region string) error {
	return s.autocommit(ctx, func(c *conn) {
		c.exec(`UPDATE overtime_matches SET region = $1 WHERE region = '' AND status <> 'ended'`, region)
	})
}

// ClaimMatch gives a match a new fencing token and term. It returns 0 if the row has been claimed, written or renewed
// since it was read.
func (s *Store) ClaimMatch(ctx context.Context, x *Match, term uint32) (token int64, err error) {
	return s.claimMatch(ctx, x, term, `generation = $10 AND (status = 'sleeping' OR due = $11)`, x.FencingToken, x.Due)
}

// SeizeMatch is ClaimMatch that also takes a match from an owner which keeps writing it.
func (s *Store) SeizeMatch(ctx context.Context, x *Match, term uint32) (token int64, err error) {
	return s.claimMatch(ctx, x, term, `generation = $10`, x.FencingToken)
}

func (s *Store) claimMatch(ctx context.Context, x *Match, term uint32, condition string,
	args ...any) (token int64, err error) {
	claim := Checkpoint{Match: Match{ID: x.ID, FencingToken: newToken(), Term: term}}
	err = s.autocommit(ctx, func(c *conn) {
		if c.updateMatch(&claim, condition, args...) {
			token = claim.FencingToken
		}
	})
	return token, err
}

// EndMatch replaces a match that has a fencing token by a tombstone, which frees its name. It reports whether there was
// one. A world keeps its history.
func (s *Store) EndMatch(ctx context.Context, id string, token int64) (ended bool, err error) {
	err = s.update(ctx, func(c *conn) {
		due, offset := c.clock(TombstoneLife)
		ended = c.exec(`UPDATE overtime_matches SET due = `+due+`, status = 'ended', generation = 0, prefix = '',
			name = '', summary = '', state = NULL WHERE id = $2 AND generation = $3`, offset, id, token) == 1
		if ended {
			c.writeSeats(&Checkpoint{Match: Match{ID: id}})
			c.deleteChanges(id)
		}
	})
	return ended && err == nil, err
}

func (c *conn) pruneMatches() {
	c.exec(`DELETE FROM overtime_changes WHERE NOT EXISTS (
		SELECT 1 FROM overtime_matches WHERE id = match_id AND status <> 'ended')`) // their matches have ended
	c.exec(`DELETE FROM overtime_history WHERE NOT EXISTS (SELECT 1 FROM overtime_matches WHERE id = match_id)`)
	clock, offset := c.clock(0)
	c.exec(`DELETE FROM overtime_matches WHERE due > 0 AND due < `+clock+` AND status = 'ended'
		AND NOT EXISTS (SELECT 1 FROM overtime_history WHERE match_id = id)`, offset)
}

// RenewMatches protects running matches from being revived, and returns the ids of those whose tokens still hold.
func (s *Store) RenewMatches(ctx context.Context, list []Match) (renewed map[string]bool, err error) {
	renewed = map[string]bool{}
	err = s.autocommit(ctx, func(c *conn) {
		for batch := range slices.Chunk(list, 1024) {
			n := 1 << bits.Len(uint(len(batch)-1)) // few texts, so that they can be prepared
			due, offset := c.clock(RenewalLife)
			args := make([]any, 1+2*n)
			for i := range n {
				x := &batch[min(i, len(batch)-1)]
				args[0], args[1+i], args[1+n+i] = offset, x.ID, x.FencingToken
			}
			var id string
			c.each(`UPDATE overtime_matches SET due = `+due+` WHERE id IN (`+parameters(2, n)+`)
				AND generation IN (`+parameters(2+n, n)+`) RETURNING id`,
				args, []any{&id}, func() { renewed[id] = true })
		}
	})
	return renewed, err
}

// TakeDue returns sleeping matches whose deadlines have come and, with lost, running ones that were not renewed in
// time. No other call returns them for the next 10 s.
func (s *Store) TakeDue(ctx context.Context, lost bool, limit int) (taken []Match, err error) {
	var due []Match
	err = s.view(ctx, func(c *conn) {
		clock, offset := c.clock(0)
		statuses := `status = 'sleeping'`
		if lost {
			statuses = `status <> 'ended'`
		}
		due = c.matches(`due > 0 AND due <= `+clock+` AND `+statuses+` ORDER BY due LIMIT $2`, offset, limit)
	})
	if err != nil || len(due) == 0 {
		return nil, err
	}
	err = s.autocommit(ctx, func(c *conn) {
		for _, x := range due {
			clock, offset := c.clock(postponeFor)
			if c.row(`UPDATE overtime_matches SET due = `+clock+` WHERE id = $2 AND due = $3 RETURNING due`,
				[]any{offset, x.ID, x.Due}, &x.Due) {
				taken = append(taken, x)
			}
		}
	})
	return taken, err
}
