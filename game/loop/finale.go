package loop

import (
	"cmp"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/finale"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// This file runs the ticks of a closing match. Package finale says whether it closes, and for how long.

const shutdownGrace = 2 * time.Second // the node still has to store the result before its grace period ends

// order plans an end from outside. A match that has ended already keeps its result and its outcome.
func (p *planner) order(why Outcome, e journal.Event) {
	if p.stop != 0 && e.Kind == journal.EventFinish {
		return
	}
	if p.stop == 0 && !p.core.finale.Closing() {
		p.stop = why
	}
	switch {
	case e.Number != 0: // it has its own time to wait
	case why == OverFinished:
		e.Number = finale.Grace(p.core.head.Hz)
	case why == OverShutdown && !p.core.head.World: // a world keeps its calls
		e.Number = ticks(shutdownGrace, p.core.head.Hz)
	}
	p.event(e)
}

// interrupt plans what Match.Interrupt orders.
func (p *planner) interrupt() {
	e := journal.Event{Kind: journal.EventStop, Data: []byte(OverShutdown.String())}
	if p.core.has(behavior.FinalAnswers) {
		e.Number = finale.Grace(p.core.head.Hz)
	}
	p.end(OverShutdown, e)
}

// deferEnd turns the end of a match into its closing, if it has anything to wait for.
func (c *Core) deferEnd() {
	if !c.stopped || !c.finale.DeferEnd(c.finaleFacts(), deserted(c.players)) {
		return
	}
	c.stopped, c.until = false, 0
	if c.finale.On() {
		c.paused, c.cur.closed = false, true
		c.cur.effects |= pending.Sync
	}
}

// drain takes the place of advance in a closing match.
func (c *Core) drain() {
	if !c.finale.On() { // it waits only for its transfers and grants
		stopped := c.stopped // by an operator
		if c.pending.HasAnswers() {
			c.cur.events = slices.DeleteFunc(c.cur.events, fromOutside)
			c.step()
		}
		c.stopped = stopped || !c.pending.AwaitsTransfers()
		return
	}
	withheld := func(e game.Event) bool { return !finale.AfterEnd(e) }
	c.cur.events = slices.DeleteFunc(slices.Concat(c.kept, c.cur.events), withheld) // a pause may have kept leaves
	c.kept = slices.DeleteFunc(c.kept, finale.AfterEnd)
	c.cur.drained = true
	if c.pending.HasAnswers() || slices.ContainsFunc(c.cur.events, finale.ChangesSeats) || c.awaitsSaves() {
		c.step()
	}
	c.stopped = !c.finale.EndTick(c.finaleFacts())
}

// Closing reports whether the match has ended, and only waits for the outcomes of its calls.
func (c *Core) Closing() bool { return c.finale.Closing() && !c.stopped }

// locked reports whether the game or its finale refuses newcomers.
func (m *Match) locked() bool { return m.core.later.locked || m.core.finale.On() && m.core.Closing() }

// dismiss follows a tick of a match that lingers. It tells the players that the match is over, except buyers and those
// who are being transferred. Their seats stay, since those are in its result, and events may still change their saves.
// rows returns the state of that tick.
func (p *planner) dismiss(rows func() *game.Rows) {
	buyers, moving := p.core.buyers(), p.core.pending.Moving()
	for _, s := range p.seats {
		x := p.core.find(s.number)
		if s.dismissed || x == nil || buyers.Awaits(s.number) || slices.Contains(moving, s.number) {
			continue
		}
		s.dismissed = true
		if _, ok := p.out.sink.(Ender); ok {
			seat := x.lastSeat(p.core.tick)
			seat.Over, seat.Rows = true, rows()
			p.out.add(output{kind: outRemoved, seat: seat, text: OverFinished.String(), messages: x.unacknowledged()})
		}
		if s.link != nil {
			p.out.Gone(s.link, GoneOver, OverFinished.String())
			p.connect(s, nil)
			p.grace = cmp.Or(p.grace, p.core.tick+1) // see expire
		}
	}
}
