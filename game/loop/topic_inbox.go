package loop

import (
	"errors"
	"slices"
	"sync"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// ErrNotHeard is the error of Match.Deliver for a key that the match does not hear.
var ErrNotHeard = errors.New("the match does not hear that key")

// keyRate is the weight of the deliveries for one key that a match takes in a second, and that may wait. All keys of a
// topic together have twice as much, so that a flood on one leaves room for the others.
const keyRate = game.PublishRate

// topicInbox has the deliveries that wait for a match, apart from its other events. Safe for concurrent use.
type topicInbox struct {
	mu      sync.Mutex // guards the following, and all shares
	heard   map[game.TopicKey]*keyShare
	topics  map[string]*share // of all that have been heard, which are among game.Def.Topics
	waiting []waitingDelivery // oldest first

	taken []*Delivery // by the last record that could have any; owned by the match's goroutine
}

// A share is how much of an inbox a key or a topic is using, by weight.
type share struct {
	waiting int
	taken   int // by the record of tick
	tick    uint32

	suspended uint32 // of a topic: before this tick, its deliveries are dropped
}

// takenBy returns what the record of a tick has taken so far.
func (s *share) takenBy(tick uint32) int {
	if s.tick != tick {
		s.tick, s.taken = tick, 0
	}
	return s.taken
}

func (s *share) take(weight int) {
	s.waiting -= weight
	s.taken += weight
}

type keyShare struct {
	share
	topic *share
}

type waitingDelivery struct {
	*Delivery
	of *keyShare
}

// hear replaces the keys. What waits for others is dropped, since the game may have a reason to keep it from them.
func (b *topicInbox) hear(keys []game.TopicKey) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.topics == nil {
		b.topics = map[string]*share{}
	}
	heard := make(map[game.TopicKey]*keyShare, len(keys))
	for _, k := range keys {
		if b.topics[k.Topic] == nil {
			b.topics[k.Topic] = new(share)
		}
		heard[k] = b.heard[k]
		if heard[k] == nil {
			heard[k] = &keyShare{topic: b.topics[k.Topic]}
		}
	}
	b.heard = heard
	b.waiting = slices.DeleteFunc(b.waiting, func(d waitingDelivery) bool {
		if heard[d.key] != nil {
			return false
		}
		d.of.topic.waiting -= d.weight
		return true
	})
}

func (b *topicInbox) put(d *Delivery) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	k := b.heard[d.key]
	switch {
	case k == nil:
		return ErrNotHeard
	case k.waiting >= keyRate || k.topic.waiting >= 2*keyRate:
		return ErrBusy
	}
	k.waiting += d.weight
	k.topic.waiting += d.weight
	b.waiting = append(b.waiting, waitingDelivery{d, k})
	return nil
}

// take adds the oldest deliveries to a record: up to a weight for each key, twice that for each topic, and a number for
// all. Those of one key keep their order. It returns how many it has dropped.
func (b *topicInbox) take(rec *journal.Record, quota, room int) (dropped int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.taken)
	b.taken = b.taken[:0]
	b.waiting = slices.DeleteFunc(b.waiting, func(d waitingDelivery) bool {
		if rec.Tick < d.of.topic.suspended || d.withdrawn.Load() {
			d.of.take(d.weight)
			d.of.topic.take(d.weight)
			dropped++
			return true
		}
		if room <= 0 || d.of.takenBy(rec.Tick) >= quota || d.of.topic.takenBy(rec.Tick) >= 2*quota {
			return false
		}
		room--
		d.of.take(d.weight)
		d.of.topic.take(d.weight)
		rec.Events, b.taken = append(rec.Events, d.event()), append(b.taken, d.Delivery)
		return true
	})
	return dropped
}

// isWithdrawn is cause.Tracker.Withdrawn.
func (b *topicInbox) isWithdrawn(id cause.ID) bool {
	return id.Kind == cause.Delivery && b.taken[id.Number].withdrawn.Load()
}

// suspend drops the deliveries of a topic that has been heard, up to a tick.
func (b *topicInbox) suspend(topic string, until uint32) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.topics[topic].suspended = until
}

// Deliver queues a publication for the next tick, or a later one if many wait for its key or the match is paused. The
// game gets it at most once. Errors are ErrNotHeard, also once the match has left, and ErrBusy, which
// TopicStats.Lost counts. Any goroutine.
func (m *Match) Deliver(d *Delivery) error {
	err := m.topics.inbox.put(d)
	if err == ErrBusy {
		m.cfg.Stats.Topics.lost[lostInboxFull].Add(1)
	}
	return err
}
