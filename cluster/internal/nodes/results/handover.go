package results

import (
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/place"
)

const (
	handOverAtOnce = 16                     // calls in flight; the receiver syncs its file once for several
	handOverCall   = 2 * time.Second        // timeout of one call
	handOverAgain  = 100 * time.Millisecond // pause between rounds
	handOverTime   = time.Minute            // timeout if the stop has no deadline
	farewellTime   = 2 * time.Second        // reserved for leaving the cluster afterwards
)

// HandOver passes this node's results, and the duty to deliver those that are pending, to nodes that stay. It is called
// once, after Flush, when no match runs any more. It keeps trying until shortly before the deadline of ctx, unless no
// node stays.
func (s *Store) HandOver(ctx context.Context) {
	if s.peers == nil {
		return
	}
	s.leaving.Store(true)
	limit := handOverTime
	if at, ok := ctx.Deadline(); ok {
		limit = max(time.Until(at)-farewellTime, time.Until(at)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	left := s.estate()
	for len(left) > 0 && len(s.peers.Staying()) > 0 {
		if left = s.handOverRound(ctx, left); len(left) == 0 {
			return
		}
		select {
		case <-ctx.Done():
			s.log.Error("results not handed over before shutdown", "results", len(left))
			return
		case <-time.After(handOverAgain):
		}
	}
}

// estate returns what this node has to hand over: pending deliveries first, then other results, the newest first.
func (s *Store) estate() (list []Backup) {
	staying := s.peers.Staying()
	stays := func(node string) bool { return slices.Contains(staying, node) }
	pending := s.backups.orphaned(stays)
	for _, seq := range s.hook.unreplicated(func(string) bool { return false }, math.MaxInt) {
		if m, ok := s.hook.read(seq); ok { // its backup node may leave too, without this one knowing yet
			pending = append(pending, s.recent.held.complete(m))
		}
	}
	listed := map[subject]bool{}
	for _, m := range pending {
		list, listed[subjectOf(m)] = append(list, s.backup(m, true)), true
	}
	for _, m := range slices.Backward(s.recent.kept()) {
		if !listed[subjectOf(m)] {
			list = append(list, s.backup(m, false))
		}
	}
	return list
}

// handOverRound offers each result to the nodes that stay, and returns those that none of them took.
func (s *Store) handOverRound(ctx context.Context, list []Backup) (left []Backup) {
	staying := s.peers.Staying()
	var silent sync.Map // nodes that are not asked again in this round
	taken := make([]bool, len(list))
	var workers sync.WaitGroup
	for first := range handOverAtOnce {
		workers.Go(func() {
			for i := first; i < len(list) && ctx.Err() == nil; i += handOverAtOnce {
				taken[i] = s.offer(ctx, list[i], staying, &silent)
			}
		})
	}
	workers.Wait()
	for i, b := range list {
		if !taken[i] {
			left = append(left, b)
		}
	}
	return left
}

// offer asks nodes in turn to keep a result. All nodes ask in the same order, so copies of a result do not multiply.
func (s *Store) offer(ctx context.Context, b Backup, nodes []string, silent *sync.Map) bool {
	full := 0
	for _, node := range place.Rendezvous(b.Result.ID, slices.Clone(nodes)) {
		if _, skip := silent.Load(node); skip {
			continue
		}
		call, cancel := context.WithTimeout(ctx, handOverCall)
		err := s.peers.Keep(call, node, b)
		cancel()
		switch {
		case err == nil, errors.Is(err, vocab.ErrInvalid): // no other node would accept it either
			return true
		case errors.Is(err, vocab.ErrFull):
			full++
		default:
			silent.Store(node, true)
		}
	}
	if b.Deliver && full > 0 && full == len(nodes) {
		s.log.Error("no remaining node can deliver a result: it stays in the data folder", "match", b.Result.ID)
		b.Deliver = false
		return s.offer(ctx, b, nodes, silent)
	}
	return false
}
