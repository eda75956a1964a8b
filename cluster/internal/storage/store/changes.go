package store

import (
	"context"
)

// A running match with a large state writes it once, as a base, and then only its changes: blocks that continue the
// match file, in the table overtime_changes. The term and the tick of the match's row say which state they lead to.
// Changes count only while the state is a base, so that one statement can replace it by a whole file.

// Part says what the State of a Checkpoint is.
type Part uint8

// A Base or a Change is for a match that runs.
const (
	Whole  Part = iota // a match file
	Base               // a match file that changes may follow
	Change             // blocks that continue the file which the row has as of Checkpoint.After
)

// appendChange is WriteMatch for a Change. For PostgreSQL it is one statement, which saves three round trips.
func (s *Store) appendChange(ctx context.Context, x *Checkpoint) (written bool, err error) {
	run := s.update
	if s.driver == postgres {
		run = s.autocommit
	}
	err = run(ctx, func(c *conn) {
		due, offset := c.clock(RenewalLife)
		update := `UPDATE overtime_matches SET due = ` + due + `, tick = $3, summary = $4
			WHERE id = $2 AND generation = $5 AND term = $6 AND tick = $7`
		args := []any{offset, x.ID, x.Tick, x.Summary, x.FencingToken, x.Term, x.After}
		const insert = `INSERT INTO overtime_changes (match_id, tick, data) `
		if c.postgres {
			written = c.exec(`WITH m AS (`+update+` RETURNING id, tick) `+insert+
				`SELECT id, tick, CAST($8 AS BYTEA) FROM m`, append(args, x.State)...) == 1
		} else if written = c.exec(update, args...) == 1; written {
			c.exec(insert+`VALUES ($1, $2, $3)`, x.ID, x.Tick, x.State)
		}
	})
	return written && err == nil, err
}

// withChanges returns the match file that a base and its changes make. The transaction must see both at one instant.
func (c *conn) withChanges(id string, base []byte) []byte {
	file := base
	var change []byte
	c.each(`SELECT data FROM overtime_changes WHERE match_id = $1 ORDER BY tick`, []any{id}, []any{&change},
		func() { file = append(file, change...) })
	return file
}

// isBase returns the column is_base of a state.
func isBase(part Part) int {
	if part == Base {
		return 1
	}
	return 0
}

// foldChanges replaces a base by a whole file. The transaction must have locked the row.
func (c *conn) foldChanges(id string) {
	if x, base := c.readMatch(id); base {
		c.exec(`UPDATE overtime_matches SET state = $2, is_base = 0 WHERE id = $1`, id, c.withChanges(id, x.State))
	}
}

func (c *conn) deleteChanges(id string) {
	c.exec(`DELETE FROM overtime_changes WHERE match_id = $1`, id)
}
