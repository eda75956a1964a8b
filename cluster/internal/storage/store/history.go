package store

import "context"

// The table overtime_history has the earlier states of worlds, one row for each world; see package durable/history.

// ReadHistory returns the history of a world and its revision, which is 0 if there is none. If limit is not 0, it
// returns at most so many bytes.
func (s *Store) ReadHistory(ctx context.Context, id string, limit int) (data []byte, revision int64, err error) {
	column, args := `data`, []any{id}
	if limit > 0 {
		column, args = `substr(data, 1, CAST($2 AS INTEGER))`, append(args, limit)
	}
	err = s.view(ctx, func(c *conn) {
		c.row(`SELECT `+column+`, revision FROM overtime_history WHERE match_id = $1`, args, &data, &revision)
	})
	return data, revision, err
}

// WriteHistory replaces a revision of a world's history, or without data deletes it. It reports false if the history
// has another revision by now. It writes nothing for a world that has ended, and then reports true.
func (s *Store) WriteHistory(ctx context.Context, id string, data []byte, revision int64) (done bool, err error) {
	const lasts = `SELECT 1 FROM overtime_matches WHERE id = $1 AND status <> 'ended'`
	err = s.autocommit(ctx, func(c *conn) {
		switch {
		case len(data) == 0:
			done = c.exec(`DELETE FROM overtime_history WHERE match_id = $1 AND revision = $2`, id, revision) == 1
		case revision != 0:
			done = c.exec(`UPDATE overtime_history SET revision = $3, data = $4 WHERE match_id = $1 AND revision = $2`,
				id, revision, newToken(), data) == 1
		default: // if the world ends at this moment, Prune deletes the row
			done = !c.row(lasts, []any{id}, new(int)) || c.exec(`INSERT INTO overtime_history (match_id, revision, data)
				VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, id, newToken(), data) == 1
		}
	})
	return done && err == nil, err
}
