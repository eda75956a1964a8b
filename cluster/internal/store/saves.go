package store

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/names"
)

// Save is a write of a player's save. Its JSON form is stored in the spool.
type Save struct {
	Player  string `json:"player"`
	Game    string `json:"game"`
	Lease   int64  `json:"lease"`   // from Enter
	Version int64  `json:"version"` // grows within a lease
	Data    []byte `json:"data"`

	Held    bool `json:"held,omitempty"`    // the lease is from Hold
	Release bool `json:"release,omitempty"` // and ends with this write
}

// A match needs a lease to replace a save, and overtime_saves has the current one. The table overtime_leases has the
// others. An offer, whose base is empty, is for a match that the player is about to enter: it becomes current when the
// match seats them, or saves. A revoked lease has the hash of the save at that time as its base, and can be reclaimed
// while the save is unchanged. Meanwhile its row keeps the data and the version of a deferred save.

const (
	maxLeases = 16          // of one save, besides the current one; the oldest are dropped
	offerLife = time.Minute // after which the match is assumed to have refused the player

	// These bits of a lease are those of the time at which its player was last deleted, if ever.
	deletionBits = 1<<24 - 1
)

// Lease is a match's right to replace a save.
type Lease struct {
	Match string `json:"match"`
	Lease int64  `json:"lease"`
}

// Holders returns the leases with which a save may be written now: the current one, if any, and recent offers. It also
// returns the match whose save is deferred, or "".
func (s *Store) Holders(ctx context.Context, player, game string) (list []Lease, deferred string, err error) {
	err = s.view(ctx, func(c *conn) {
		var x Lease
		const where = ` WHERE game = $2 AND player = ` + ownerOfFirst
		c.each(`SELECT match_id, lease FROM overtime_saves`+where+` UNION SELECT match_id, lease FROM overtime_leases`+
			where+` AND base = '' AND offered > $3 UNION SELECT match_id, 0 FROM overtime_leases`+
			where+` AND deferred > 0`,
			[]any{player, game, now() - offerLife.Milliseconds()}, []any{&x.Match, &x.Lease}, func() {
				if x.Lease == 0 {
					deferred = x.Match
				} else {
					list = append(list, x)
				}
			})
	})
	return list, deferred, err
}

// Deferred is a save that waits for the player to leave the match that has the current lease.
type Deferred struct{ Player, Game, Holder string }

// Deferred lists the deferred saves, except those of players who have been offered a lease within the given time.
func (s *Store) Deferred(ctx context.Context, settled time.Duration) (list []Deferred, err error) {
	err = s.view(ctx, func(c *conn) {
		var x Deferred
		c.each(`SELECT l.player, l.game, COALESCE((SELECT match_id FROM overtime_saves
			WHERE player = l.player AND game = l.game), '') FROM overtime_leases l WHERE deferred > 0 AND NOT EXISTS (
			SELECT 1 FROM overtime_leases WHERE player = l.player AND game = l.game AND base = '' AND offered > $1)`,
			[]any{now() - settled.Milliseconds()}, []any{&x.Player, &x.Game,
				&x.Holder}, func() { list = append(list, x) })
	})
	return list, err
}

// WriteDeferred writes a deferred save and returns the lease to its match. If the stored save has changed, it discards
// the deferred one.
func (s *Store) WriteDeferred(ctx context.Context, player, game string) error {
	return s.update(ctx, func(c *conn) {
		row := c.readSave(c.touch(player), game)
		var lease int64
		if row.Lease.Lease != 0 && c.row(`SELECT lease FROM overtime_leases WHERE player = $1 AND game = $2
			AND deferred > 0 ORDER BY offered DESC`, []any{row.owner, game}, &lease) {
			c.take(row, lease, hash(row.data))
		}
		c.discardDeferred(row, 0)
	})
}

// deferSave keeps a save whose lease is revoked, if no other match has changed the save. It replaces an earlier one.
func (c *conn) deferSave(row saveRow, x *Save) {
	if c.exec(`UPDATE overtime_leases SET deferred = $5, data = $6 WHERE player = $1 AND game = $2 AND lease = $3
		AND base = $4 AND version < $5 AND deferred < $5`,
		row.owner, row.game, x.Lease, hash(row.data), x.Version, x.Data) == 1 {
		c.discardDeferred(row, x.Lease)
	}
}

// IsRepeat reports whether a save with a revoked lease is no later than what that lease has already stored.
func (s *Store) IsRepeat(ctx context.Context, x *Save) (repeat bool, err error) {
	err = s.view(ctx, func(c *conn) {
		repeat = c.row(`SELECT 1 FROM overtime_leases WHERE game = $2 AND lease = $3 AND base <> '' AND version >= $4
			AND player IN ($1, (SELECT moved_to FROM overtime_players WHERE id = $1))`,
			[]any{x.Player, x.Game, x.Lease, x.Version}, new(int))
	})
	return repeat, err
}

// discardDeferred keeps the version, so that a repeated delivery does not defer the save again.
func (c *conn) discardDeferred(row saveRow, except int64) {
	c.exec(`UPDATE overtime_leases SET version = deferred, deferred = 0, data = NULL
		WHERE player = $1 AND game = $2 AND deferred > 0 AND lease <> $3`, row.owner, row.game, except)
}

// IsDeleted reports whether a lease is from before the deletion of its player.
func (s *Store) IsDeleted(ctx context.Context, player string, lease int64) (bool, error) {
	var deleted int64
	err := s.view(ctx, func(c *conn) {
		c.row(`SELECT deleted FROM overtime_deleted WHERE hash = $1 AND match_id = ''`,
			[]any{hash([]byte(player))}, &deleted)
	})
	return deleted != 0 && (lease^deleted)&deletionBits != 0, err
}

// saveRow is a row of overtime_saves. Its lease is 0 if there is none.
type saveRow struct {
	owner, game string
	Lease
	version int64
	data    []byte
}

func (c *conn) readSave(owner, game string) saveRow {
	row := saveRow{owner: owner, game: game}
	c.row(`SELECT match_id, lease, version, data FROM overtime_saves WHERE player = $1 AND game = $2`,
		[]any{owner, game}, &row.Match, &row.Lease.Lease, &row.version, &row.data)
	return row
}

// Enter returns a player's save, and offers a match the lease. The current holder keeps it until Seat or Save.
// private is as in Result. The error is a HeldError while a world holds the save.
func (s *Store) Enter(ctx context.Context, player, name, game, match string,
	private bool) (data []byte, lease int64, err error) {
	err = s.update(ctx, func(c *conn) {
		owner := c.lockFor(map[string]string{player: name}, private)[player]
		var last, count, deleted int64 // offers are ordered, whatever the clocks of the nodes say
		const where = ` WHERE player = $1 AND game = $2`
		var holder Lease
		c.row(`SELECT (SELECT data FROM overtime_saves`+where+`),
			COALESCE((SELECT match_id FROM overtime_saves`+where+`), ''),
			COALESCE((SELECT lease FROM overtime_saves`+where+`), 0),
			COALESCE((SELECT lease FROM overtime_saves`+where+` AND match_id = $3),
				(SELECT MAX(lease) FROM overtime_leases`+where+` AND match_id = $3 AND base = ''), 0),
			COALESCE((SELECT deleted FROM overtime_deleted WHERE hash = $4 AND match_id = ''), 0),
			COALESCE(MAX(offered), 0), COUNT(*) FROM overtime_leases`+where,
			[]any{owner, game, match, hash([]byte(player))},
			&data, &holder.Match, &holder.Lease, &lease, &deleted, &last, &count)
		if names.IsWorld(holder.Match) {
			c.fail(HeldError(holder))
		}
		if lease == 0 {
			lease = newLease(deleted)
		}
		c.exec(insertLease+`VALUES ($1, $2, $3, $4, 0, $5, '')`+onLease+`offered = excluded.offered, base = ''`,
			owner, game, lease, match, max(now(), last+1))
		if count >= maxLeases {
			c.exec(`DELETE FROM overtime_leases`+where+` AND lease NOT IN (SELECT lease FROM overtime_leases`+where+`
				ORDER BY offered DESC LIMIT $3)`, owner, game, maxLeases)
		}
	})
	return data, lease, err
}

const (
	insertLease = `INSERT INTO overtime_leases (player, game, lease, match_id, version, offered, base) `
	onLease     = ` ON CONFLICT (player, game, lease) DO UPDATE SET `
)

// touch locks the row of a player's owner and returns the owner. It creates no row: a deleted player stays deleted.
func (c *conn) touch(player string) (owner string) {
	if c.exec(`UPDATE overtime_players SET seen = $2 WHERE id = $1 AND moved_to = ''`, player, now()) == 1 {
		return player
	}
	for next := player; next != owner && c.err == nil; { // again if the guest has moved meanwhile
		owner = next
		c.row(`SELECT `+ownerOfFirst, []any{player}, &owner)
		c.exec(`UPDATE overtime_players SET seen = $2 WHERE id = $1`, owner, now())
		c.row(`SELECT `+ownerOfFirst, []any{player}, &next)
	}
	return owner
}

// Seat makes an offered lease the current one, because its match has seated the player. It does nothing if a later
// offer has been taken.
func (s *Store) Seat(ctx context.Context, player, game string, lease int64) error {
	return s.update(ctx, func(c *conn) { c.take(c.readSave(c.touch(player), game), lease, "") })
}

// take makes a lease with the given base the current one, and reports whether there is such a lease. It writes the
// lease's deferred save.
func (c *conn) take(row saveRow, lease int64, base string) bool {
	var match string
	var version, offered, deferred int64
	var data []byte
	if !c.row(`SELECT match_id, version, offered, deferred, data FROM overtime_leases WHERE player = $1 AND game = $2
		AND lease = $3 AND base = $4`, []any{row.owner, row.game, lease, base},
		&match, &version, &offered, &deferred, &data) {
		return false
	}
	current := hash(row.data)
	var writes []insertion
	outdated := lease
	if row.Lease.Lease != lease {
		writes = []insertion{{`INSERT INTO overtime_saves (player, game, match_id, lease, version)`,
			[][]any{{row.owner, row.game, match, lease, version}}, `ON CONFLICT (player, game) DO UPDATE
			SET match_id = excluded.match_id, lease = excluded.lease, version = excluded.version`}}
		if base != "" { // a return to the holder's seat has offered its lease again, which would let it undo this save
			outdated = row.Lease.Lease
		}
	}
	with, args := c.with(writes, []any{row.owner, row.game, lease, outdated, current, offered})
	c.exec(with+`DELETE FROM overtime_leases WHERE player = $1 AND game = $2
		AND (lease IN ($3, $4) OR base <> '' AND base <> $5 OR base = '' AND offered < $6)`, args...)
	if row.Lease.Lease == lease {
		return true
	}
	if row.Lease.Lease != 0 {
		c.exec(insertLease+`VALUES ($1, $2, $3, $4, $5, $6, $7)`+onLease+`version = excluded.version`,
			row.owner, row.game, row.Lease.Lease, row.Match, row.version, offered, current)
	}
	if deferred > 0 {
		c.writeSave(row.owner, &Save{Game: row.game, Lease: lease, Version: deferred, Data: data})
	}
	return true
}

func (c *conn) writeSave(owner string, x *Save) {
	c.exec(`UPDATE overtime_saves SET data = $5, version = $4
		WHERE player = $1 AND game = $2 AND lease = $3 AND version < $4`, owner, x.Game, x.Lease, x.Version, x.Data)
}

// Save writes a save, unless a later version is stored. It reports false if the lease has been revoked. With reclaim,
// a revoked lease becomes current again if no other match has changed the save; without, the save is deferred.
func (s *Store) Save(ctx context.Context, x *Save, reclaim bool) (leased bool, err error) {
	if x.Held {
		return true, s.saveHeld(ctx, x)
	}
	if leased, err = s.saveAtOnce(ctx, x); leased || err != nil {
		return leased, err
	}
	err = s.update(ctx, func(c *conn) {
		row := c.readSave(c.touch(x.Player), x.Game)
		leased = row.Lease.Lease == x.Lease || c.take(row, x.Lease, "") ||
			reclaim && c.take(row, x.Lease, hash(row.data))
		if leased {
			c.writeSave(row.owner, x)
		} else {
			c.deferSave(row, x)
		}
	})
	return leased, err
}

// saveAtOnce is the usual case of Save in one round trip: the lease is the current one. PostgreSQL checks the
// conditions again on a row that has changed while the statement waited for the player's lock.
func (s *Store) saveAtOnce(ctx context.Context, x *Save) (written bool, err error) {
	if s.driver != postgres {
		return false, nil
	}
	err = s.view(ctx, func(c *conn) {
		written = c.row(`WITH p AS (UPDATE overtime_players SET seen = $6 WHERE id = $1 AND moved_to = '' AND EXISTS (
				SELECT 1 FROM overtime_saves WHERE player = $1 AND game = $2 AND lease = $3) RETURNING id),
			s AS (UPDATE overtime_saves SET data = $5, version = $4
				WHERE player = (SELECT id FROM p) AND game = $2 AND lease = $3 AND version < $4 RETURNING 1)
			SELECT * FROM s UNION ALL
			SELECT 1 FROM overtime_saves WHERE player = $1 AND game = $2 AND lease = $3 AND version >= $4`,
			[]any{x.Player, x.Game, x.Lease, x.Version, x.Data, now()}, new(int))
	})
	if sqlState(err) == serializationFailure { // the database's default isolation level is a stricter one
		return false, nil
	}
	return written, err
}

// yieldSaves removes an account's empty saves of the games in which a guest has one. The account's running matches can
// reclaim their leases while the guest's save is empty too.
func (c *conn) yieldSaves(account, guest string) {
	const both = ` WHERE player = $1 AND game IN (SELECT game FROM overtime_saves WHERE player = $2)`
	c.exec(insertLease+`SELECT player, game, lease, match_id, version, CAST($3 AS BIGINT), '' FROM overtime_saves`+
		both+onLease+`version = excluded.version`, account, guest, now())
	c.exec(`UPDATE overtime_leases SET base = $3`+both+` AND base = ''`, account, guest, hash(nil))
	c.exec(`DELETE FROM overtime_saves`+both, account, guest)
}
