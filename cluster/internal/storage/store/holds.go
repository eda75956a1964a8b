package store

import (
	"context"
	"errors"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
)

// The lease of a world is exclusive. While overtime_saves names a world as its match, the save has no other lease and
// gets none: the world's checkpoint may have a later save than the table.

// HeldError is the lease of the world that holds a save.
type HeldError Lease

func (e HeldError) Error() string { return "the save is held by world " + e.Match }

// ErrFenced means that a copy of a world is out of date: the world has a later owner, or has ended.
var ErrFenced = errors.New("the world has continued on another node, or has ended")

// Hold is Enter for a world. The new lease is current at once, and all others end for good. It also fails with
// ErrFenced.
func (s *Store) Hold(ctx context.Context, x Entrant) (save Stored, lease int64, err error) {
	err = s.updatePlayers(ctx, []string{x.Player}, func(c *conn) {
		var fenced int64
		if x.Term != 0 { // an earlier term in the row is no obstacle: a new owner may not have written it yet
			c.queueRow(`SELECT 1 FROM overtime_matches WHERE id = $1 AND (term > $2 OR status = 'ended')`,
				[]any{x.Match, x.Term}, &fenced)
		}
		e := c.admit(x)
		if fenced != 0 {
			c.fail(ErrFenced)
		}
		if c.err != nil {
			return
		}
		save, lease = e.stored(), s.leases.next(e.latest(), e.deleted)
		save.Receipts = s.receipts.begin(lease, e.receipts)
		c.assign(e.saveRow, Lease{x.Match, lease})
	})
	return save, lease, err
}

// assign makes a lease that is later than all others of a save the current one, and ends those for good.
func (c *conn) assign(row saveRow, x Lease) {
	c.queue(`DELETE FROM overtime_leases WHERE player = $1 AND game = $2`, row.owner, row.game)
	if row.Match != "" && !names.IsWorld(row.Match) { // no save has this base; the version tells a repeat from a loss
		c.queue(insertLease+`VALUES ($1, $2, $3, $4, $5, 0, 'ended')`, row.owner, row.game, row.Lease.Lease,
			row.Match, row.version)
	}
	c.mustChange(insertSave+` VALUES ($1, $2, $3, $4, 0, $4, $5) `+onSave, row.owner, row.game, x.Match, x.Lease,
		row.newest)
}

// saveHeld is Save for a world, which repeats its writes after a revival.
func (c *conn) saveHeld(row saveRow, x *Save) Outcome {
	switch {
	case row.Lease.Lease == x.Lease:
	case c.isDeleted(x.Player, x.Lease):
		return SaveDeleted
	case row.hasSkipped(x.Lease):
		return SaveTaken
	default:
		return SaveRepeated
	}
	outcome := c.writeSave(row, x)
	if x.Release {
		c.mustChange(`UPDATE overtime_saves SET match_id = '', lease = $3 WHERE player = $1 AND game = $2`,
			row.owner, row.game, unorderedLease())
	}
	return outcome
}

// HeldBy returns the leases of the saves of a game that a world holds, by player. It reads the whole table.
func (s *Store) HeldBy(ctx context.Context, world, game string) (leases map[string]int64, err error) {
	err = s.view(ctx, func(c *conn) {
		var player string
		var lease int64
		leases = map[string]int64{}
		c.each(`SELECT player, lease FROM overtime_saves WHERE match_id = $1 AND game = $2`, []any{world, game},
			[]any{&player, &lease}, func() { leases[player] = lease })
	})
	return leases, err
}

// holdsAnySave reports whether a world holds one of a player's saves.
func (c *conn) holdsAnySave(owner string) (held bool) {
	var match string
	c.each(`SELECT match_id FROM overtime_saves WHERE player = $1`, []any{owner}, []any{&match},
		func() { held = held || names.IsWorld(match) })
	return held
}
