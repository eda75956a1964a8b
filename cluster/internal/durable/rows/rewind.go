package rows

import (
	"context"

	"github.com/overtime-server/overtime/cluster/internal/epoch"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// After a failover to a replica that lags, or a restore, the rows are older than the matches that run. The directory
// and the results have not gone back.

// retake makes room for a checkpoint that was refused only because the database has gone back, and reports whether it
// did. The database has then lost either the claim of the match, or the end of the world that had its name before.
func (s *Store) retake(ctx context.Context, x *store.Checkpoint) (retaken bool, err error) {
	var named *store.Match
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		if retaken, err = db.RetakeMatch(ctx, x); err == nil && !retaken && x.World != "" {
			named, err = db.FindMatch(ctx, x.Prefix)
		}
		return err
	})
	if err == nil && named != nil && named.ID != x.ID && s.hasEnded(ctx, named.ID) {
		retaken, err = s.endRow(ctx, named.ID, named.FencingToken)
	}
	if retaken && err == nil {
		s.cfg.Log.Warn("row of a match taken again: the database had lost commits", "match", x.ID)
	}
	return retaken && err == nil, err
}

// hasEnded reports whether a node has the result of a match that does not run.
func (s *Store) hasEnded(ctx context.Context, id string) bool {
	taken, _ := s.cfg.Inquiry.Ask(ctx, id, nil)
	rec, known := s.cfg.Router.Record(id)
	return taken && !(known && rec.Live())
}

// lastEpoch returns the highest epoch that a match is known to have had. runs says that it was woken after its row was
// written, and has not left.
func (s *Store) lastEpoch(row *store.Match) (last uint32, runs bool) {
	rec, known := s.cfg.Router.Record(row.ID)
	if !known || rec.Since < epoch.AfterWaking(row.Term) {
		return row.Term, false
	}
	return rec.Epoch, rec.Live()
}
