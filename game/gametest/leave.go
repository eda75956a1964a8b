package gametest

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// Leave removes a player from the match. As on a server, a player whose command waits for a service, or may be about
// to, is only disconnected at first. They leave in the tick after the answer, or at the limit of [game.Awaiter].
func (s *Sim) Leave(player uint32) {
	i := s.index(player)
	if i < 0 || s.Players[i].Spectator || !s.mayAwait(player) {
		s.remove(player)
		return
	}
	s.Drop(player)
	s.leaving = append(s.leaving, player)
}

// finishLeaves removes the players who have left, and wait no more.
func (s *Sim) finishLeaves() {
	s.leaving = slices.DeleteFunc(s.leaving, func(player uint32) bool {
		if p := s.Player(player); p == nil || p.Online { // they are gone, or have come back
			return true
		}
		if s.mayAwait(player) {
			return false
		}
		s.remove(player)
		return true
	})
}

// mayAwait reports whether a player waits for a call, or the next tick has a command of theirs that may make one.
func (s *Sim) mayAwait(player uint32) bool {
	if _, ok := hosting.Find[game.Awaiter](s.Match); !ok || len(s.Def.Services) == 0 {
		return false
	}
	return s.awaited([]uint32{player}, s.called) || slices.ContainsFunc(s.events, func(e game.Event) bool {
		return e.Kind == game.EventCommand && e.Player == player
	})
}

// delaysTransfer reports whether a player of the oldest transfer waits for a call that was made before it.
func (s *Sim) delaysTransfer() bool {
	last := s.called
	if len(s.transferNumbers) == len(s.Transfers) {
		last = s.transferNumbers[0]
	}
	return !s.over() && s.awaited(s.Transfers[0].Players, last)
}

// awaited reports whether any of some players waits for a recent call, up to a number, whose answer the game has yet to
// get.
func (s *Sim) awaited(players []uint32, last int) bool {
	w, ok := hosting.Find[game.Awaiter](s.Match)
	purchase := calls.PurchaseTicks(s.Def.Saves, s.Setup.Hz)
	keeps := func(call game.Call, tick uint32) bool {
		return ok && calls.KeepsSeat(&call, s.Tick-tick, purchase, s.Setup.Hz) &&
			slices.Contains(players, w.AwaitedBy(call))
	}
	for i, c := range s.Calls {
		if (len(s.callNumbers) != len(s.Calls) || s.callNumbers[i] <= last) && keeps(c.Call, c.Tick) {
			return true
		}
	}
	return slices.ContainsFunc(s.answers, func(a answer) bool { return a.call <= last && keeps(a.Call, a.tick) })
}
