package scheduler

import (
	"context"
	"errors"
	"fmt"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/memory"
	"github.com/overtime-server/overtime/cluster/internal/peers"
)

// Placements is how often a match is placed before it fails for lack of memory. In a burst, a node can run out after it
// has kept room, because a match's size is known only once it has started.
const Placements = 4

var errMemory = fmt.Errorf("%w: %w; try again later, or add memory or a node", admin.ErrFull, memory.ErrShort)

// Admit is memory.Budget.Admit with the errors admin.ErrFull and admin.ErrUnreachable. After those, no room is kept for
// the match any more.
func (s *Scheduler) Admit(ctx context.Context, match string) (done func(), err error) {
	if done, err = s.cfg.Memory.Admit(ctx); err == nil {
		return done, nil
	}
	s.unreserve(match)
	if errors.Is(err, memory.ErrShort) {
		return nil, errMemory
	}
	return nil, peers.Unavailable("timed out waiting for other matches to start")
}

// lacksMemory reports whether there is none for a new match, or for one that runs on another node.
func (s *Scheduler) lacksMemory(in roomRequest, isNew bool) bool {
	if isNew {
		return s.cfg.Memory.CheckNew() != nil
	}
	return !s.hasMemory(in, false)
}

// hasMemory reports whether there is memory for a match of another node. Once the match has a place here, hold keeps
// the memory, unless a concurrent request has taken it.
func (s *Scheduler) hasMemory(in roomRequest, hold bool) bool {
	if in.Move {
		return s.cfg.Memory.CheckMove(in.Match, in.Bytes, hold) == nil
	}
	return s.cfg.Memory.CheckCopy(in.Match, in.Bytes, hold) == nil
}

// expectPlayers keeps memory for the players of the copies here, as if those were average matches of the cluster.
func (s *Scheduler) expectPlayers() {
	var players, matches float64
	for _, x := range s.peers.Staying() {
		players, matches = players+float64(x.Load.Players), matches+float64(x.Load.Matches)
	}
	s.cfg.Memory.ExpectPlayers(int(players * min(1, float64(s.cfg.Copies())/max(1, matches))))
}
