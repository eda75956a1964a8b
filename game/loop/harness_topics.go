package loop

import "github.com/overtime-server/overtime/game"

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
