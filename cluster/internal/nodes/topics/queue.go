package topics

import (
	"sync"
	"time"

	"github.com/overtime-server/overtime/game"
)

// An entry is a publication on its way. It is not changed once it is in a queue.
type entry struct {
	game.Publication
	match string        // its publisher; "": a server's code
	epoch uint32        // of that match
	at    time.Duration // by Bus.now; it was not published before then
	own   bool          // it was published on this node
}

// size estimates the bytes of an entry in a batch.
func (e *entry) size() int { return 64 + len(e.Topic) + len(e.Key) + len(e.Data) + len(e.match) }

// bounds limit an amount for each key, for each topic, and in total, so that a flood leaves room for others.
type bounds struct{ key, topic, total int }

// In bytes; the last entry may exceed them.
var (
	queueBounds = bounds{1 << 20, 8 << 20, 32 << 20}
	batchBounds = bounds{64 << 10, 128 << 10, 256 << 10}
)

// A tally counts the bytes of some entries. The zero value is ready.
type tally struct {
	keys   map[game.TopicKey]int
	topics map[string]int
	total  int
}

// add counts an entry, unless a bound has been reached.
func (t *tally) add(e *entry, b bounds) bool {
	if t.total >= b.total || t.topics[e.Topic] >= b.topic || t.keys[e.TopicKey] >= b.key {
		return false
	}
	if t.keys == nil {
		t.keys, t.topics = map[game.TopicKey]int{}, map[string]int{}
	}
	t.keys[e.TopicKey] += e.size()
	t.topics[e.Topic] += e.size()
	t.total += e.size()
	return true
}

// A queue has the entries that wait for one node, within queueBounds. Overflow refuses the newest. The zero value is
// ready, and locks itself.
type queue struct {
	mu      sync.Mutex // guards the following
	entries []*entry
	used    tally
	busy    bool // a goroutine takes batches
}

// put returns how many entries had no room, and whether the caller must start a goroutine that takes batches.
func (q *queue) put(list ...*entry) (refused int, start bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, e := range list {
		if q.used.add(e, queueBounds) {
			q.entries = append(q.entries, e)
		} else {
			refused++
		}
	}
	start = !q.busy && len(q.entries) > 0
	q.busy = q.busy || start
	return refused, start
}

// take removes the oldest entries within batchBounds, so others overtake a key or a topic that is backed up. It drops
// and counts those from before a time. After an empty batch, the goroutine must end.
func (q *queue) take(oldest time.Duration) (batch []*entry, late int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	waiting := q.entries
	q.entries, q.used = nil, tally{}
	var taken tally
	for _, e := range waiting {
		switch {
		case e.at < oldest:
			late++
		case taken.add(e, batchBounds):
			batch = append(batch, e)
		default:
			q.used.add(e, queueBounds) // it has fitted behind more
			q.entries = append(q.entries, e)
		}
	}
	q.busy = len(batch) > 0
	return batch, late
}
