package finale

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/internal/running"
)

// Unanswered returns the calls with side effects that a player or the end of the match has waited for in vain.
func (s *State) Unanswered(f Facts) (list []cause.Notice) {
	defer func() { _ = recover() }() // the game may have failed
	w, awaits := hosting.Find[game.Awaiter](f.Game)
	for _, call := range f.Pending.Calls() {
		if toService(call) && !call.ReadOnly && (s.on || awaits && w.AwaitedBy(call.Call) != 0) {
			list = append(list, cause.Notice{Kind: cause.Lost, What: "answer " + call.Service,
				Data: string(call.Request), Why: "the match has ended before the game got it"})
		}
	}
	return list
}

// Unfinished returns the events that are lost because they still wait at the end of the round, or of the match.
func Unfinished(f Facts, now game.Time, matchEnds bool) []cause.Notice {
	w, ok := running.Of(f.Game)
	if !ok {
		return nil
	}
	list := w.Unfinished(f.Tick, now, matchEnds)
	for i := range list {
		list[i].Kind, list[i].Why = cause.Lost, "it still waited when its round or match ended"
	}
	return list
}

// LastGrants returns the refused grants that a match still has when it ends, so that the store can rescue them.
func LastGrants(f Facts) (list []pending.Call) {
	if w, ok := running.Of(f.Game); ok {
		list = f.Pending.LastAttempts(f.Tick, w.KeptGrants())
	}
	return append(list, f.Pending.UnhandledRefusals()...)
}
