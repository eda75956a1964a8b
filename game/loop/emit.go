package loop

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
)

// Emitted is an event of game.Tick.Emit.
type Emitted struct {
	Tick  uint32
	Index int // among the events of its tick, from 0
	Name  string
	Data  []byte // JSON or nil; must not be changed

	// Timeline is 0 until a world is put back, and rises whenever it is, because its ticks then come again.
	Timeline uint32
}

// How many events a core keeps. Older ones give way.
const (
	maxEmitted = 256
	// An outbox keeps more of them, if they are small.
	maxOutboxEvents = 2048
	maxOutboxBytes  = maxEmitted * game.MaxEventData
)

// Emit implements game.Emitter.
func (h host) Emit(name string, data []byte) {
	c := h.c
	list := &c.emitted
	if c.head.Outbox {
		list = &c.progress.Events
	}
	index := 0
	if n := len(*list); n > 0 && (*list)[n-1].Tick == c.tick {
		index = (*list)[n-1].Index + 1
	}
	limit := game.MaxEmits
	if c.head.Outbox {
		limit = calls.EmitLimit(&c.t)
	}
	if err := calls.AdmitEmit(name, data, index, limit); err != nil {
		c.remark("game event not emitted", "%v", err)
		return
	}
	for len(*list) >= maxEmitted && !(c.head.Outbox && hasRoom(*list, len(data))) {
		if c.head.Outbox {
			c.remark("game events may be lost", "%d are waiting for the webhook's queue", len(*list))
		}
		*list = slices.Delete(*list, 0, 1)
	}
	*list = append(*list, Emitted{c.tick, index, name, slices.Clone(data), c.arrivals.timeline()})
	c.outboxChanged = c.head.Outbox
}

// hasRoom reports whether an outbox can take another event with so many bytes of data.
func hasRoom(events []Emitted, size int) bool {
	for _, e := range events {
		size += len(e.Data)
	}
	return len(events) < maxOutboxEvents && size <= maxOutboxBytes
}

// EmittedAfter returns the recent events of later ticks, oldest first. The slice is valid until the next Apply. A
// match with an outbox has its events in Info.Pending instead.
func (c *Core) EmittedAfter(tick uint32) []Emitted { return eventsAfter(c.emitted, tick) }

func eventsAfter(list []Emitted, tick uint32) []Emitted {
	i := len(list)
	for i > 0 && list[i-1].Tick > tick {
		i--
	}
	return list[i:]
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
