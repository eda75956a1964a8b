package loop

import (
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/prefetch"
)

// addMemory adds what every tick uses, besides what the core and the sink prefetch themselves.
func (m *Match) addMemory(s *prefetch.Set) {
	s.Add(m)
	s.Add(m.sink)
	s.Add(m.infos.newest)
	prefetch.AddList(s, m.inbox.memory())
	prefetch.AddList(s, m.items)
	s.AddWithParts(&m.plan)
	for _, seat := range m.plan.seats {
		s.Add(seat)
		prefetch.AddList(s, seat.samples.buf)
	}
	s.AddWithParts(&m.before)
	s.AddWithParts(&m.core.saved) // the two take turns
	s.AddWithParts(m.rows)
	for _, b := range m.rows.Blocks() {
		s.Add(b)
	}
}

// memory returns the list that put appends to, which must not be read.
func (b *inbox) memory() []item {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.items
}

// addMemory adds what applying a record and saving the state use.
func (c *Core) addMemory(s *prefetch.Set) {
	s.AddWithParts(c)
	if world, ok := running.Of(c.world); ok {
		world.AddMemory(s)
	} else {
		s.Add(c.world)
	}
	for _, p := range c.players {
		s.AddWithParts(p)
	}
}
