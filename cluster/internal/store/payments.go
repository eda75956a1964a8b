package store

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/names"
)

// A grant can be decided long after its payment was written, when overtime_leases has dropped the lease. So
// overtime_last_writes keeps the version that each lease has last written, whatever becomes of the save.

// lastWriteLife is how long it does, from the revocation of the lease.
const lastWriteLife = 7 * 24 * time.Hour

// noteRevoked belongs in the transaction that replaces the current lease of a save.
func (c *conn) noteRevoked(row saveRow) {
	if row.version > 0 && row.Match != "" && !names.IsWorld(row.Match) {
		c.layout().noteLastWrite(c, row.Lease, row.version)
	}
}

// Forfeit decides on a payment in a save that has lost its lease. paid tells whether a version has the payment. Unless
// the lease has written such a version, it ends for good, so that neither this save nor a later one stores the payment.
func (s *Store) Forfeit(ctx context.Context, x *Save, paid func(version int64) bool) (forfeited bool, err error) {
	err = s.update(ctx, func(c *conn) {
		forfeited = false
		row := c.touchSave(x.Player, x.Game)
		if row.Lease.Lease == x.Lease { // it has come back meanwhile
			c.writeSave(row, x)
			return
		}
		const where = ` WHERE player = $1 AND game = $2 AND lease = $3`
		var written int64
		key := []any{row.owner, row.game, x.Lease}
		c.row(`SELECT version FROM overtime_leases`+where, key, &written)
		written = max(written, c.layout().lastWrite(c, Lease{x.Match, x.Lease}))
		if forfeited = written == 0 || !paid(written); forfeited {
			c.exec(`UPDATE overtime_leases SET base = 'ended', deferred = 0, data = NULL`+where, key...)
		}
	})
	return forfeited, err
}
