package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/pending"
	"github.com/overtime-server/overtime/game/journal"
)

// Pending is a match's outbox: the work that it has left for its node. An entry is match state until the node confirms
// it, so a node that continues the match does it again. Its contents must not be changed.
type Pending = pending.Pending

// outboxEvent applies an event that only a match with an outbox has.
func (c *Core) outboxEvent(e *journal.Event) (err error) {
	var effects pending.Effects
	switch e.Kind {
	case journal.EventAnswer:
		effects, err = c.pending.Answer(c.facts(), e)
	case journal.EventOwner:
		r := codec.NewReader(e.Data)
		effects = c.pending.ChangeOwner(c.facts(), r.Uint64())
	case journal.EventSpooled:
		effects = c.pending.Spooled(e.Number)
	case journal.EventOffer:
		effects, err = c.pending.Offer(c.facts(), e)
	case journal.EventSettle:
		effects = c.pending.Settle(e)
	case journal.EventSync:
		effects = pending.Sync
	case journal.EventInvoke:
		err = c.noteInvocation(e)
	case journal.EventRetry:
		c.cur.retry = retry(e.Number)
	case journal.EventRevived:
		c.revived = true
	}
	c.cur.effects |= effects
	return err
}

// changedOutbox reports whether the last tick has changed the events or the unanswered calls.
func (c *Core) changedOutbox() bool { return c.cur.effects.Has(pending.Changed) }

// NeedsSync reports whether the last tick has made a call with side effects, or has emitted an event on a node that
// delivers events. A node that keeps the match on its disk should then sync it.
func (c *Core) NeedsSync(deliversEvents bool) bool {
	return c.cur.effects.Has(pending.Sync) ||
		deliversEvents && (len(c.EmittedAfter(c.tick-1)) > 0 || c.pending.EmittedAfter(c.tick-1))
}

// Sync makes the next tick one for which NeedsSync is true, and after which there is a new Info. Errors are ErrOver
// and ErrBusy. Any goroutine.
func (m *Match) Sync() error { return m.put(item{kind: itemSync}) }

// Stored confirms that everything in Info.Pending up to a tick is safe. Errors are ErrOver and ErrBusy.
func (m *Match) Stored(tick uint32) error { return m.put(item{kind: itemStored, number: tick}) }

// Spooled confirms that the events of Info.Pending up to a tick are safe. Errors are ErrOver and ErrBusy. Any
// goroutine.
func (m *Match) Spooled(tick uint32) error { return m.put(item{kind: itemSpooled, number: tick}) }

// withOutbox returns p with the events and the unanswered calls after the last tick.
func (m *Match) withOutbox(p Pending) Pending {
	unanswered := m.core.pending.Unanswered(m.cfg.Owner)
	p.Events = m.core.pending.Events()
	p.Calls = unanswered
	if len(m.core.def.Services) > 0 {
		p.Calls = slices.DeleteFunc(unanswered, m.core.buyers().Delays)
	}
	m.infos.delayed = len(p.Calls) < len(unanswered)
	if len(p.Calls) == 0 {
		p.Calls = nil
	}
	return p
}
