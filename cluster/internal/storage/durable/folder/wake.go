package folder

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/nodes/routing"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// deadline is called by the timer of a sleeper.
func (s *Store) deadline(match string) {
	if !names.IsWorld(match) && s.Delete(s.life, match) || s.wake(s.life, match, true) == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if z := s.asleep[match]; z != nil && z.problem == nil && !s.stopped {
		z.stopTimer()
		z.timer = time.AfterFunc(storage.WakeAgain/2+rand.N(storage.WakeAgain), func() { s.deadline(match) })
	}
}

// Wake implements storage.Store. It leaves a match alone that the directory has on another node.
func (s *Store) Wake(ctx context.Context, key string) (directory.Record, error) {
	match, err := s.resolve(ctx, key)
	if err != nil {
		return directory.Record{}, err
	}
	if held, _ := s.Holds(match); !held || s.cfg.Router.Elsewhere(match) {
		return directory.Record{}, vocab.ErrNotFound
	}
	if err := s.wake(ctx, match, false); err != nil {
		return directory.Record{}, err
	}
	if rec, ok := s.cfg.Router.Record(match); ok && rec.Live() {
		return rec, nil
	}
	return directory.Record{}, vocab.ErrNotFound
}

// wake continues a match if it sleeps, and returns when it runs or has been given up.
func (s *Store) wake(ctx context.Context, match string, byTimer bool) error {
	refused := make(chan error, 1) // by the one attempt of this call
	for tried := false; ; {
		failed := s.cfg.Sleep.MayWake(match)
		s.mu.Lock()
		z, u := s.asleep[match], s.pending[match]
		var busy chan struct{}
		var err error
		switch {
		case u != nil && u.HasState():
			err = peers.Unavailable("the match is stored, and waits for other nodes")
		case z == nil:
		case z.busy != nil:
			busy = z.busy
		case s.halting[match] != nil && !s.stopped:
			busy = s.halting[match].over
		case z.problem != nil:
			err = routing.UnloadableError(z.problem.Error())
		case failed != nil:
			err = failed
		case s.stopped:
			err = peers.Unavailable("the server is stopping")
		case len(refused) > 0:
			err = scheduler.WakeError(<-refused)
		case tried:
			err = peers.Unavailable("cannot read the file of the sleeping match")
		default:
			busy, tried = make(chan struct{}), true
			z.busy = busy
			s.work.Go(func() { s.loadSleeper(match, z, byTimer, scheduler.Owed(ctx), refused) })
		}
		s.mu.Unlock()
		if busy == nil {
			return err
		}
		select {
		case <-busy:
		case <-ctx.Done():
			return peers.Unavailable("timed out waiting for the match to wake")
		}
	}
}

// loadSleeper continues the match of a sleeper that is busy. If the node has no room, it sends the reason to refused.
func (s *Store) loadSleeper(match string, z *sleeper, byTimer, owed bool, refused chan<- error) {
	if byTimer {
		s.cfg.Sleep.MarkUnasked(match)
	}
	var f *matchfile.File
	m := z.match()
	done, err := s.cfg.Scheduler.Admit(s.life, scheduler.WakeClaim(match, m, owed))
	if err != nil {
		refused <- err
	} else {
		defer done()
		f = s.load(match, z.image, m)
	}
	if f != nil {
		err = s.continueSleeper(match, f)
	}
	if s.cfg.Host.Get(match) == nil {
		s.cfg.Sleep.ClearUnasked(match)
	}
	_, unloadable := errors.AsType[matchfile.Unloadable](err)
	s.mu.Lock()
	if err != nil && !unloadable {
		s.restLocked(match, z, time.Time{})
	}
	s.mu.Unlock()
	switch {
	case unloadable:
		s.keepUnloadable(match, f, err)
	case err == nil:
		s.forgetSleeper(match, z)
	}
}

// continueSleeper continues a sleeping match from its file. If its single node has since joined a cluster, the file may
// be out of date, and woken matches are spread so that this node has room to wake more.
func (s *Store) continueSleeper(match string, f *matchfile.File) error {
	switch alone := s.cfg.Peers.Alone(); {
	case isDiskError(f):
		s.cfg.Log.Error(leftInPlace, "match", match, "err", f.Unreadable)
		return f.Unreadable
	case alone && !f.OnlyCopy(): // its file could not be read at the start
		s.giveUp(match, f, errors.New("the file has no state from which a single node may continue"))
		return nil
	case alone:
		_, err := s.resume(match, f)
		return err
	}
	if taken, _ := s.cfg.Inquiry.Ask(s.life, match, f); taken || !f.HasState() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.settleLocked(match, f, false)
		return nil
	}
	_, err := s.resume(match, f)
	if m := s.cfg.Host.Get(match); m != nil && 2*s.cfg.Host.Count() > s.cfg.MaxMatches {
		s.cfg.Peers.Go(func() {
			ctx, cancel := s.cfg.Peers.Within(failover.MoveTime)
			defer cancel()
			_ = s.cfg.Failover.MoveAway(ctx, m) // else it runs here
		})
	}
	return err
}
