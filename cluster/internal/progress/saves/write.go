package saves

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/store"
)

// warnings say why a save is not stored. That a seated player is deleted is normal.
var warnings = map[store.Outcome]string{
	store.SaveDeferred: "save deferred: the player has entered another match",
	store.SaveTaken:    "save rejected: another match or a route has taken it",
}

// save writes a save. If that had the lease, it counts and remembers it.
func (s *Service) save(ctx context.Context, timeout time.Duration, x *store.Save, reclaim bool) (store.Receipt, error) {
	r, err := s.writeSave(ctx, timeout, x, reclaim)
	if r.Leased {
		s.count(x, r.Outcome)
		s.announce(x)
		s.confirmed.note(x)
	}
	return r, err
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
func (s *Service) saveOrReject(ctx context.Context, timeout time.Duration, x *store.Save, reclaim bool) error {
	r, err := s.save(ctx, timeout, x, reclaim)
	if err != nil || r.Leased {
		return err
	}
	if (x.Held || r.Forfeited) && r.Outcome != store.SaveDeleted && s.unseat(x) {
		r.Outcome = store.SaveTaken
	}
	s.count(x, r.Outcome)
	return nil
}

// unseat removes a player from a match in which they still have a seat with a lease that has ended, since nothing that
// they do there could be saved. It reports whether there is such a seat.
func (s *Service) unseat(x *store.Save) bool {
	m := s.host.Get(x.Match)
	if m == nil || !slices.Contains(m.Info().Leases, uint64(x.Lease)) {
		return false
	}
	_, _ = m.Revoke(uint64(x.Lease), true) // or else the next save does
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
