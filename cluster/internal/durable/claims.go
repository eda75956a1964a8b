package durable

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/directory"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/routing"
)

const (
	claimMethod = "durable_claim"
	maxBatch    = 1000                  // questions in one call
	batchPause  = 20 * time.Millisecond // between two rounds, in which questions gather
	// silentTime is how long a round waits for a node from which nothing has come for as long.
	silentTime = 400 * time.Millisecond
	// clockSkew is by how much the clocks of nodes may differ.
	clockSkew = 5 * time.Second
)

// inquiry asks all nodes about many matches at once, so that the number of calls does not grow with that of files. Its
// methods may be called from any goroutine.
type inquiry struct {
	peers  *peers.Peers
	router *routing.Router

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
func (in *inquiry) ask(ctx context.Context, q question) (claims []claim, complete bool) {
	p := &poll{question: q, done: make(chan struct{})}
	in.mu.Lock()
	in.queue = append(in.queue, p)
	start := !in.running
	in.running = true
	in.mu.Unlock()
	if start && !in.peers.Go(in.run) {
		return nil, false
	}
	select {
	case <-p.done:
		return p.claims, p.complete
	case <-ctx.Done():
		return nil, false
	}
}

func (in *inquiry) run() {
	for ; in.peers.Life().Err() == nil; time.Sleep(batchPause) {
		in.mu.Lock()
		n := min(len(in.queue), maxBatch)
		batch := in.queue[:n]
		in.queue, in.running = in.queue[n:], n > 0
		in.mu.Unlock()
		if n == 0 {
			return
		}
		in.round(batch)
	}
}

func (in *inquiry) round(batch []*poll) {
	questions := make([]question, len(batch))
	for i, p := range batch {
		questions[i] = p.question
	}
	joined, nodes := in.peers.Joined(), append(in.peers.Others(), in.peers.ID())
	nodes = slices.DeleteFunc(nodes, func(id string) bool { return in.peers.Status(id) == peers.Exited })
	answers := make([][]claim, len(nodes))
	var calls sync.WaitGroup
	for i, node := range nodes {
		calls.Go(func() { answers[i] = in.call(node, questions) })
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

// call returns a node's answers to as many of the questions as it gives in time.
func (in *inquiry) call(node string, questions []question) (claims []claim) {
	limit := peers.CallTime
	if node != in.peers.ID() && in.peers.Silent(node) >= silentTime {
		limit = silentTime
	}
	ctx, cancel := in.peers.Within(limit)
	defer cancel()
	for all := true; len(claims) < len(questions); {
		q := questions[len(claims)]
		if all {
			q.More = questions[len(claims)+1:]
		}
		c, err := peers.Call[claim](ctx, in.peers, node, claimMethod, q)
		if peers.Unsupported(err) { // v0.3.0 without a data folder; the directory says what it runs
			c.Has, err = in.router.HasResult(ctx, node, q.Match)
		}
		if err != nil {
			break
		}
		claims, all = append(append(claims, c), c.More...), false
	}
	return claims
}

// handleClaim says what this node knows of some matches.
func (s *Store) handleClaim(_ context.Context, from string, q question) (claim, error) {
	if !closed(s.restored) {
		return claim{}, admin.ErrBusy
	}
	common, forgotten := claim{Node: s.cfg.Peers.ID(), Folder: s.roster.own()}, s.cfg.Results.ForgottenUntil()
	common.Awaiting, common.Parked = s.roster.misses()
	answer := func(q question) claim {
		c := s.claim(common, from, q)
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
func (s *Store) claim(c claim, from string, q question) claim {
	self := c.Node
	// The order follows a match on its way from a copy to a result, so that it is seen somewhere.
	c.Maybe, c.Term = s.cfg.Failover.Copied(q.Match), s.cfg.Failover.Term(q.Match)
	if term, state, ok := s.fileOf(q.Match); ok && from != self {
		c.Has = q.Term != 0 && term > q.Term
		first := state && !q.State || state == q.State && self < from // of two files of one term
		c.Maybe = c.Maybe || q.Term == 0 && state || term == q.Term && first
	}
	if m := s.cfg.Host.Get(q.Match); m != nil {
		k := s.keeperOf(q.Match)
		c.Has = c.Has || m.Config().Epoch >= q.Term && (k == nil || k.isStored()) && from != self
		c.Maybe = true
	}
	c.Has = c.Has || s.cfg.Results.HasEnded(q.Match) || q.Term != 0 && s.roster.passedAfter(q.Match, q.Term)
	if r, ok := s.cfg.Router.Record(q.Match); ok && r.Since >= c.Term {
		c.Term, c.Owner, c.Lost = r.Since, r.Owner, r.State == directory.Lost
		c.Maybe = c.Maybe || r.Live() && r.Since > q.Term && r.Owner != from // until that owner is declared dead
	}
	return c
}

// fileOf returns the term of this node's file of a match, and whether that has a state.
func (s *Store) fileOf(match string) (term uint32, state, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch k, u, z := s.files[match], s.pending[match], s.asleep[match]; {
	case k != nil:
		return k.term, true, k.isStored()
	case u != nil:
		return u.Match.Epoch, u.state != nil, true
	case z != nil:
		return z.term, true, true
	}
	term, ok = s.parked[match]
	return term, true, ok
}
