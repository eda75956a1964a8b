package store

import (
	"context"
	"math/rand/v2"

	"github.com/overtime-server/overtime/cluster/internal/names"
)

// The lease of a world is exclusive. While overtime_saves names a world as its match, the save has no other lease and
// gets none: the world's checkpoint may have a later save than the table.

// HeldError is the lease of the world that holds a save.
type HeldError Lease

func (e HeldError) Error() string { return "the save is held by world " + e.Match }

// Hold is Enter for a world. The new lease is current at once, and all others end for good.
func (s *Store) Hold(ctx context.Context, player, name, game, world string,
	private bool) (data []byte, lease int64, err error) {
	err = s.update(ctx, func(c *conn) {
		row := c.readSave(c.lockFor(map[string]string{player: name}, private)[player], game)
		if names.IsWorld(row.Match) {
			c.fail(HeldError(row.Lease))
		}
		var deleted int64
		c.row(`SELECT deleted FROM overtime_deleted WHERE hash = $1 AND match_id = ''`,
			[]any{hash([]byte(player))}, &deleted)
		data, lease = row.data, newLease(deleted)
		c.exec(`DELETE FROM overtime_leases WHERE player = $1 AND game = $2`, row.owner, game)
		c.exec(`INSERT INTO overtime_saves (player, game, match_id, lease, version) VALUES ($1, $2, $3, $4, 0)
			ON CONFLICT (player, game) DO UPDATE SET match_id = excluded.match_id, lease = excluded.lease, version = 0`,
			row.owner, game, world, lease)
	})
	return data, lease, err
}

func newLease(deleted int64) int64 { return (1<<62|rand.Int64())&^deletionBits | deleted&deletionBits }

// saveHeld is Save for a world. A lease that has ended is ignored: a world repeats its writes after a revival.
func (s *Store) saveHeld(ctx context.Context, x *Save) error {
	return s.update(ctx, func(c *conn) {
		owner := c.touch(x.Player)
		if c.writeSave(owner, x); x.Release {
			c.exec(`UPDATE overtime_saves SET match_id = '', lease = $4 WHERE player = $1 AND game = $2 AND lease = $3`,
				owner, x.Game, x.Lease, newLease(0))
		}
	})
}

// holdsAnySave reports whether a world holds one of a player's saves.
func (c *conn) holdsAnySave(owner string) (held bool) {
	var match string
	c.each(`SELECT match_id FROM overtime_saves WHERE player = $1`, []any{owner}, []any{&match},
		func() { held = held || names.IsWorld(match) })
	return held
}
