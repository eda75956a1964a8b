package gametest

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// Hears returns the keys of topics that the match hears in its present state, sorted.
func (s *Sim) Hears() []game.TopicKey {
	keys := slices.Clone(s.harness.Hears())
	s.showLog()
	return keys
}

// Deliver queues a publication for the next tick, whose data is value as JSON. It returns an error if the match does
// not hear the key, or for a limit of the server. A Sim does not deliver its own publications; a [Cluster] does.
func (s *Sim) Deliver(to game.TopicKey, value any) error {
	d, err := deliveryOf(to, value)
	if err != nil {
		return err
	}
	s.Hears()
	if err := s.harness.Deliver(d); err != nil {
		return fmt.Errorf("topic %s, key %q: %w", to.Topic, to.Key, err)
	}
	return nil
}

func deliveryOf(to game.TopicKey, value any) (*loop.Delivery, error) {
	p, err := structs.Topic[any]{Name: to.Topic}.Publication(to.Key, value)
	if err != nil {
		return nil, err
	}
	return loop.NewDelivery(p)
}

// Publish has the limits of a server. Package structs calls it; a test wants [Sim.Deliver].
func (s *Sim) Publish(p game.Publication, by hosting.Publisher) error { return s.host.Publish(p, by) }

// DropDelivery has Logged say why the game cannot read a publication. Package structs calls it.
func (s *Sim) DropDelivery(topic string, why error) { s.host.DropDelivery(topic, why) }

// Publish does what a server's own code can: the matches that hear the key get value in the next Step. It returns an
// error if a server would refuse the publication.
func (c *Cluster) Publish(to game.TopicKey, value any) error {
	d, err := deliveryOf(to, value)
	if err == nil {
		c.deliveries = append(c.deliveries, d)
	}
	return err
}

// carryPublications begins a Step. It delivers what has been published since the last one began.
func (c *Cluster) carryPublications() {
	for _, d := range c.deliveries {
		for _, s := range c.Matches {
			_ = s.harness.Deliver(d) // as on a server, it is lost if the match does not hear it, or is flooded
		}
	}
	c.deliveries = nil
}

// notePublication queues one that a match has sent.
func (c *Cluster) notePublication(p game.Publication) {
	if d, err := loop.NewDelivery(p); err == nil { // the match has checked it
		c.deliveries = append(c.deliveries, d)
	}
}

// showPublished follows a tick.
func (s *Sim) showPublished() {
	s.earlierPublished = len(s.Published)
	for _, p := range s.harness.TakePublished() {
		s.Published = append(s.Published, p)
		if s.carry != nil {
			s.carry(p)
		}
	}
}

// publish lets the driver make up a publication now and then.
func (d *driver) publish(s *Sim) {
	typed, ok := structs.Inspect(s.Match)
	if !ok || len(s.Def.Topics) == 0 || !d.rand.Chance(1, 10) {
		return
	}
	if keys := s.Hears(); len(keys) > 0 {
		to := keys[d.rand.IntN(len(keys))]
		p := game.Publication{TopicKey: to, Data: typed.RandomPublication(to.Topic, d.rand)}
		if delivery, err := loop.NewDelivery(p); err == nil { // else the value is too large
			d.do(s, act{kind: actDeliver, delivery: delivery})
		}
	}
}
