package host

import (
	"context"
	"errors"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game/loop"
)

// Rename gives a seated player another name if they may change it, and returns once a failover would keep it. It does
// nothing for an empty name, or for a player without a seat. Errors are those of Ask. Any goroutine.
func (m *Match) Rename(ctx context.Context, player, name string) error {
	if name == "" || !m.Config().Game.Renames {
		return nil
	}
	id := m.SeatID(player)
	if !slices.ContainsFunc(m.Info().Roster, func(p loop.Participant) bool { return p.ID == id && p.Name != name }) {
		return nil
	}
	_, err := m.Ask(ctx, func() (<-chan loop.Reply, error) { return m.Match.Rename(id, name) })
	if errors.Is(err, errUncertain) {
		return peers.Unavailable("the match has not answered in time")
	}
	return err
}
