package loop

import (
	"encoding/json"
	"slices"

	"github.com/overtime-server/overtime/game"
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
	const dropped = "game event not emitted"
	c := h.c
	list := &c.emitted
	if c.head.Outbox {
		list = &c.progress.Events
	}
	index := 0
	if n := len(*list); n > 0 && (*list)[n-1].Tick == c.tick {
		index = (*list)[n-1].Index + 1
	}
	switch {
	case name == "" || len(name) > game.MaxEventName:
		c.remark(dropped, "the name is %d bytes long, must be 1 to %d", len(name), game.MaxEventName)
	case len(data) > game.MaxEventData:
		c.remark(dropped, "the data of %s is %d bytes, the maximum is %d", name, len(data), game.MaxEventData)
	case len(data) > 0 && !json.Valid(data):
		c.remark(dropped, "the data of %s is not valid JSON", name)
	case index >= c.emitLimit():
		c.remark(dropped, "the maximum is %d events in this tick", c.emitLimit())
	default:
		for len(*list) >= maxEmitted && !(c.head.Outbox && hasRoom(*list, len(data))) {
			if c.head.Outbox {
				c.remark("game events may be lost", "%d are waiting for the webhook's queue", len(*list))
			}
			*list = slices.Delete(*list, 0, 1)
		}
		*list = append(*list, Emitted{c.tick, index, name, slices.Clone(data), c.arrivals.timeline()})
		c.outboxChanged = c.head.Outbox
	}
}

// emitLimit returns how many events this tick may emit. Commands, answers and invocations pile up during an
// interruption and then arrive in one tick, so each of them adds to the limit.
func (c *Core) emitLimit() int {
	if !c.head.Outbox {
		return game.MaxEmits
	}
	causes := 1 + len(c.t.Events) + len(c.t.Answers) + len(c.t.Invocations)
	return min(game.MaxEmits*causes, maxOutboxEvents/2)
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
