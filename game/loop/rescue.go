package loop

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/journal"
)

// When a match ends, the refused grants that it still has are pending again, so that the store can rescue them. A power
// loss can undo that end. So a match that continues asks the store under the same keys before it acts on them.

// tracksRefusals is false for a world, whose end is stored first.
func (c *Core) tracksRefusals() bool { return c.has(journal.Format8) && !c.head.World }

// refusedByStore reports whether a call is a grant whose refusal has a code, and so follows a stored payment.
func (c *Call) refusedByStore() bool {
	return c.Service == game.GrantService && c.status == callRefused && c.code != 0
}

// attempt returns the Repeats of a call that repeats this one.
func (c *Call) attempt() string { return fmt.Sprintf("%x-%d-%d", c.Owner, c.Number, c.Tick) }

// answerOf is Call.answer, with what the game needs to keep a refused grant.
func (c *Core) answerOf(call *Call) game.Answer {
	a := call.answer()
	if err, ok := a.Err.(calls.Error); ok && call.refusedByStore() && c.tracksRefusals() {
		err.Attempt = call.attempt()
		a.Err, c.mustSync, c.lastRefusal = err, true, c.tick
	}
	return a
}

// MarkRepeat implements cause.Calls.
func (h host) MarkRepeat(attempt string) {
	h.c.progress.Calls[len(h.c.progress.Calls)-1].Repeats = attempt
}

// unhandledRefusals returns the grants that the store has refused since the last Step, as during a pause.
func (c *Core) unhandledRefusals() (list []Call) {
	for _, call := range c.progress.Calls {
		if call.refusedByStore() {
			call.Paid, call.stored = true, nil
			list = append(list, call)
		}
	}
	return list
}

// reopenRefusals has a new owner send the unhandledRefusals again.
func (c *Core) reopenRefusals() {
	for i := range c.progress.Calls {
		if call := &c.progress.Calls[i]; call.refusedByStore() && c.tracksRefusals() {
			call.status, call.reply, call.code = callWaiting, nil, 0
			call.Paid, call.Payers, c.outboxChanged = true, nil, true
		}
	}
}

// keptGrants returns the last attempts at the grants that the game keeps. They wait for the sync of their refusals,
// or a power loss could bring back the refused calls besides them.
func (c *Core) keptGrants() (list []Call) {
	w, ok := running.Of(c.world)
	if !ok {
		return nil
	}
	pending := map[string]bool{} // after a failed restore, the calls may be older than the game's state
	for i := range c.progress.Calls {
		pending[c.progress.Calls[i].attempt()] = true
	}
	for k, g := range w.KeptGrants() {
		if !pending[g.Repeats] {
			list = append(list, Call{Call: g.Call, Number: c.progress.lastCall + uint32(k) + 1,
				Tick: min(c.lastRefusal, c.tick), Paid: true, Refund: g.Refund, Repeats: g.Repeats})
		}
	}
	return list
}
