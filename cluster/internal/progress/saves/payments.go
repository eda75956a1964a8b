package saves

import (
	"context"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/names"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game/loop"
)

// Outside a world, a grant is added only once its payment is stored, and fails only once that can never be stored.
// Until then the save stays pending in its match, so that the next owner comes to the same decision.

var errUndecided = errors.New("a save waits for the outcome of a grant")

// isPaying reports whether a pending save may have the payment for a pending grant.
func isPaying(i *loop.Info, x loop.Save) bool {
	return !names.IsWorld(i.ID) && slices.ContainsFunc(i.Pending.Calls, func(c loop.Call) bool {
		g, ok := c.Grant()
		return ok && c.Tick <= x.Tick && (g.From == x.ID || slices.Contains(c.Payers, x.ID))
	})
}

// StoreFor is StoreSaves for a grant, which needs only what its tick has changed in the saves that may have paid. After
// ErrLeaseLost, the seats whose payments are not stored can never write their saves again.
func (s *Service) StoreFor(ctx context.Context, m *host.Match, tick uint32, payers []string) error {
	lost := false
	err := s.storeSaves(ctx, m, tick, nil, func(i *loop.Info, x *store.Save) error {
		if changedAt(x) < tick || !slices.Contains(payers, x.Player) {
			return nil
		}
		if err := s.applyFrom(ctx, i, write{Save: x}); err != nil { // the player may have left the other match
			return err
		}
		paid := func(version int64) bool { // an earlier epoch counts only for a grant that is from one
			return uint32(version) >= tick && (tick <= m.First || version >= versionAt(i, tick))
		}
		return s.db.Write(ctx, func(ctx context.Context) error {
			forfeited, err := s.db.Store.Forfeit(ctx, x, paid)
			lost = lost || forfeited && err == nil
			return err
		})
	})
	if err == nil && lost {
		return ErrLeaseLost
	}
	return err
}
