package store

import (
	"context"
	"errors"
)

// A grant can be decided long after its payment was written, when overtime_leases has dropped the lease. So
// overtime_last_writes keeps the version of each lease's last write with a payment, whatever becomes of the save. It
// does so for appliedLife, like the key of a grant.

// Payment identifies the versions of a save that have what one tick has paid for a grant. The zero value is no payment.
type Payment struct {
	Tick  uint32 `json:"tick"`            // the low half of a version is its tick
	Since int64  `json:"since,omitempty"` // lower versions lack it, whatever their tick
}

func (p Payment) isIn(version int64) bool { return uint32(version) >= p.Tick && version >= p.Since }

// ErrForfeited means that a lease has ended for good because of a payment. Its player needs a new seat.
var ErrForfeited = errors.New("the lease has ended because of a payment")

// ErrLeased means that a lease has come back, so that its payment can be written.
var ErrLeased = errors.New("the lease is the current one")

const (
	forfeitedBase = "forfeited" // of such a lease; it is the hash of no save

	selectForfeited = `SELECT 1 FROM overtime_leases WHERE player = ` + ownerOfFirst + ` AND game = $2 AND lease = $3
		AND base = '` + forfeitedBase + `'`
)

// notePayment follows the write of a save. Other matches that have read the save before a payment would undo it.
func (c *conn) notePayment(before saveRow, x *Save) {
	if x.Payment.Tick == 0 {
		return
	}
	c.queue(`INSERT INTO overtime_last_writes (lease, match_id, version, applied) VALUES ($1, $2, $3, $4)
		ON CONFLICT (lease, match_id) DO UPDATE SET version = excluded.version, applied = excluded.applied`,
		x.Lease, x.Match, x.Version, now())
	if !x.Payment.isIn(before.version) {
		c.queue(`UPDATE overtime_leases SET base = $4 WHERE player = $1 AND game = $2 AND lease <> $3 AND base = ''
			AND match_id <> ''`, before.owner, before.game, x.Lease, forfeitedBase)
	}
}

// Forfeit decides on a payment in a save that has lost its lease. Unless the lease has written the payment, it ends for
// good, so that neither this save nor a later one stores it. The error is ErrLeased if the lease is the current one.
func (s *Store) Forfeit(ctx context.Context, x *Save, p Payment) (forfeited bool, err error) {
	err = s.update(ctx, func(c *conn) {
		forfeited = false
		row := c.touchSave(x.Player, x.Game)
		if row.Lease.Lease == x.Lease {
			c.fail(ErrLeased)
			return
		}
		const where = ` WHERE player = $1 AND game = $2 AND lease = $3`
		key := []any{row.owner, row.game, x.Lease}
		written := c.writtenWith(row, x)
		if forfeited = written == 0 || !p.isIn(written); forfeited {
			// A seat whose save another match has changed stays, as it does without a payment.
			c.exec(`UPDATE overtime_leases SET base = CASE WHEN base IN ('', $4, $5) THEN $5 ELSE 'ended' END,
				deferred = 0, data = NULL`+where, append(key, row.hash(), forfeitedBase)...)
		}
	})
	return forfeited, err
}

// writtenWith returns the last version that is known to be written with a lease which is not the current one, or 0.
func (c *conn) writtenWith(row saveRow, x *Save) (version int64) {
	c.row(`SELECT version FROM overtime_leases WHERE player = $1 AND game = $2 AND lease = $3`,
		[]any{row.owner, row.game, x.Lease}, &version)
	var last int64
	c.row(`SELECT version FROM overtime_last_writes WHERE lease = $1 AND match_id = $2`, []any{x.Lease, x.Match}, &last)
	return max(version, last)
}
