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
}

// maxEmitted is how many events a core keeps. Older ones give way.
const maxEmitted = 256

// Emit implements game.Emitter.
func (h host) Emit(name string, data []byte) {
	const dropped = "game event not emitted"
	c := h.c
	list := &c.emitted
	if c.head.Outbox {
		list = &c.progress.Events
	}
	switch index := len(eventsAfter(*list, c.tick-1)); {
	case name == "" || len(name) > game.MaxEventName:
		c.remark(dropped, "the name is %d bytes long, must be 1 to %d", len(name), game.MaxEventName)
	case len(data) > game.MaxEventData:
		c.remark(dropped, "the data of %s is %d bytes, the maximum is %d", name, len(data), game.MaxEventData)
	case len(data) > 0 && !json.Valid(data):
		c.remark(dropped, "the data of %s is not valid JSON", name)
	case index >= game.MaxEmits:
		c.remark(dropped, "the maximum is %d events per tick", game.MaxEmits)
	default:
		if len(*list) == maxEmitted {
			*list = slices.Delete(*list, 0, 1)
			if c.head.Outbox {
				c.remark("game events may be lost", "more than %d are waiting for the webhook's queue", maxEmitted)
			}
		}
		*list = append(*list, Emitted{c.tick, index, name, slices.Clone(data)})
		c.outboxChanged = c.head.Outbox
	}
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
func (m *Match) emit() {
	if m.cfg.Emit == nil {
		return
	}
	events := m.core.EmittedAfter(m.emitted)
	if len(events) == 0 {
		return
	}
	released := m.released()
	for _, e := range events {
		if e.Tick <= released {
			m.emitted = e.Tick
			m.cfg.Emit(e)
		}
	}
}
