package topics

import (
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// maxAge is how long a publication may be on its way to a match's node.
const maxAge = 5 * time.Second

// A Bus is a node's part in carrying publications. Its methods may be called from any goroutine, and none blocks.
type Bus struct {
	// static
	peers       *peers.Peers
	checkFormat func() error

	// These lock themselves.
	local                 queue
	index                 index
	publishing, receiving *limiter
	outbound              outbound
	requests              marks // of other nodes
	epochs                marks // of matches that publish

	// See the metrics in the manual.
	server  struct{ published, format, invalid, rate atomic.Uint64 }
	dropped struct{ rate, fanOut, queueFull, unreachable, late, malformed atomic.Uint64 }
}

// New returns the Bus of a node. checkFormat returns Publish's error while the cluster's format may lack topics.
func New(p *peers.Peers, checkFormat func() error) *Bus {
	return &Bus{
		peers: p, checkFormat: checkFormat, publishing: newLimiter(publishRates), receiving: newLimiter(deliveryRates),
	}
}

// now is this node's monotonic clock.
func (b *Bus) now() time.Duration { return time.Since(b.peers.Began()) }

// Connect lets a match that is about to start or continue with cfg hear and publish. A nil Bus does nothing.
func (b *Bus) Connect(cfg *loop.Config, continues bool) {
	if b == nil {
		return
	}
	since := time.Duration(math.MinInt64)
	if continues {
		since = b.now()
	}
	var heard []game.TopicKey
	cfg.Hear = func(m *loop.Match, keys []game.TopicKey) {
		b.index.change(listener{m, since}, heard, keys)
		heard = keys
	}
	match, epoch := cfg.ID, cfg.Epoch
	cfg.Publish = func(batch []game.Publication) {
		now, list := b.now(), make([]*entry, 0, len(batch))
		for _, p := range batch {
			if b.publishing.allow(now, p.TopicKey, p.Weight()) {
				list = append(list, &entry{p, match, epoch, now, true})
			} else {
				b.dropped.rate.Add(1)
			}
		}
		b.accept(list)
	}
}

// Publish takes a publication of the server's own code, and keeps its data. An error wraps game.ErrCallRefused, and
// also vocab.ErrInvalid or vocab.ErrBusy unless the cause is the cluster's format.
func (b *Bus) Publish(p game.Publication) error {
	if err := b.checkFormat(); err != nil {
		b.server.format.Add(1)
		return err
	}
	if _, err := loop.NewDelivery(p); err != nil {
		b.server.invalid.Add(1)
		return peers.Because(err, vocab.ErrInvalid)
	}
	now := b.now()
	if !b.publishing.allow(now, p.TopicKey, p.Weight()) {
		b.server.rate.Add(1)
		return peers.Because(fmt.Errorf("%w: too many publications on topic %s: a node takes %d a second for one key, "+
			"and %d for all keys", game.ErrCallRefused, p.Topic, publishRates.key, publishRates.topic), vocab.ErrBusy)
	}
	b.server.published.Add(1)
	b.accept([]*entry{{Publication: p, at: now, own: true}})
	return nil
}

// accept queues this node's own entries.
func (b *Bus) accept(list []*entry) {
	if b.put(&b.local, list) {
		b.drain(&b.local, b.dispatch)
	}
}

// put queues entries, and reports whether the caller must call drain.
func (b *Bus) put(q *queue, list []*entry) bool {
	refused, start := q.put(list...)
	b.dropped.queueFull.Add(uint64(refused))
	return start
}

// drain has a goroutine pass the batches of a queue to work, for as long as there are any.
func (b *Bus) drain(q *queue, work func(batch []*entry)) {
	b.peers.Go(func() {
		for {
			batch, late := q.take(b.now() - maxAge)
			b.dropped.late.Add(uint64(late))
			if len(batch) == 0 {
				return
			}
			work(batch)
		}
	})
}

// dispatch passes a batch of this node's queue to the other nodes, and to the matches.
func (b *Bus) dispatch(batch []*entry) {
	b.forward(batch)
	var matches []*loop.Match
	now := b.now()
	for _, e := range batch {
		if e.match != "" && !b.epochs.raise(e.match, mark{uint64(e.epoch), now}, nil) {
			b.dropped.late.Add(1)
			continue
		}
		if matches = b.index.appendMatches(matches[:0], e); len(matches) > 0 {
			b.deliver(now, e, matches)
		}
	}
}

func (b *Bus) deliver(now time.Duration, e *entry, matches []*loop.Match) {
	if !b.receiving.allow(now, e.TopicKey, e.Weight()*len(matches)) {
		b.dropped.fanOut.Add(1)
		return
	}
	d, err := loop.NewDelivery(e.Publication)
	if err != nil {
		b.dropped.malformed.Add(1)
		return
	}
	for _, m := range matches {
		_ = m.Deliver(d) // a match counts what it loses
	}
}

// Maintain forgets what is no longer needed. Call it about once a second.
func (b *Bus) Maintain() {
	now := b.now()
	b.publishing.sweep(now)
	b.receiving.sweep(now)
	b.requests.sweep(now)
	b.epochs.sweep(now)
	b.outbound.sweep(b.peers.View())
}

// Counters returns the node's counters so far.
func (b *Bus) Counters() vocab.TopicCounters {
	s, d := &b.server, &b.dropped
	return vocab.TopicCounters{
		Keys: b.index.size(), Sent: b.outbound.sent.Load(), Batches: b.outbound.batches.Load(),
		Server: map[string]uint64{
			"published": s.published.Load(), "format": s.format.Load(), "invalid": s.invalid.Load(),
			"rate": s.rate.Load(),
		},
		Dropped: map[string]uint64{
			"rate": d.rate.Load(), "fan_out": d.fanOut.Load(), "queue_full": d.queueFull.Load(),
			"unreachable": d.unreachable.Load(), "late": d.late.Load(), "malformed": d.malformed.Load(),
		},
	}
}
