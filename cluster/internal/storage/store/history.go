package store

import (
	"context"
	"time"
)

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
// has another revision by now. It begins none for a world that has ended, and then reports true.
func (s *Store) WriteHistory(ctx context.Context, id string, data []byte, revision int64) (done bool, err error) {
	const lasts = `SELECT 1 FROM overtime_matches WHERE id = $1 AND status <> 'ended'`
	err = s.autocommit(ctx, func(c *conn) {
		switch {
		case len(data) == 0:
			done = c.exec(`DELETE FROM overtime_history WHERE match_id = $1 AND revision = $2`, id, revision) == 1
		case revision != 0:
			done = c.exec(`UPDATE overtime_history SET revision = $3, data = $4 WHERE match_id = $1 AND revision = $2`,
				id, revision, newToken(), data) == 1
		default:
			done = !c.row(lasts, []any{id}, new(int)) || c.exec(`INSERT INTO overtime_history (match_id, revision, data)
				VALUES ($1, $2, $3) ON CONFLICT DO NOTHING`, id, newToken(), data) == 1
		}
	})
	return done && err == nil, err
}

// EndedWorld is a world of which only the history is left.
type EndedWorld struct {
	ID    string
	Ended time.Time // by the database's clock
}

// EndedWorlds returns up to limit of them whose ids come after one, in order.
func (s *Store) EndedWorlds(ctx context.Context, after string, limit int) (list []EndedWorld, err error) {
	err = s.view(ctx, func(c *conn) {
		var id string
		var due int64
		c.each(`SELECT id, due FROM overtime_matches JOIN overtime_history ON match_id = id
			WHERE due > 0 AND status = 'ended' AND id > $1 ORDER BY id LIMIT $2`, []any{after, limit}, []any{&id, &due},
			func() { list = append(list, EndedWorld{id, time.UnixMilli(due).Add(-TombstoneLife)}) })
	})
	return list, err
}
