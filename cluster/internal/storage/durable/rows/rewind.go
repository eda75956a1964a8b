package rows

import (
	"context"

	"github.com/overtime-server/overtime/cluster/internal/base/epoch"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// After a failover to a replica that lags, or a restore, the rows are older than the matches that run. The directory
// and the results have not gone back.

// retake makes room for a checkpoint that was refused only because the database has gone back, and reports whether it
// did. The database has then lost either the claim of the match, or the end of the world that had its name before.
func (s *Store) retake(ctx context.Context, x *store.Checkpoint) (retaken bool, err error) {
	var rival *store.Match
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		if retaken, err = db.RetakeMatch(ctx, x); err == nil && !retaken && x.World != "" {
			rival, err = db.Namesake(ctx, &x.Match)
		}
		return err
	})
	if err == nil && rival != nil {
		retaken, err = s.repeatEnd(ctx, rival)
	}
	if retaken && err == nil {
		s.cfg.Log.Warn("row of a match taken again: the database had lost commits", "match", x.ID)
	}
	return retaken && err == nil, err
}

// repeatEnd ends a row if a node has the result of its match, and none may run it. It fails while that is uncertain.
func (s *Store) repeatEnd(ctx context.Context, row *store.Match) (ended bool, err error) {
	taken, unsure := s.cfg.Inquiry.Ask(ctx, row.ID, nil)
	switch rec, known := s.cfg.Router.Record(row.ID); {
	case !taken || known && rec.Live():
		return false, nil
	case unsure: // taken may mean that it runs, and its record is on its way
		return false, vocab.ErrUnreachable
	}
	return s.endRow(ctx, row.ID, row.FencingToken)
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
