package store

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
)

// A database goes back when it fails over to a replica that lags, or is restored under running nodes. Matches then have
// leases that it does not know, just as it does not know those that have ended. To tell them apart, the leases of a
// save are ordered, and its row keeps the newest one. A lease above that has been lost, and can be taken again.
//
// A lease is a time followed by deletionBits, so a database that has gone back issues none twice. The random leases of
// v0.4.0 and earlier, and those that no match has, are at least unordered.

const (
	unordered  = 1 << 62
	leaseShift = 24 // the width of deletionBits
	leaseUnit  = 16 // milliseconds, which lasts until the year 2109

	// newestOffer is the newest lease in overtime_leases of the save whose player and game are $1 and $2.
	newestOffer = `(SELECT COALESCE(MAX(lease), 0) FROM overtime_leases WHERE player = $1 AND game = $2
		AND lease < 4611686018427387904)`
)

func unorderedLease() int64 { return unordered | rand.Int64() }

// leaseSource issues leases that also differ from those of other saves. The zero value is ready.
type leaseSource struct {
	mu      sync.Mutex // guards the following
	serial  int64      // fills the deletionBits of players who were never deleted
	deleted int64      // the time in the last lease of another player
}

// next returns a lease above the newest one of a save. deleted is when its player was last deleted, or 0.
func (s *leaseSource) next(newest, deleted int64) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := max(now()/leaseUnit, newest>>leaseShift+1)
	if deleted != 0 {
		s.deleted = max(at, s.deleted+1)
		return s.deleted<<leaseShift | deleted&deletionBits
	}
	if s.serial == 0 {
		s.serial = rand.Int64N(deletionBits)
	}
	s.serial++
	return at<<leaseShift | s.serial&deletionBits
}

// latest returns the newest lease of a save, whether or not it has been current.
func (r *saveRow) latest() int64 { return max(r.newest, r.offer) }

// issued returns the time of an ordered lease, in Unix milliseconds.
func issued(lease int64) int64 { return lease >> leaseShift * leaseUnit }

// IsRecent reports whether a lease may have been issued so lately that its match has only just seated the player.
func (x Lease) IsRecent() bool { return x.IsWithin(offerLife) }

// IsWithin reports whether a lease has been issued within some time, by the clock of the node that has issued it.
func (x Lease) IsWithin(d time.Duration) bool {
	return x.Lease < unordered && issued(x.Lease) > now()-d.Milliseconds()
}

// misses reports whether a lease is later than all that the database has issued for a save. One that is older than a
// tombstone lasts does not count, since its player may have been deleted.
func (r *saveRow) misses(lease int64) bool {
	return lease > r.latest() && lease < unordered && issued(lease) > now()-deletedLife.Milliseconds()
}

// hasSkipped reports whether a lease that is not the current one has never been, as far as the row can tell.
func (r *saveRow) hasSkipped(lease int64) bool {
	return lease > r.prior && lease != r.newest && lease < unordered
}

// Retake makes a lease the current one if the database has lost it, and has issued no later one. It reports whether it
// did. Otherwise it only reads.
func (s *Store) Retake(ctx context.Context, player, game string, x Lease) (retaken bool, err error) {
	var row saveRow
	err = s.view(ctx, func(c *conn) {
		c.row(`SELECT COALESCE(MAX(newest), 0) FROM overtime_saves WHERE game = $2 AND player = `+ownerOfFirst,
			[]any{player, game}, &row.newest)
	})
	if err != nil || !row.misses(x.Lease) {
		return false, err
	}
	err = s.update(ctx, func(c *conn) {
		row := c.touchSave(player, game)
		retaken = c.retake(player, &row, x)
	})
	return retaken && err == nil, err
}

// retake is Retake for a row whose owner has been touched. It brings the row up to date.
func (c *conn) retake(player string, row *saveRow, x Lease) bool {
	if x.Match == "" || !row.misses(x.Lease) || c.isDeleted(player, x.Lease) {
		return false
	}
	const renamed = ` WHERE player = $1 AND game <> $2 AND lease = $3` // the game has got another SaveName
	if c.row(`SELECT 1 FROM overtime_saves`+renamed+` UNION ALL SELECT 1 FROM overtime_leases`+renamed,
		[]any{row.owner, row.game, x.Lease}, new(int)) {
		return false
	}
	owner := c.lock(map[string]string{player: ""})[player] // touch has locked nothing if their row is lost too
	if *row = c.readSave(owner, row.game); !row.misses(x.Lease) || c.isDeleted(player, x.Lease) {
		return false
	}
	if names.IsWorld(x.Match) || names.IsWorld(row.Match) {
		c.assign(*row, x)
	} else {
		c.exec(insertLease+`VALUES ($1, $2, $3, $4, 0, $5, '')`, owner, row.game, x.Lease, x.Match, issued(x.Lease))
		c.take(*row, x.Lease, "")
	}
	c.contest(*row, x.Lease)
	*row = c.readSave(owner, row.game)
	return true
}

// Unwritten returns those of some written saves that the database has lost, or whose players it does not have.
func (s *Store) Unwritten(ctx context.Context, saves []*Save) (lost []*Save, err error) {
	rows := map[[2]string]saveRow{}
	err = s.view(ctx, func(c *conn) {
		for batch := range slices.Chunk(saves, insertBatch) {
			ids := padded(batch)
			for i, x := range ids {
				ids[i] = x.(*Save).Player
			}
			var id string
			var row saveRow
			c.each(`SELECT p.id, s.game, s.lease, s.version, s.newest FROM overtime_players p JOIN overtime_saves s
				ON s.player = COALESCE(NULLIF(p.moved_to, ''), p.id) WHERE p.id IN (`+parameters(1, len(ids))+`)`, ids,
				[]any{&id, &row.game, &row.Lease.Lease, &row.version, &row.newest},
				func() { rows[[2]string{id, row.game}] = row })
		}
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(saves), func(x *Save) bool {
		row := rows[[2]string{x.Player, x.Game}]
		if row.Lease.Lease == x.Lease {
			return row.version >= x.Version
		}
		return !row.misses(x.Lease)
	}), nil
}

// RepeatMoves gives accounts the progress of those of their guests whose Move the database has lost. accounts is by
// guest. It reports whether there was one. Otherwise it usually only reads. It must come before anything that gives an
// account progress, after which Move refuses.
func (s *Store) RepeatMoves(ctx context.Context, accounts map[string]string) (repeated bool, err error) {
	if len(accounts) == 0 {
		return false, nil
	}
	var id string
	var unmoved []string
	err = s.view(ctx, func(c *conn) {
		for guests := range slices.Chunk(slices.Sorted(maps.Keys(accounts)), insertBatch) {
			c.each(`SELECT id FROM overtime_players WHERE moved_to = '' AND id IN (`+parameters(1, len(guests))+`)
				ORDER BY seen DESC`, values(guests), []any{&id}, func() { unmoved = append(unmoved, id) })
		}
		unmoved = slices.DeleteFunc(unmoved, func(id string) bool { return c.deletedAt(id) != 0 })
	})
	for i := 0; i < len(unmoved) && err == nil; i++ {
		var moved bool
		moved, err = s.Move(ctx, unmoved[i], accounts[unmoved[i]], "")
		repeated = repeated || moved
	}
	return repeated && err == nil, err
}

// saveAfterMoves is Save for a lease that has to be taken again.
func (s *Store) saveAfterMoves(ctx context.Context, x Save, reclaim bool) (r Receipt, err error) {
	moved, err := s.RepeatMoves(ctx, x.Accounts)
	if err != nil {
		return r, err
	}
	x.Accounts = nil
	r, err = s.Save(ctx, &x, reclaim)
	r.Moved = moved
	return r, err
}

// RetakeMatch gives a row the fencing token of a checkpoint that it has refused, if the database has lost the claim
// from which that token is. It reports whether it did. Each claim raises the term by far more than failovers do between
// two checkpoints, so a writer that is so far ahead of the row is not one that has been fenced off.
func (s *Store) RetakeMatch(ctx context.Context, x *Checkpoint) (retaken bool, err error) {
	err = s.autocommit(ctx, func(c *conn) {
		due, offset := c.clock(RenewalLife)
		retaken = c.exec(`UPDATE overtime_matches SET due = `+due+`, status = 'running', generation = $3, tick = 0
			WHERE id = $2 AND status <> 'ended' AND generation <> $3
				AND (term + $4 <= $5 AND tick <= $6 OR term + $7 <= $5)`, // a world that was put back has lower ticks
			offset, x.ID, x.FencingToken, epoch.AfterWaking(0), x.Term, x.First, epoch.AfterReviving(0)) == 1
	})
	return retaken, err
}

// Namesake returns the world that has the name of another, or nil. It is also nil if the other has a row or a
// tombstone: the database then knows of it, and has not lost the end of an earlier world of that name.
func (s *Store) Namesake(ctx context.Context, x *Match) (found *Match, err error) {
	err = s.view(ctx, func(c *conn) {
		for _, row := range c.matches(`prefix = $1 AND prefix <> '' AND status <> 'ended'
			AND NOT EXISTS (SELECT 1 FROM overtime_matches WHERE id = $2)`, x.Prefix, x.ID) {
			found = &row
		}
	})
	return found, err
}
