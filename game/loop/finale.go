package loop

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// A match that ends with open calls is closing, whoever has ended it. Its result and its scores are fixed, and the game
// gets only answers and leaves, so that a purchase still reaches its save.

// finale is the state of a closing match, with behavior.FinalAnswers.
type finale struct {
	on       bool
	ordered  bool   // the end has come from outside, and waits for no transfer or grant
	deserted bool   // no person had a seat at the end
	left     uint32 // ticks for which it still waits for services
	scores   []PlayerScore
}

// An order is what a tick's journal.EventStop and journal.EventFinish ask for.
type order struct {
	given bool
	grace uint32 // ticks for which the match may wait for services
}

const (
	finalGrace    = calls.MaxAwaitSeconds * time.Second
	shutdownGrace = 2 * time.Second // the node still has to store the result before its grace period ends
)

// order plans an end from outside. A match that has ended already keeps its result and its outcome.
func (p *planner) order(why Outcome, e journal.Event) {
	if p.stop != 0 && e.Kind == journal.EventFinish {
		return
	}
	if p.stop == 0 && !p.core.closing {
		p.stop = why
	}
	switch {
	case why == OverFinished:
		e.Number = ticks(finalGrace, p.core.head.Hz)
	case why == OverShutdown && !p.core.head.World: // a world keeps its calls
		e.Number = ticks(shutdownGrace, p.core.head.Hz)
	}
	p.event(e)
}

// noteOrder applies a journal.EventStop or a journal.EventFinish.
func (c *Core) noteOrder(e *journal.Event) {
	if e.Kind == journal.EventFinish && !c.finale.on {
		c.end(e.Data)
		if !c.has(behavior.FinalAnswers) {
			c.kept = nil
		}
	}
	if o := &c.cur.order; !o.given || e.Number < o.grace {
		*o = order{given: true, grace: e.Number}
	}
	c.stopped = true
}

// deferEnd turns the end of a match into its closing, if it has anything to wait for.
func (c *Core) deferEnd() {
	if !c.stopped || c.finale.on {
		return
	}
	if !c.has(behavior.FinalAnswers) {
		if !c.cur.order.given && c.pending.AwaitsTransfers() {
			c.stopped, c.closing, c.until = false, true, 0
		}
		return
	}
	f := finale{on: true, left: ticks(finalGrace, c.head.Hz), deserted: c.deserted()}
	f.obey(c.cur.order)
	if c.delaysEnd(&f) {
		c.finale, c.until = f, 0
		c.stopped, c.paused = false, false
		c.closing, c.cur.closed = true, true
		c.cur.effects |= pending.Sync
	}
}

func (f *finale) obey(o order) {
	if o.given {
		f.ordered, f.left = true, min(f.left, o.grace)
	}
}

// delaysEnd reports whether a match that has ended still waits.
func (c *Core) delaysEnd(f *finale) bool {
	return !f.ordered && c.pending.AwaitsTransfers() ||
		f.left > 0 && slices.ContainsFunc(c.pending.Calls(), toService) && hosting.TakesFinalAnswers(&c.def, c.world)
}

// toService reports whether a call is to one of the game's own services.
func toService(c Call) bool { return c.Service != TransferService && !calls.BuiltIn(&c.Call) }

// drain takes the place of advance in a closing match.
func (c *Core) drain() {
	f := &c.finale
	if !f.on { // it waits only for its transfers and grants
		stopped := c.stopped // by an operator
		if c.pending.HasAnswers() {
			c.cur.events = slices.DeleteFunc(c.cur.events, fromOutside)
			c.step()
		}
		c.stopped = stopped || !c.pending.AwaitsTransfers()
		return
	}
	f.obey(c.cur.order)
	withheld := func(e game.Event) bool { return !hosting.AfterEnd(e) }
	c.cur.events = slices.DeleteFunc(slices.Concat(c.kept, c.cur.events), withheld) // a pause may have kept leaves
	c.kept = slices.DeleteFunc(c.kept, hosting.AfterEnd)
	c.cur.drained = true
	if c.pending.HasAnswers() || slices.ContainsFunc(c.cur.events, hosting.ChangesSeats) {
		c.step()
	}
	f.left -= min(f.left, 1)
	c.stopped = !c.delaysEnd(f)
}

// fixScores ends the tick in which a match has begun to close. A game that panics over its scores has none.
func (c *Core) fixScores() {
	defer func() { _ = recover() }()
	c.finale.scores = c.named(c.Scores())
}

// Closing reports whether the match has ended, and only waits for the outcomes of its calls.
func (c *Core) Closing() bool { return c.closing && !c.stopped }

// locked reports whether the game or its finale refuses newcomers.
func (c *Core) locked() bool { return c.later.locked || c.finale.on && c.Closing() }

// unanswered returns the calls with side effects that a player or the end of the match has waited for in vain.
func (c *Core) unanswered() (list []Notice) {
	defer func() { _ = recover() }() // the game may have failed
	w, awaits := hosting.Find[game.Awaiter](c.world)
	for _, call := range c.pending.Calls() {
		if toService(call) && !call.ReadOnly && (c.finale.on || awaits && w.AwaitedBy(call.Call) != 0) {
			list = append(list, Notice{Kind: NoticeLost, What: "answer " + call.Service, Data: string(call.Request),
				Why: "the match has ended before the game got it"})
		}
	}
	return list
}

// forget takes the name of a deleted player out of the scores.
func (f *finale) forget(id string) {
	for i := range f.scores {
		if s := &f.scores[i]; s.ID == id {
			s.ID, s.Name = "", ""
		}
	}
}

func (c *Core) appendFinale(b []byte) []byte {
	f, le := &c.finale, binary.LittleEndian
	if !f.on {
		return b
	}
	b = le.AppendUint32(append(b, codec.Flags(f.on, f.ordered, f.deserted)), f.left)
	b = le.AppendUint32(b, uint32(len(f.scores)))
	for _, s := range f.scores {
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, s.Player), s.Team), uint32(s.Points))
		b = codec.AppendText(codec.AppendText(b, s.ID), s.Name)
	}
	return b
}

func (c *Core) loadFinale(r *codec.Reader) {
	var f finale
	r.Flags(&f.on, &f.ordered, &f.deserted)
	f.left = r.Uint32()
	for n := r.Count(20); n > 0; n-- {
		f.scores = append(f.scores,
			PlayerScore{Player: r.Uint32(), Team: r.Uint32(), Points: int32(r.Uint32()), ID: r.Text(), Name: r.Text()})
	}
	r.Require(!f.on || c.closing)
	c.finale = f
}
