package loop

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/finale"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// A player whose command waits for a service keeps their seat and its save, so that the answer's handler can still
// change that. It delays their leave, their transfer, the end of their seat hold, and their entry into another match.

// EvictedText is what a player reads who has lost their seat because another match needs their save.
const EvictedText = "you have entered another match"

// buyers tells who waits for a call after the last tick.
func (c *Core) buyers() pending.Buyers {
	return c.pending.Buyers(c.facts(), c.world, c.storesSaves(), c.paused)
}

// mayAwait reports whether a player waits for a call, or the record has a command of theirs that may make one.
func (p *planner) mayAwait(s *seatOf) bool { return p.mayAwaitWithin(s, p.core.buyers()) }

// delaysOldEnd is mayAwait for the end of a match, which waits no longer for a purchase than for other calls.
func (p *planner) delaysOldEnd(s *seatOf) bool {
	return p.mayAwaitWithin(s, p.core.buyers().Within(finale.Grace(p.core.head.Hz)))
}

func (p *planner) mayAwaitWithin(s *seatOf, buyers pending.Buyers) bool {
	if _, ok := hosting.Find[game.Awaiter](p.core.world); !ok || len(p.core.def.Services) == 0 {
		return false
	}
	return p.hasCommand(s) || buyers.Awaits(s.number)
}

// hasCommand reports whether the record has a command of a player, or its tick runs one that has waited.
func (p *planner) hasCommand(s *seatOf) bool {
	known := p.core.find(s.number)
	if known == nil { // they join in this record
		return s.command != 0
	}
	return known.command != s.command || p.hasPostponed(s)
}

// giveUpSeat takes the link of a player who leaves, and their seat unless they wait for a call, or their last
// commands for a record with room.
func (p *planner) giveUpSeat(s *seatOf) {
	var last commandQueue
	if slices.ContainsFunc(s.waiting.data, isLarge) && p.ending == nil {
		last = s.waiting
	}
	if len(last.data) == 0 && !p.mayAwait(s) {
		p.connect(s, nil)
		p.leave(s, "left")
		return
	}
	p.drop(s)
	s.waiting = last
	p.leavers = append(p.leavers, s)
}

// evict removes a player for another match, once their commands have replies. No further one is taken meanwhile.
func (p *planner) evict(s *seatOf) {
	switch {
	case s.evicted != 0:
	case !p.core.has(behavior.RepliesBeforeEviction):
		p.evictUnanswered(s)
	case p.hasCommand(s) || p.mayAwait(s):
		s.evicted, s.waiting = p.rec.Tick, commandQueue{}
		p.leavers = append(p.leavers, s)
	default:
		p.evictNow(s)
	}
}

// evictUnanswered is evict without behavior.RepliesBeforeEviction: the link closes at once.
func (p *planner) evictUnanswered(s *seatOf) {
	switch {
	case !p.mayAwait(s):
		p.evictNow(s)
	case s.link != nil:
		p.owed = append(p.owed, output{link: s.link, text: EvictedText})
		p.giveUpSeat(s)
	case !slices.Contains(p.leavers, s):
		p.leavers = append(p.leavers, s)
	}
}

func (p *planner) evictNow(s *seatOf) {
	p.evicted = append(p.evicted, s.number)
	p.kick(s.id, []byte(EvictedText), false)
}

// finishLeaves lets those go who have given up their seats or are evicted, and wait no more.
func (p *planner) finishLeaves() {
	p.leavers = slices.DeleteFunc(p.leavers, func(s *seatOf) bool {
		switch {
		case p.ids[s.id] != s || !s.away && s.evicted == 0: // they are gone, or have come back
		case len(s.waiting.data) > 0:
			return false
		case s.evicted == p.rec.Tick || p.mayAwait(s) && s.evicted == 0 || p.core.buyers().Awaits(s.number):
			return false
		case s.evicted != 0:
			p.evictNow(s)
		default:
			p.leave(s, "left")
		}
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
	case why == OverFinished && !p.core.holds() && slices.ContainsFunc(p.seats, p.delaysOldEnd):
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
			waits = waits || p != nil && m.core.buyers().Awaits(p.number)
		}
	})
	return waits
}
