package saves

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/pending"
)

// Each seat gets a new lease on its player's save, and the node revokes the others before. When a player leaves a
// world, their last save is pending even if it has not changed. The node returns the lease when it stores that save.

// Lease returns that of a seated player, or 0.
func (s *State) Lease(number uint32) uint64 {
	if p := s.find(number); p != nil {
		return p.lease
	}
	return 0
}

// PartingLeases returns those of the players who have left, and whose saves the game may still write.
func (s *State) PartingLeases() (leases []uint64) {
	for i := range s.parting {
		leases = append(leases, s.parting[i].lease)
	}
	return leases
}

// Parting returns the seat that such a player has had. A state of an older format has only its number and id.
func (s *State) Parting(number uint32) (seat game.Player, ok bool) {
	if p := findIn(s.parting, number); p != nil {
		return p.seat(), true
	}
	return seat, false
}

func (p *holder) seat() game.Player {
	if p.left != nil {
		return *p.left
	}
	return game.Player{Number: p.number, ID: p.id}
}

// ReturnLeases follows the game's step. The game may write a save when it learns that the player has left, which is a
// tick later after Tick.Kick, and may be much later in a paused match. Until then the player is parting, and the match
// keeps their save and its lease. late and kept are the events that the game has yet to get, unless it has stopped.
func (s *State) ReturnLeases(t *Tick, late, kept []game.Event, stopped bool) (effects pending.Effects) {
	if len(s.parting)+len(t.departed) == 0 {
		return 0
	}
	gone := slices.Concat(s.parting, t.departed)
	s.parting = nil
	for _, p := range gone {
		leaves := func(e game.Event) bool { return e.Kind == game.EventLeave && e.Player == p.number }
		waits := slices.ContainsFunc(late, leaves) || slices.ContainsFunc(kept, leaves)
		switch {
		case p.lease == 0 && p.leave.since == 0:
		case waits && !stopped && !t.Causes.Halted() && t.has(behavior.PartingSaves):
			s.parting = append(s.parting, p)
		case p.leave.since != 0:
			t.notify(cause.Notice{Kind: cause.Lost, What: "leave", Data: p.id, Why: cause.SaveYielded.Error()})
		case t.Head.World:
			t.queueSave(&p)
			effects |= pending.Changed | pending.Sync
		}
	}
	return effects
}
