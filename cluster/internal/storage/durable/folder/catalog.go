package folder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/disk"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
)

// This file finds, lists, reads and deletes matches without waking them.

// Holds implements storage.Store. Until the folder has been read, it may hold any match.
func (s *Store) Holds(key string) (held, asleep bool) {
	if !s.Restored() {
		return true, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if directory.IsPrefix(key) { // the directory has the others
		for id, u := range s.pending {
			if u.HasState() && strings.HasPrefix(id, key) {
				return true, false
			}
		}
		for id := range s.unknown {
			if strings.HasPrefix(id, key) {
				return true, false
			}
		}
	}
	u, asleep := s.pending[key], s.asleep[key] != nil
	held = asleep || s.files[key] != nil || s.parked[key] != 0 || s.unknown[key] || u != nil && u.HasState()
	return held, asleep
}

// resolve returns the id of the match with a key, as far as the directory knows it, once the folder has been read.
// Matches that have been continued look for others, and must not take one whose file is still unread for gone.
func (s *Store) resolve(ctx context.Context, key string) (string, error) {
	if !s.Restored() {
		select {
		case <-s.restored:
		case <-ctx.Done():
			return "", peers.Unavailable("the node is still reading its matches")
		}
	}
	return cmp.Or(s.cfg.Router.Directory().Named(key), key), nil
}

// Find implements storage.Store.
func (s *Store) Find(ctx context.Context, key string) (asleep bool, err error) {
	id, err := s.resolve(ctx, key)
	if err != nil {
		return false, err
	}
	held, asleep := s.Holds(id)
	if !held {
		return false, vocab.ErrNotFound
	}
	return asleep, nil
}

// List implements storage.Store.
func (s *Store) List(_ context.Context, q storage.Query) (list []vocab.Match, _ error) {
	var ids []string
	s.mu.Lock()
	for id := range s.asleep {
		if id > q.After && (!q.Worlds || names.IsWorld(id)) {
			ids = append(ids, id)
		}
	}
	for id := range s.files {
		if id > q.After && q.Worlds && names.IsWorld(id) && s.asleep[id] == nil {
			ids = append(ids, id)
		}
	}
	s.mu.Unlock()
	slices.Sort(ids)
	for _, id := range ids {
		if len(list) == q.Limit {
			break
		}
		if m, ok := s.describe(id); ok && (m.Sleeping || q.Worlds) && q.Takes(&m) {
			list = append(list, m)
		}
	}
	return list, nil
}

// describe returns what lists show of a match that sleeps or runs.
func (s *Store) describe(id string) (m vocab.Match, ok bool) {
	s.mu.Lock()
	z, k := s.asleep[id], s.files[id]
	if z != nil {
		m = z.match()
	}
	s.mu.Unlock()
	if z == nil && k != nil {
		m = s.cfg.Host.Summary(k.match.Load())
		m.Roster, m.Rounds = nil, nil
	}
	return m, z != nil || k != nil
}

// Seated implements storage.Store.
func (s *Store) Seated(_ context.Context, ids []string) (list []vocab.Match, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, player := range ids {
		for _, match := range s.seats[player] {
			list = append(list, s.asleep[match].match())
		}
	}
	return list, nil
}

// CountWorlds implements storage.Store.
func (s *Store) CountWorlds(context.Context) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	count := s.worldsAsleep
	for id := range s.files {
		if names.IsWorld(id) && s.asleep[id] == nil {
			count++
		}
	}
	return count, nil
}

// AddWorld implements storage.Store. Only a single node keeps worlds in its folder, so it starts the world at once.
func (s *Store) AddWorld(ctx context.Context, id string, spec vocab.MatchSpec) error {
	if s.cfg.Router.Directory().Named(names.PrefixOf(id)) != "" {
		return nil
	}
	_, err := s.cfg.Failover.Create(ctx, failover.Order{Match: id, Spec: spec})
	return err
}

// ImportWorld implements storage.Store.
func (s *Store) ImportWorld(_ context.Context, f *matchfile.File) (created bool, err error) {
	id := f.Header.Match
	if s.cfg.Router.Directory().Named(names.PrefixOf(id)) != "" {
		return false, nil
	}
	if err := s.Replace(id, matchfile.AppendState(nil, &f.Description, &f.Header, f.Tick, f.State)); err != nil {
		_ = disk.RemoveLog(s.path(id)) // else the next start could find a second world of this name
		return false, unreachable(err)
	}
	f.Match.Owner = s.cfg.Peers.ID()
	s.restoreSleeper(id, f)
	return true, nil
}

// Read implements storage.Store.
func (s *Store) Read(_ context.Context, id string) (x storage.Stored, err error) {
	var known bool
	if x.Match, known = s.describe(id); !known {
		return x, vocab.ErrNotFound
	}
	x.File, x.Bytes, err = s.Peek(id)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return x, vocab.ErrNotFound
	case err != nil && x.Bytes == nil:
		return x, fmt.Errorf("%w: %w", vocab.ErrUnreachable, err)
	case err != nil:
		x.File = matchfile.Unreadable(fmt.Errorf("its file is unreadable: %w", err))
	}
	x.File = x.File.For(s.cfg.Host.Games())
	x.Match.Tick = cmp.Or(x.File.LastTick(), x.Match.Tick)
	return x, nil
}

// Delete implements storage.Store.
func (s *Store) Delete(_ context.Context, id string) bool {
	if s.isUnknown(id) && !s.cfg.Router.Elsewhere(id) {
		return s.deleteUnknown(id)
	}
	z := s.seize(id, func(z *sleeper) bool { return z.problem != nil || names.IsWorld(id) })
	if z == nil {
		return false
	}
	switch f := s.load(id, z.image, z.match()); {
	case f == nil:
	case isDiskError(f): // nothing is removed of which there is no copy
		s.mu.Lock()
		defer s.mu.Unlock()
		s.restLocked(id, z, time.Time{})
		return false
	case z.problem != nil:
		s.giveUp(id, f, z.problem)
	default:
		s.cfg.Host.Deleted(f.Match, f.Spec, f.Key)
		s.removeEnded(id)
	}
	s.forgetSleeper(id, z)
	return true
}
