package topics

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

// offsetLife is the time after which two clocks may have drifted apart by some milliseconds.
const offsetLife = 30 * time.Second

// A peer is another node, as a receiver.
type peer struct {
	node  string // static
	queue queue  // locks itself

	// owned by the goroutine of the queue

	// offset converts a time of this node to the peer's clock. The peer has read its clock before its last response
	// arrived, so the result is never too late, whatever the network does.
	offset  time.Duration
	expires time.Duration // of offset
}

// outbound has the peers to which this node has sent. The zero value is ready, and locks itself.
type outbound struct {
	requests      atomic.Uint64 // made so far
	sent, batches atomic.Uint64 // that peers have taken

	mu    sync.Mutex // guards the following
	peers map[string]*peer
}

func (o *outbound) peer(node string) *peer {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.peers == nil {
		o.peers = map[string]*peer{}
	}
	if o.peers[node] == nil {
		o.peers[node] = &peer{node: node}
	}
	return o.peers[node]
}

// sweep forgets the peers that membership has forgotten.
func (o *outbound) sweep(v member.View) {
	known := map[string]bool{}
	for _, x := range v.Nodes {
		known[x.ID] = true
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	maps.DeleteFunc(o.peers, func(node string, _ *peer) bool { return !known[node] })
}

// forward queues this node's own entries of a batch for all others.
func (b *Bus) forward(batch []*entry) {
	own := slices.DeleteFunc(slices.Clone(batch), func(e *entry) bool { return !e.own })
	if len(own) == 0 {
		return
	}
	for _, x := range b.peers.View().Nodes {
		if x.ID == b.peers.ID() || b.peers.Status(x.ID) >= peers.Dead {
			continue
		}
		if p := b.outbound.peer(x.ID); b.put(&p.queue, own) {
			b.drain(&p.queue, func(batch []*entry) { b.send(p, batch) })
		}
	}
}

func (b *Bus) send(p *peer, batch []*entry) {
	known := b.now() < p.expires || b.call(p, nil)
	if !known || !b.call(p, batch) {
		b.dropped.unreachable.Add(uint64(len(batch)))
		return
	}
	b.outbound.sent.Add(uint64(len(batch)))
	b.outbound.batches.Add(1)
}

// call reports whether a peer has responded, which renews its offset.
func (b *Bus) call(p *peer, batch []*entry) bool {
	in := publishRequest{Number: b.outbound.requests.Add(1)}
	for _, e := range batch {
		in.Batch = append(in.Batch, publication{e.Topic, []byte(e.Key), e.Data, e.match, e.epoch, e.at + p.offset})
	}
	theirs, err := peers.Call(b.peers.Life(), b.peers, p.node, publishMethod, in)
	if err == nil {
		now := b.now()
		p.offset, p.expires = theirs-now, now+offsetLife
	}
	return err == nil
}
