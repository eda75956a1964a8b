package loop

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// followTopics panics if the game changes its state when it is asked what it hears. No standby would do the same.
func (h *Harness) followTopics(rec *journal.Record) {
	c := h.core
	if len(c.def.Topics) == 0 {
		h.m.followTopics(rec)
		return
	}
	before := c.Hash()
	h.m.followTopics(rec)
	c.savedFor = 0
	if c.Hash() != before {
		panic("Rules.Topics has changed the state, which it must only read")
	}
}

// Hears asks the game which keys it hears now, and returns them sorted. The list must not be changed.
func (h *Harness) Hears() []game.TopicKey {
	h.m.askTopics()
	return h.m.topics.heard
}

// Deliver is Match.Deliver.
func (h *Harness) Deliver(d *Delivery) error { return h.m.Deliver(d) }

// TakePublished returns what the game has published since the last call.
func (h *Harness) TakePublished() []game.Publication {
	t := &h.m.topics
	published := t.unreleased
	t.unreleased, t.ticks = nil, nil
	return published
}
