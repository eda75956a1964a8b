package inquiry

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
)

const (
	maxBatch   = 1000                  // questions in one call
	batchPause = 20 * time.Millisecond // between two rounds, in which questions gather
	// silentTime is how long a round waits for a node from which nothing has come for as long.
	silentTime = 400 * time.Millisecond
	// clockSkew is by how much the clocks of nodes may differ.
	clockSkew = 5 * time.Second
)

// batcher asks all nodes about many matches at once, so that the number of calls does not grow with that of files. Its
// methods may be called from any goroutine.
type batcher struct {
	peers *peers.Peers

	mu      sync.Mutex // guards the following
	queue   []*poll    // at most one for each file
	running bool       // a goroutine empties the queue
}

// poll is a question, and what all nodes say to it.
type poll struct {
	question
	claims   []claim
	complete bool
	done     chan struct{}
}

// ask returns the claims of the nodes that are alive, including this one, and whether all of them have answered.
func (b *batcher) ask(ctx context.Context, q question) (claims []claim, complete bool) {
	p := &poll{question: q, done: make(chan struct{})}
	b.mu.Lock()
	b.queue = append(b.queue, p)
	start := !b.running
	b.running = true
	b.mu.Unlock()
	if start && !b.peers.Go(b.run) {
		return nil, false
	}
	select {
	case <-p.done:
		return p.claims, p.complete
	case <-ctx.Done():
		return nil, false
	}
}

func (b *batcher) run() {
	for ; b.peers.Life().Err() == nil; time.Sleep(batchPause) {
		b.mu.Lock()
		n := min(len(b.queue), maxBatch)
		batch := b.queue[:n]
		b.queue, b.running = b.queue[n:], n > 0
		b.mu.Unlock()
		if n == 0 {
			return
		}
		b.round(batch)
	}
}

func (b *batcher) round(batch []*poll) {
	questions := make([]question, len(batch))
	for i, p := range batch {
		questions[i] = p.question
	}
	joined, nodes := b.peers.Joined(), append(b.peers.Others(), b.peers.ID())
	nodes = slices.DeleteFunc(nodes, func(id string) bool { return b.peers.Status(id) == peers.Exited })
	answers := make([][]claim, len(nodes))
	var calls sync.WaitGroup
	for i, node := range nodes {
		calls.Go(func() { answers[i] = b.call(node, questions) })
	}
	calls.Wait()
	for i, p := range batch {
		for _, list := range answers {
			if i < len(list) {
				p.claims = append(p.claims, list[i])
			}
		}
		p.complete = joined && len(p.claims) == len(nodes)
		close(p.done)
	}
}

// call returns a node's answers to the questions, or none if it does not give them in time.
func (b *batcher) call(node string, questions []question) []claim {
	limit := peers.CallTime
	if node != b.peers.ID() && b.peers.Silent(node) >= silentTime {
		limit = silentTime
	}
	ctx, cancel := b.peers.WithLimit(b.peers.Life(), limit, node)
	defer cancel()
	q := questions[0]
	q.More = questions[1:]
	c, err := peers.Call(ctx, b.peers, node, claimMethod, q)
	if err != nil {
		return nil
	}
	return append([]claim{c}, c.More...)
}

// handleClaim says what this node knows of some matches.
func (in *Inquiry) handleClaim(_ context.Context, from string, q question) (claim, error) {
	if !in.files.Restored() {
		return claim{}, vocab.ErrBusy
	}
	common, forgotten := claim{Node: in.cfg.Peers.ID(), Folder: in.roster.own()}, in.cfg.Results.ForgottenUntil()
	common.Awaiting, common.Parked = in.roster.misses()
	answer := func(q question) claim {
		c := in.claim(common, from, q)
		c.Forgot = forgotten.After(q.Since.Add(-clockSkew))
		return c
	}
	c := answer(q)
	for _, q := range q.More {
		c.More = append(c.More, answer(q))
	}
	return c, nil
}

// claim adds to c what this node knows of one match.
func (in *Inquiry) claim(c claim, from string, q question) claim {
	self := c.Node
	// The order follows a match on its way from a copy to a result, so that it is seen somewhere.
	c.Maybe, c.Term = in.cfg.Failover.Copied(q.Match), in.cfg.Failover.Term(q.Match)
	if f := in.files.FileOf(q.Match); f.Exists && from != self {
		c.Has = q.Term != 0 && f.Term > q.Term
		first := f.State && !q.State || f.State == q.State && self < from // of two files of one term
		c.Maybe = c.Maybe || q.Term == 0 && f.State || f.Term == q.Term && first
	}
	if m := in.cfg.Host.Get(q.Match); m != nil {
		c.Has = c.Has || m.Config().Epoch >= q.Term && !in.files.FileOf(q.Match).Pending && from != self
		c.Maybe = true
	}
	c.Has = c.Has || in.cfg.Results.HasEnded(q.Match) || q.Term != 0 && in.roster.passedAfter(q.Match, q.Term)
	if r, ok := in.cfg.Router.Record(q.Match); ok && r.Since >= c.Term {
		c.Term, c.Owner, c.Lost = r.Since, r.Owner, r.State == directory.Lost
		c.Maybe = c.Maybe || r.Live() && r.Since > q.Term && r.Owner != from // until that owner is declared dead
	}
	return c
}
