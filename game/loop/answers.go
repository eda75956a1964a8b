package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/pending"
)

// This file gives the game the answers of its calls and transfers.

// A retry is the Number of a journal.EventRetry, which only v0.4.0 writes: what a tick leaves out when it is run again
// after a panic. Answers that are left out wait for the next tick.
type retry uint32

const (
	retryNone          retry = iota
	retryNoInvocations       // they fail
	retryOneAnswer           // the game gets only the first answer
	retryFailAnswer          // the first answer is replaced by an error; if it is that error, it is dropped
)

// handAnswers moves the answers that have come into the next Step.
func (c *Core) handAnswers() {
	switch c.cur.retry {
	case retryOneAnswer:
		if a, ok := c.pending.TakeFirstAnswer(); ok {
			c.addToStep(&a)
		}
		return
	case retryFailAnswer:
		c.pending.FailFirstAnswer()
		return
	}
	var few [4]pending.Answer // spares most ticks an allocation
	answers, effects := c.pending.TakeAnswers(few[:0], c.facts(), &c.causes)
	c.cur.effects |= effects
	for i := range answers {
		if a := &answers[i]; a.Fate == pending.Delivered {
			c.deliver(a)
		} else {
			c.skipAnswer(a)
		}
	}
}

func (c *Core) deliver(a *pending.Answer) {
	if list, added := c.addToStep(a); added {
		c.causes.Hand(list, a.ID)
	}
	if c.causes.Declined(a.ID) != 0 {
		c.causes.Skipped[a.ID] = a.Detail()
	} else if c.lacksPlayers(a) {
		c.cur.stranded = append(c.cur.stranded, a.Detail())
	}
}

func (c *Core) skipAnswer(a *pending.Answer) {
	c.causes.Skipped[a.ID] = a.Detail()
	if a.Fate == pending.Dropped && a.ID.Kind == cause.Answer {
		c.causes.Unanswered = append(c.causes.Unanswered, a.Answer)
	}
}

// addToStep puts an answer into the list of the next Step that it belongs in. An arrival that has failed has none.
func (c *Core) addToStep(a *pending.Answer) (list cause.List, added bool) {
	t := &c.cur.step
	if a.ID.Kind == cause.Answer {
		t.Answers = append(t.Answers, a.Answer)
		return cause.Answers, true
	}
	x := a.Transfer()
	switch {
	case a.ID.Kind == cause.Outcome:
		r := game.TransferResult{Transfer: game.Transfer{Kind: x.Kind, To: x.To, Data: x.Data}, Err: a.Err}
		for _, p := range x.Players {
			r.Players = append(r.Players, p.Number)
		}
		t.Transferred = append(t.Transferred, r)
		return cause.Transferred, true
	case a.Err == nil:
		t.Arrivals = append(t.Arrivals, c.arrival(&x))
		return cause.Arrivals, true
	}
	c.remark("arrival dropped", "the game could not handle transfer %s from match %s", x.Kind, x.From.Match)
	return 0, false
}

// lacksPlayers reports whether an answer gives the game the data of a transfer after one of its players has gone, so
// that the game cannot put it into their save.
func (c *Core) lacksPlayers(a *pending.Answer) bool {
	if a.ID.Kind == cause.Arrival {
		x := a.Transfer()
		return len(c.arrival(&x).Players) < len(x.Players)
	}
	gone := func(t Traveler) bool {
		_, known := c.presentOrLeaving(t.Number)
		return !known
	}
	return a.GivesBack() && slices.ContainsFunc(a.Transfer().Players, gone)
}

// A staller is a game.Match whose Step can fail or be skipped without a panic, as under overtime dev. The answers of
// such a Step are handed to the next one again, and its calls and notices are dropped.
type staller interface {
	// Stalled reports whether the last Step has left the state as it was before.
	Stalled() bool
}

func (c *Core) stalled() bool {
	s, ok := c.world.(staller)
	return ok && s.Stalled()
}

// callsBeforeStep returns what undoes the next Step's changes of the pending calls, if it can stall.
func (c *Core) callsBeforeStep() (undo pending.Snapshot, mayStall bool) {
	if _, ok := c.world.(staller); !ok {
		return undo, false
	}
	return c.pending.Snapshot(), true
}
