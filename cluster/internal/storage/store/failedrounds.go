package store

import (
	"context"
	"time"
)

// The table overtime_failed_rounds has the rounds for which the game's hook has yet to succeed. Its column due says
// when a node may make the next attempt. A row is deleted when it is due, and its round has been applied.

// Retry is what another attempt at a result needs. Its JSON form is stored in the spool.
type Retry struct {
	Report []byte        `json:"report"`
	After  time.Duration `json:"after"` // the pause before that attempt
}

// FailedRound is a round that waits for another attempt.
type FailedRound struct {
	Match  string
	Round  uint32
	Report []byte // that of its Retry
}

func (s *Store) keepFailedRound(ctx context.Context, r *Result) error {
	return s.update(ctx, func(c *conn) {
		c.exec(`INSERT INTO overtime_failed_rounds (match_id, round, due, report) VALUES ($1, $2, $3, $4)
			ON CONFLICT DO NOTHING`, r.Match, r.Round, now()+r.Retry.After.Milliseconds(), r.Retry.Report)
	})
}

// TakeFailedRounds returns up to limit rounds that are due. No other call returns them for the given time.
func (s *Store) TakeFailedRounds(ctx context.Context, limit int, keep time.Duration) (taken []FailedRound, err error) {
	type row struct {
		FailedRound
		due, applied int64
	}
	var list []row
	err = s.view(ctx, func(c *conn) {
		var x row
		list = nil
		c.each(`SELECT match_id, round, report, due,
				(SELECT COUNT(*) FROM overtime_applied a WHERE a.match_id = f.match_id AND a.round = f.round)
			FROM overtime_failed_rounds f WHERE due <= $1 ORDER BY due LIMIT $2`, []any{now(), limit},
			[]any{&x.Match, &x.Round, &x.Report, &x.due, &x.applied}, func() { list = append(list, x) })
	})
	if err != nil || len(list) == 0 {
		return nil, err
	}
	err = s.autocommit(ctx, func(c *conn) {
		for _, x := range list {
			if x.applied > 0 {
				c.exec(`DELETE FROM overtime_failed_rounds WHERE match_id = $1 AND round = $2`, x.Match, x.Round)
			} else if c.exec(`UPDATE overtime_failed_rounds SET due = $4 WHERE match_id = $1 AND round = $2
				AND due = $3`, x.Match, x.Round, x.due, now()+keep.Milliseconds()) == 1 {
				taken = append(taken, x.FailedRound)
			}
		}
	})
	return taken, err
}

// PostponeFailedRound makes a round due after some time.
func (s *Store) PostponeFailedRound(ctx context.Context, x FailedRound, after time.Duration) error {
	return s.autocommit(ctx, func(c *conn) {
		c.exec(`UPDATE overtime_failed_rounds SET due = $3 WHERE match_id = $1 AND round = $2`, x.Match, x.Round,
			now()+after.Milliseconds())
	})
}
