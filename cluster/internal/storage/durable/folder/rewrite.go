package folder

import (
	"context"
	"os"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/backoff"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// haltTime is how long a rewrite waits for a world to stop.
const haltTime = 10 * time.Second

// Rewrite implements storage.Store.
func (s *Store) Rewrite(ctx context.Context, id string, change storage.Change) error {
	z, err := s.halt(ctx, id)
	if err != nil {
		return err
	}
	f, err := s.rewrite(ctx, id, z, change)
	if err == nil { // together with z.problem, and before the world can fail again
		s.cfg.Host.ForgetStopped(ctx, id)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		s.restLocked(id, z, time.Now())
		return err
	}
	s.forgetSeatsLocked(id, z)
	z.summary, z.image, z.problem = newSleeper(f.Match).summary, nil, nil
	delete(s.unsaved, id)
	s.restLocked(id, z, f.Wake)
	return nil
}

// halting is a world that rewrites wait for. Store.mu guards it.
type halting struct {
	rewrites int
	over     chan struct{} // closed when the last of them has the world, or has given up
}

// halt puts a world to sleep if it runs, and returns its sleeper, which is busy.
func (s *Store) halt(ctx context.Context, id string) (*sleeper, error) {
	s.mu.Lock()
	h := s.halting[id]
	if h == nil {
		h = &halting{over: make(chan struct{})}
		s.halting[id] = h
	}
	h.rewrites++
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if h.rewrites--; h.rewrites == 0 {
			close(h.over)
			delete(s.halting, id)
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, haltTime)
	defer cancel()
	for range backoff.Attempts(ctx, 5*time.Millisecond, 100*time.Millisecond) {
		if z := s.seize(id, func(*sleeper) bool { return true }); z != nil {
			return z, nil
		}
		s.mu.Lock()
		k, z := s.files[id], s.asleep[id]
		s.mu.Unlock()
		switch {
		case z != nil:
		case k == nil:
			return nil, vocab.ErrNotFound
		case k.follower == nil && k.writer.Load() != nil:
			k.writer.Load().halted.Store(true)
			_ = k.match.Load().Sync() // only so that an idle match takes a step
		}
	}
	return nil, vocab.ErrBusy
}

// rewrite replaces the file of a sleeper that is busy.
func (s *Store) rewrite(ctx context.Context, id string, z *sleeper, change storage.Change) (*matchfile.File, error) {
	present, err := s.Read(ctx, id)
	if z.image != nil {
		present.File, err = matchfile.Decode(z.image)
	}
	if err != nil {
		return nil, err
	}
	f, err := change(present, z.problem == nil)
	if err != nil {
		return nil, err
	}
	if err := s.Replace(id, f.Standalone()); err != nil {
		_ = os.Remove(s.path(id) + disk.NewSuffix) // which the next read could take for the world
		return nil, unreachable(err)
	}
	_ = os.Remove(s.path(id) + attemptSuffix) // there rarely is one
	return f, nil
}
