package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/pending"
)

// Emitted is an event of game.Tick.Emit.
type Emitted = pending.Emitted

// Emit implements game.Host.
func (h host) Emit(name string, data []byte) {
	emit := h.c.emitRecent
	if h.c.head.Outbox {
		emit = h.c.emitPending
	}
	if err := emit(name, data); err != nil {
		h.c.remark("game event not emitted", "%v", err)
	}
}

func (c *Core) emitPending(name string, data []byte) error {
	effects, crowd, err := c.pending.Emit(c.tick, name, data, calls.EmitLimit(&c.cur.step))
	c.cur.effects |= effects
	if crowd > 0 {
		c.remark("game events may be lost", "%d are waiting for the webhook's queue", crowd)
	}
	return err
}

// emitRecent is for a match without an outbox, whose events are no match state.
func (c *Core) emitRecent(name string, data []byte) error {
	e, err := c.pending.NewEvent(c.emitted, c.tick, name, data, game.MaxEmits)
	if err != nil {
		return err
	}
	if len(c.emitted) == pending.MaxEmitted {
		c.emitted = slices.Delete(c.emitted, 0, 1)
	}
	c.emitted = append(c.emitted, e)
	return nil
}

// EmittedAfter returns the recent events of later ticks, oldest first. The slice is valid until the next Apply. A
// match with an outbox has its events in Info.Pending instead.
func (c *Core) EmittedAfter(tick uint32) []Emitted {
	i := len(c.emitted)
	for i > 0 && c.emitted[i-1].Tick > tick {
		i--
	}
	return c.emitted[i:]
}

// emit passes on the events of the ticks that have been released.
func (m *Match) emit(released uint32) {
	if m.cfg.Emit == nil {
		return
	}
	for _, e := range m.core.EmittedAfter(m.emitted) {
		if e.Tick <= released {
			m.emitted = e.Tick
			m.cfg.Emit(e)
		}
	}
}
