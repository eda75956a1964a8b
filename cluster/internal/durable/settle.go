package durable

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/peers"
)

// In a cluster, a file is removed only once another node answers for its match, or the match has a result. So some data
// folder always knows of a match that has none. This file waits for that; verdict.go decides.

const (
	askEvery = 100 * time.Millisecond // at first, and after the set of nodes has changed; the pause then grows
	// quorumTime is how long before it gives a match up an owner may have lost contact with the others.
	quorumTime = 17 * time.Second
	// confirmTime is how long a stopping node waits for others to confirm that they have its migrated matches.
	confirmTime = time.Second
)

// unsettled is a file whose match does not run here, and whose fate the cluster has not decided.
type unsettled struct {
	*contents
	own    bool // this process ran the match
	cancel context.CancelFunc
	done   chan struct{} // closed when the file is no longer touched
}

// settleLocked decides about a file in the background.
func (s *Store) settleLocked(id string, c *contents, own bool) {
	ctx, cancel := context.WithCancel(s.life)
	u := &unsettled{c, own, cancel, make(chan struct{})}
	s.pending[id] = u
	s.work.Go(func() { // ends with s.life
		defer close(u.done)
		defer cancel()
		if s.settle(ctx, id, u) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.pending[id] == u {
				delete(s.pending, id)
			}
		}
	})
}

// settle reports whether the file was dealt with before ctx ended.
func (s *Store) settle(ctx context.Context, id string, u *unsettled) bool {
	p, e := s.cfg.Peers, evidence{file: &u.description, patience: absencePatience, strict: s.cfg.Strict}
	if u.state != nil {
		e.patience = u.maxDowntime()
	}
	var members []string // processes that may still run
	if u.own {
		members = slices.DeleteFunc([]string{u.Match.Standby, u.Match.Witness},
			func(id string) bool { return id == "" })
	}
	witnessed := len(members) > 0
	began, calm := time.Now(), time.Now()
	var whole, connected streak // the cluster has its former size; this node is not cut off
	for first := true; ; first = false {
		changed := s.roster.changes()
		e.claims, e.complete = s.ask(ctx, id, u.contents)
		members = slices.DeleteFunc(members, func(id string) bool {
			return p.Status(id) == peers.Exited ||
				e.restarted(id)
		})
		e.silent = slices.ContainsFunc(members, func(id string) bool { return p.Status(id) != peers.Alive })
		e.exited, e.waited = witnessed && len(members) == 0, time.Since(began)
		e.restored, e.missed = whole.observe(len(e.claims) >= u.size() && e.complete), connected.observe(!e.cutOff())
		if first {
			e.major, e.blind = 2*len(e.claims) > u.size(), u.own && e.cutOff()
		}
		if ctx.Err() != nil {
			return false
		}
		if s.carryOut(judge(e), id, u) {
			return true
		}
		select {
		case <-ctx.Done():
			return false
		case <-changed:
			calm = time.Now()
			time.Sleep(askEvery) // nodes come and go in bursts
		case <-time.After(askEvery + time.Since(calm)/10):
		}
	}
}

// streak measures for how long a condition has held. It counts from the first observation, because the one before that
// may be minutes old.
type streak struct{ since time.Time }

func (s *streak) observe(holds bool) time.Duration {
	if !holds {
		s.since = time.Time{}
		return 0
	}
	if s.since.IsZero() {
		s.since = time.Now()
	}
	return time.Since(s.since)
}

// ask asks all nodes about a file.
func (s *Store) ask(ctx context.Context, id string, c *contents) (claims []claim, complete bool) {
	q := question{Match: id, Since: c.alive, Term: c.Match.Epoch, State: c.state != nil}
	if c.Status == statusGivenUp {
		q.Since = q.Since.Add(-quorumTime)
	}
	return s.inquiry.ask(ctx, q)
}

// carryOut reports whether a verdict has dealt with a file.
func (s *Store) carryOut(v verdict, id string, u *unsettled) bool {
	if v != drop && v != wait { // the match may have got a row since this node had it
		switch row, err := s.rows.find(s.life, id); {
		case err != nil:
			v = wait
		case row != nil:
			v = drop
		}
	}
	switch {
	case v == drop:
		if u.state != nil {
			s.cfg.Log.Info("match file removed: the match has continued or ended on another node", "match", id)
		}
		s.remove(id)
	case v == wait || s.isStopped():
		return false
	case v == resume:
		_, err := s.resume(id, u.contents)
		if why, ok := errors.AsType[unloadable](err); ok {
			s.shelve(id, u.contents, why)
			return true
		}
		return err == nil
	case v == unknown:
		s.cfg.Log.Warn("the outcome of a match is no longer known: it gets no result from this node", "match", id)
		s.keepState(id, u)
		s.remove(id)
	default:
		s.keepState(id, u)
		s.lose(id, u.contents, "its node failed or lost its quorum, and no other node has the match or its result")
	}
	return true
}

// keepState copies a state that is about to be removed unused, for an operator to look at.
func (s *Store) keepState(id string, u *unsettled) {
	if file, err := os.ReadFile(s.path(id)); err == nil && u.state != nil {
		keepCopy(s.cfg.Data, id+matchSuffix, file)
	}
}

// confirm waits until other nodes answer for the matches that this process has handed to them, or for confirmTime.
// It leaves at least half of the remaining time to the rest of the stop.
func (s *Store) confirm(ctx context.Context) {
	limit := confirmTime
	if at, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(at)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var open []*unsettled
	s.mu.Lock()
	for _, u := range s.pending {
		if u.own {
			open = append(open, u)
		}
	}
	s.mu.Unlock()
	for _, u := range open {
		select {
		case <-u.done:
		case <-ctx.Done():
		}
	}
}
