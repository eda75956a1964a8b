package loop

import (
	"cmp"
	"math"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// A player whose command waits for a service keeps their seat for a moment, so that the answer's handler can still
// change their save. That delays their leave, their transfer, and their removal for another match.

// awaits reports whether a player waits for a recent call whose number is below a limit.
func (c *Core) awaits(player, below uint32) bool {
	defer func() { _ = recover() }() // nobody waits if the game panics; it is called outside of ticks
	w, ok := hosting.Find[game.Awaiter](c.world)
	if !ok {
		return false
	}
	for call := range c.pending.Recent(c.facts(), below) {
		if w.AwaitedBy(call) == player {
			return true
		}
	}
	return false
}

// delays reports whether a call is a stage of a transfer that the node must not start yet. Only earlier calls count, so
// one that has started is never held back again.
func (c *Core) delays(call Call) bool {
	waits := func(t Traveler) bool { return c.awaits(t.Number, call.Number) }
	return len(c.def.Services) > 0 && slices.ContainsFunc(pending.Departing(&call.Call), waits)
}

// mayAwait reports whether a player waits for a call, or the record has a command of theirs that may make one.
func (p *planner) mayAwait(s *seatOf) bool {
	if _, ok := hosting.Find[game.Awaiter](p.core.world); !ok || len(p.core.def.Services) == 0 {
		return false
	}
	known := p.core.find(s.number)
	return known != nil && known.command != s.command || p.core.awaits(s.number, math.MaxUint32)
}

// giveUpSeat takes the link of a player who leaves, and their seat unless they wait for a call.
func (p *planner) giveUpSeat(s *seatOf) {
	if !p.mayAwait(s) {
		p.connect(s, nil)
		p.leave(s, "left")
		return
	}
	p.drop(s)
	p.leavers = append(p.leavers, s)
}

// evict removes a player, at once unless they wait for a call.
func (p *planner) evict(s *seatOf, why string) {
	switch {
	case !p.mayAwait(s):
		p.kick(s.id, []byte(why), false)
	case s.link != nil:
		p.owed = append(p.owed, output{link: s.link, text: why})
		p.giveUpSeat(s)
	case !slices.Contains(p.leavers, s):
		p.leavers = append(p.leavers, s)
	}
}

// finishLeaves lets those go who have given up their seats, and wait no more.
func (p *planner) finishLeaves() {
	p.leavers = slices.DeleteFunc(p.leavers, func(s *seatOf) bool {
		if p.ids[s.id] != s || !s.away { // they are gone, or have come back
			return true
		}
		if p.mayAwait(s) {
			return false
		}
		p.leave(s, "left")
		return true
	})
}

// end stops the match with an event. A match without behavior.FinalAnswers cannot wait for its services after that. So
// an operator's end is held back while a player waits for a call, and no command is taken meanwhile.
func (p *planner) end(why Outcome, e journal.Event) {
	switch {
	case p.core.has(behavior.FinalAnswers):
		p.order(why, e)
	case p.stop != 0:
	case why == OverFinished && !p.core.holds() && slices.ContainsFunc(p.seats, p.mayAwait):
		p.ending = cmp.Or(p.ending, &e)
	default:
		p.stop, p.ending = why, nil
		p.event(e)
	}
}

// Awaits reports whether a player with one of some ids would keep their seat for a call now. It waits for the tick that
// is running, if any. Any goroutine but the match's.
func (m *Match) Awaits(ids []string) (waits bool) {
	if len(m.cfg.Game.Services) == 0 {
		return false
	}
	_ = m.Look(func(uint32, game.Match) { // nobody waits in a match that is over
		for _, id := range ids {
			p := m.core.findID(id)
			waits = waits || p != nil && m.core.awaits(p.number, math.MaxUint32)
		}
	})
	return waits
}
