package saves

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
)

// The store refuses grants for ids that it does not know, because it cannot tell a newcomer from a typing mistake. So
// it learns of each player whom the node has identified, since they may pay before their first match.

// Introduce tells the store of a player whose token the node has verified. During an outage, the spool does.
func (s *Service) Introduce(ctx context.Context, player string) {
	if s.introduced.get(player) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, visitTimeout+s.db.Allowance())
	defer cancel()
	err := s.db.Briefly(ctx, func(ctx context.Context) error { return s.db.Store.Introduce(ctx, player) })
	if err != nil {
		_, err = s.spool.put(write{Guest: player, Time: time.Now().UnixNano()})
	}
	s.introduced.update(player, func(bool) bool { return err == nil })
}

// AwaitIntroduction writes what the spool has to tell the store of a player. Its errors are those of a query.
func (s *Service) AwaitIntroduction(ctx context.Context, player string) error {
	if player == "" || s.spool.get(write{Guest: player}.key()) == nil {
		return nil
	}
	return s.applyGuest(ctx, database.Timeout, player)
}

// Knows is store.Store.Knows, and includes what the spool has. Its errors are those of a query.
func (s *Service) Knows(ctx context.Context, player string) (known bool, err error) {
	if err := s.AwaitIntroduction(ctx, player); err != nil {
		return false, err
	}
	owner := s.Owner(ctx, player)
	err = s.db.Read(ctx, func(ctx context.Context) (err error) {
		known, err = s.db.Store.Knows(ctx, player, owner)
		return err
	})
	return known && err == nil, err
}

func (s *Service) applyGuest(ctx context.Context, timeout time.Duration, player string) error {
	return s.db.WriteWithin(ctx, timeout, func(ctx context.Context) error {
		if err := s.db.Store.Introduce(ctx, player); err != nil {
			return err
		}
		return s.db.Store.Touch(ctx, player)
	})
}
