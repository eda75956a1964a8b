package saves

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// warnings say why a save is not stored. That a seated player is deleted is normal.
var warnings = map[store.Outcome]string{
	store.SaveDeferred: "save deferred: the player has entered another match",
	store.SaveTaken:    "save rejected: another match or a route has taken it",
}

// save writes a save, with its ledger if it has one.
func (s *Service) save(ctx context.Context, timeout time.Duration, w write, reclaim bool) (r store.Receipt, err error) {
	var l *store.Ledger
	if w.ledger != nil {
		if l, err = w.ledger(ctx); err != nil {
			return r, err
		}
	}
	same := func(x *store.Save) bool { return x.Lease == w.Save.Lease && x.Player == w.Save.Player }
	if l == nil || !slices.ContainsFunc(l.Saves, same) { // the latter if another write has just stored it
		r, err = s.writeSave(ctx, timeout, w.Save, reclaim)
		s.noteSaved(w.Save, r)
		return r, err
	}
	var lease int64
	if reclaim {
		lease = w.Save.Lease
	}
	receipts, err := s.writeLedger(ctx, timeout, l, lease)
	if err != nil {
		return r, err
	}
	return receipts[slices.IndexFunc(l.Saves, same)], nil
}

// noteSaved counts and remembers a save that had the lease.
func (s *Service) noteSaved(x *store.Save, r store.Receipt) {
	if r.Leased {
		s.count(x, r.Outcome)
		s.announce(x)
		s.confirmed.note(x)
	}
}

func (s *Service) writeSave(ctx context.Context, timeout time.Duration, x *store.Save,
	reclaim bool) (r store.Receipt, err error) {
	linked := *x
	linked.Accounts = s.accounts(x.Player)
	err = s.db.WriteWithin(ctx, timeout, func(ctx context.Context) (err error) {
		r, err = s.db.Store.Save(ctx, &linked, reclaim)
		return err
	})
	if err != nil {
		return store.Receipt{}, err
	}
	if r.Moved {
		s.noteMoved()
	}
	if r.Retaken {
		s.noteRetaken(x.Player, x.Game, x.Match)
	}
	return r, nil
}

// saveOrReject is the last attempt at a save.
func (s *Service) saveOrReject(ctx context.Context, timeout time.Duration, w write,
	reclaim bool) (leased bool, _ error) {
	r, err := s.save(ctx, timeout, w, reclaim)
	if err != nil || r.Leased {
		return r.Leased, err
	}
	x := w.Save
	final := x.Held || r.Forfeited || r.Outcome == store.SaveTaken
	if final && r.Outcome != store.SaveDeleted && s.unseat(x) {
		r.Outcome = store.SaveTaken
		s.db.Note(database.SaveRejected, "a player has lost progress, and cannot go on with it",
			fmt.Errorf("their save was taken while they had a seat in match %s", x.Match))
	}
	s.count(x, r.Outcome)
	return false, nil
}

// unseat removes a player from a match in which they still have a seat with a lease that has ended, since nothing that
// they do there could be saved. A seat that can yield does that instead. It reports whether there is such a seat.
func (s *Service) unseat(x *store.Save) bool {
	m, lease := s.host.Get(x.Match), uint64(x.Lease)
	if m == nil {
		return false
	}
	i := m.Info()
	k := slices.Index(i.Leases, lease)
	if k < 0 || !holds(i, lease) {
		return false
	}
	// After an error, the next save does this. Revoke would let a purchase end first, whose item must not go into
	// this copy of the save.
	if m.Awaits(i.Present[k : k+1]) {
		_ = m.Yield(lease)
	}
	_, _ = m.Revoke(lease, true)
	return true
}

func (s *Service) count(x *store.Save, outcome store.Outcome) {
	if x.Version == 0 { // it only tests or releases its lease
		return
	}
	s.outcomes[outcome].Add(1)
	if message := warnings[outcome]; message != "" {
		s.cfg.Log.Warn(message, "player", x.Player, "game", x.Game, "match", x.Match)
	}
}
