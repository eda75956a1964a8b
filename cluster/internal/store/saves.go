package store

import (
	"context"
	"math"
	"math/rand/v2"
)

// Save is a write of a player's save. Its JSON form is stored in the spool.
type Save struct {
	Player  string `json:"player"`
	Game    string `json:"game"`
	Lease   int64  `json:"lease"`   // from Enter
	Version int64  `json:"version"` // grows within a lease
	Data    []byte `json:"data"`
}

// Holder returns a player's save, its lease and the match that holds it; "" if they have not entered any.
func (s *Store) Holder(ctx context.Context, player, game string) (data []byte, lease int64, match string, err error) {
	err = s.view(ctx, func(c *conn) {
		c.row(`SELECT data, lease, match_id FROM overtime_saves WHERE game = $2 AND player =
			COALESCE((SELECT NULLIF(moved_to, '') FROM overtime_players WHERE id = $1), $1)`,
			[]any{player, game}, &data, &lease, &match)
	})
	return data, lease, match, err
}

// Enter returns a player's save, and the lease with which a match may replace it. It revokes that of any other match.
func (s *Store) Enter(ctx context.Context, player, name, game, match string) (data []byte, lease int64, err error) {
	err = s.update(ctx, func(c *conn) {
		owner := c.lock(map[string]string{player: name})[player]
		c.exec(`INSERT INTO overtime_saves AS s (player, game, match_id, lease, version) VALUES ($1, $2, $3, $4, 0)
			ON CONFLICT (player, game) DO UPDATE SET match_id = excluded.match_id, lease = excluded.lease, version = 0
			WHERE s.match_id <> excluded.match_id`, owner, game, match, 1+rand.Int64N(math.MaxInt64))
		c.row(`SELECT data, lease FROM overtime_saves WHERE player = $1 AND game = $2`, []any{owner, game}, &data,
			&lease)
	})
	return data, lease, err
}

// Save writes a save, unless a later version is stored. It reports false if the lease has been revoked.
func (s *Store) Save(ctx context.Context, x *Save) (leased bool, err error) {
	err = s.update(ctx, func(c *conn) {
		owner := x.Player
		// An update locks the row without creating it: a player who has deleted their data stays deleted.
		c.row(`UPDATE overtime_players SET seen = $2 WHERE id = $1
			RETURNING CASE WHEN moved_to = '' THEN id ELSE moved_to END`, []any{x.Player, now()}, &owner)
		leased = c.exec(`UPDATE overtime_saves SET data = CASE WHEN version < $4 THEN $5 ELSE data END,
			version = CASE WHEN version < $4 THEN $4 ELSE version END WHERE player = $1 AND game = $2 AND lease = $3`,
			owner, x.Game, x.Lease, x.Version, x.Data) > 0
	})
	return leased, err
}
