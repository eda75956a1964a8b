package folder

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/inquiry"
)

// In a cluster, a file is removed only once another node answers for its match, or the match has a result. So some data
// folder always knows of a match that has none. Package inquiry decides, and this file carries that out.

// confirmTime is how long a stopping node waits for others to confirm that they have its migrated matches.
const confirmTime = time.Second

// unsettled is a file whose match does not run here, and whose fate the cluster has not decided.
type unsettled struct {
	*matchfile.File
	own    bool // this process ran the match
	cancel context.CancelFunc
	done   chan struct{} // closed when the file is no longer touched
}

// settleLocked decides about a file in the background.
func (s *Store) settleLocked(id string, f *matchfile.File, own bool) {
	ctx, cancel := context.WithCancel(s.life)
	u := &unsettled{f, own, cancel, make(chan struct{})}
	s.pending[id] = u
	s.work.Go(func() { // ends with s.life
		defer close(u.done)
		defer cancel()
		if s.cfg.Inquiry.Decide(ctx, id, f, own, func(v inquiry.Verdict) bool { return s.carryOut(v, id, u) }) {
			s.mu.Lock()
			defer s.mu.Unlock()
			if s.pending[id] == u {
				delete(s.pending, id)
			}
		}
	})
}

// cancelSettlingLocked stops the inquiry about an earlier file of a match that runs here again. The channels are closed
// when that file is left alone.
func (s *Store) cancelSettlingLocked(id string) (done []<-chan struct{}) {
	delete(s.unknown, id)
	if u := s.pending[id]; u != nil {
		u.cancel()
		delete(s.pending, id)
		return []<-chan struct{}{u.done}
	}
	return nil
}

// Disown stops the inquiry about an earlier file of a match that runs here again, and that another store keeps.
func (s *Store) Disown(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancelSettlingLocked(id)
}

// carryOut reports whether a verdict has dealt with a file.
func (s *Store) carryOut(v inquiry.Verdict, id string, u *unsettled) bool {
	if v != inquiry.Drop { // the match may have moved to another store since this node had it
		moved, err := s.cfg.Moved(s.life, id)
		if err != nil {
			return false
		}
		if moved {
			v = inquiry.Drop
		}
	}
	switch {
	case v == inquiry.Drop:
		if u.HasState() {
			s.cfg.Log.Info("match file removed: the match has continued or ended on another node", "match", id)
		}
		s.Remove(id)
	case s.isStopped():
		return false
	case v == inquiry.Resume:
		if u.Followed() {
			s.spoolEvents(u.File)
		}
		_, err := s.resume(id, u.File)
		if why, ok := errors.AsType[matchfile.Unloadable](err); ok {
			s.keepUnloadable(id, u.File, why)
			return true
		}
		return err == nil
	case v == inquiry.Unknown:
		s.cfg.Log.Warn("the outcome of a match is no longer known: it gets no result from this node", "match", id)
		s.keepState(id, u)
		s.Remove(id)
	default:
		s.keepState(id, u)
		s.lose(id, u.File, "its node failed or lost its quorum, and no other node has the match or its result")
	}
	return true
}

// keepState copies a state that is about to be removed unused, for an operator to look at.
func (s *Store) keepState(id string, u *unsettled) {
	if file, err := os.ReadFile(s.path(id)); err == nil && u.HasState() {
		disk.KeepDamaged(s.cfg.Data, id+matchSuffix, file)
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
