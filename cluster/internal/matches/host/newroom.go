package host

import (
	"context"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/nodes/locator"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// gatherTime is how long a new room keeps its seats for the friends of its creator.
const gatherTime = 30 * time.Second

// unnamedSeats is the most that a room keeps whose creator has named no number of seats. A game's maximum says nothing
// about the size of one group.
const unnamedSeats = 16

// GroupSize returns for how many players a new room keeps seats, with its creator. named is its vocab.MatchSpec.Seats.
func GroupSize(named, seats int) int {
	if named == 0 {
		return min(seats, unnamedSeats)
	}
	return seats
}

// GroupSize is the function GroupSize for this match. Any goroutine.
func (m *Match) GroupSize() int { return m.group }

// KeepsSeatForFriend reports whether the match Gathers, and its group is not complete. Any goroutine.
func (m *Match) KeepsSeatForFriend() bool {
	return m.Gathers() && m.Info().Claimed()+m.Awaited() < m.group
}

// Gathers reports whether the match is a new room whose GroupSize counts as taken on this node, because its creator's
// friends are yet to come. That ends early if it is locked or deserted, or by ReleaseRooms. Any goroutine.
func (m *Match) Gathers() bool {
	i := m.Info()
	if time.Since(i.Started) >= gatherTime || rooms.Code(i.ID) == "" || m.Open() || m.replaced.Load() {
		return false
	}
	return !i.Locked && (i.Entered == 0 || i.Taken > 0 || m.Awaited() > 0)
}

// ReleaseRooms ends Gathers for the rooms that a player has created, so that only their next one keeps seats. A room
// goes on gathering if its node does not answer, or does not know its creator because it has taken the room over.
func (h *Host) ReleaseRooms(ctx context.Context, creator string) {
	locator.Ask(ctx, h.cfg.Locator, h.cfg.Players.IDs(creator),
		func(ctx context.Context, node string, _ []string) (peers.Nothing, error) {
			return peers.Call(ctx, h.cfg.Peers, node, releaseRoomsMethod, creator)
		})
}

func (h *Host) handleReleaseRooms(_ context.Context, _, creator string) (out peers.Nothing, _ error) {
	ids := h.cfg.Players.IDs(creator)
	for _, m := range h.Involving(ids) {
		if slices.Contains(ids, m.Creator()) {
			m.replaced.Store(true)
		}
	}
	return out, nil
}

// Creator returns the player who has got the first seat of a match that has begun on this node, or "". Any goroutine.
func (m *Match) Creator() string {
	if m.First > 0 {
		return ""
	}
	m.reserved.mu.Lock()
	defer m.reserved.mu.Unlock()
	return m.reserved.first
}
