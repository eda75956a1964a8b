package durable

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/directory"
	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/netcode/token"
)

// This file puts each question to the stores in turn. Errors are those of storage.Store.

// first returns the answer of the first store that has a match.
func first[T any](stores []storage.Store, ask func(storage.Store) (T, error)) (x T, err error) {
	for _, store := range stores {
		x, err = ask(store)
		if !errors.Is(err, vocab.ErrNotFound) {
			break
		}
	}
	return x, err
}

// gather returns the matches that the stores in a scope list, each once and in the order of their ids. After an error
// it has those of the other stores.
func (s *Service) gather(scope host.Scope,
	list func(storage.Store) ([]vocab.Match, error)) (all []vocab.Match, err error) {
	stores := s.stores
	if scope == host.ThisNode {
		stores = []storage.Store{s.folder}
	}
	for _, store := range stores {
		part, failed := list(store)
		all, err = append(all, part...), cmp.Or(err, failed)
	}
	slices.SortStableFunc(all, func(a, b vocab.Match) int { return strings.Compare(a.ID, b.ID) })
	return slices.CompactFunc(all, func(a, b vocab.Match) bool { return a.ID == b.ID }), err
}

// Holds implements routing.Disk.
func (s *Service) Holds(key string) (held, asleep bool) {
	for _, store := range s.stores {
		if held, asleep = store.Holds(key); held {
			break
		}
	}
	return held, asleep
}

// Awaiting implements routing.Disk.
func (s *Service) Awaiting() bool { return s.inquiry.FoldersAway() > 0 }

// Find implements routing.Disk.
func (s *Service) Find(ctx context.Context, key string) (asleep bool, err error) {
	return first(s.stores, func(store storage.Store) (bool, error) { return store.Find(ctx, key) })
}

// Wake implements routing.Disk.
func (s *Service) Wake(ctx context.Context, key string) (directory.Record, error) {
	return first(s.stores, func(store storage.Store) (directory.Record, error) { return store.Wake(ctx, key) })
}

// Sleeping implements host.Disk.
func (s *Service) Sleeping(ctx context.Context, scope host.Scope, q vocab.MatchQuery) ([]vocab.Match, error) {
	return s.list(ctx, scope, storage.Query{MatchQuery: q})
}

func (s *Service) list(ctx context.Context, scope host.Scope, q storage.Query) ([]vocab.Match, error) {
	all, err := s.gather(scope, func(store storage.Store) ([]vocab.Match, error) { return store.List(ctx, q) })
	return all[:min(len(all), q.Limit)], err
}

// Seated implements host.Disk.
func (s *Service) Seated(ctx context.Context, scope host.Scope, ids []string) ([]vocab.Match, error) {
	return s.gather(scope, func(store storage.Store) ([]vocab.Match, error) { return store.Seated(ctx, ids) })
}

// Waiting implements host.Disk.
func (s *Service) Waiting(ids []string) bool { return s.folder.Waiting(ids) }

// Delete implements host.Disk.
func (s *Service) Delete(ctx context.Context, id string) bool {
	return slices.ContainsFunc(s.stores, func(store storage.Store) bool { return store.Delete(ctx, id) })
}

// AddWorld creates a world, unless there is one of its name. Calls for one name must not overlap on a node.
func (s *Service) AddWorld(ctx context.Context, id string, spec vocab.MatchSpec) error {
	return s.worlds.AddWorld(ctx, id, spec)
}

// SetRegion says where a world wakes from now on. A single node has only its own region.
func (s *Service) SetRegion(ctx context.Context, id, region string) error {
	if s.rows != nil {
		return s.rows.SetRegion(ctx, id, region)
	}
	_, err := s.worlds.Find(ctx, id)
	return err
}

// CountWorlds returns about how many worlds there are.
func (s *Service) CountWorlds(ctx context.Context) (count int, err error) {
	for _, store := range s.stores {
		n, err := store.CountWorlds(ctx)
		if err != nil {
			return 0, err
		}
		count += n
	}
	return count, nil
}

// Worlds returns up to limit worlds whose ids come after one, in order. game may be "". Those that run may be shown as
// they were last stored.
func (s *Service) Worlds(ctx context.Context, game, after string, limit int) ([]vocab.Match, error) {
	q := vocab.MatchQuery{Game: game, After: after, Limit: limit}
	return s.list(ctx, host.Anywhere, storage.Query{MatchQuery: q, Worlds: true})
}

// Snapshot is the last stored state of a world.
type Snapshot struct {
	Match   vocab.Match
	Spec    vocab.MatchSpec
	Time    time.Time
	File    []byte // a match file for the data folder of a single node; nil if the world has never run
	Saved   []byte // game.Match.Save; nil with a Problem
	Problem error  // why this program cannot load the state
}

func isWorld(id string) bool { return names.IsWorld(id) && token.ValidID(id) }

// ReadWorld returns the last stored state of a world.
func (s *Service) ReadWorld(ctx context.Context, id string) (Snapshot, error) {
	if !isWorld(id) {
		return Snapshot{}, vocab.ErrNotFound
	}
	x, err := first(s.stores, func(store storage.Store) (storage.Stored, error) { return store.Read(ctx, id) })
	if err != nil {
		return Snapshot{}, err
	}
	return s.snapshot(x), nil
}

func (s *Service) snapshot(x storage.Stored) Snapshot {
	f := x.File
	out := Snapshot{Match: x.Match, Spec: f.Spec, Time: f.Alive}
	switch {
	case f.Unreadable != nil:
		out.File, out.Problem = x.Bytes, f.Unreadable
	case f.HasState():
		out.File = f.Export(s.node.Host.Games())
		out.Saved, out.Problem = f.GameState(s.node.Host.Games())
	}
	return out
}
