package durable

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/game/loop"
)

// This file lists and erases the histories of worlds that have ended. Errors are those of storage.Store.

// endedWorlds yields those whose ids come after one, in order. An error is the last element.
func endedWorlds(ctx context.Context, in storage.Histories, after string) iter.Seq2[storage.EndedWorld, error] {
	const page = 100
	return func(yield func(storage.EndedWorld, error) bool) {
		for {
			list, err := in.EndedWorlds(ctx, after, page)
			if err != nil {
				yield(storage.EndedWorld{}, err)
				return
			}
			for _, x := range list {
				if !yield(x, nil) {
					return
				}
				after = x.ID
			}
			if len(list) < page {
				return
			}
		}
	}
}

// EndedWorlds is Worlds for those of which only the history is left. Unless prefix is "", they have that name.
func (s *Service) EndedWorlds(ctx context.Context, game, prefix, after string,
	limit int) (list []vocab.Match, _ error) {
	for x, err := range endedWorlds(ctx, s.worlds, cmp.Or(after, prefix)) {
		if err != nil || len(list) == limit || prefix != "" && names.PrefixOf(x.ID) != prefix {
			return list, err
		}
		m, err := s.describeEnded(ctx, x)
		if err != nil {
			return list, err
		}
		if game == "" || prefix != "" || m.Game == game {
			list = append(list, m)
		}
	}
	return list, nil
}

func (s *Service) describeEnded(ctx context.Context, x storage.EndedWorld) (vocab.Match, error) {
	data, err := s.worlds.ReadHistory(ctx, x.ID, false)
	file, _ := history.File(data, history.Newest(data).Number) // a damaged history is listed by its id
	f, _ := matchfile.Decode(file)
	m := vocab.Match{ID: x.ID, Name: f.Header.Name, World: true, State: loop.Ended.String(), Tick: f.LastTick(),
		Labels: f.Match.Labels, Started: f.Match.Started, Ended: x.Ended.UTC().Round(time.Millisecond)}
	m.Game, m.Version = f.Saver()
	return m, err
}

// HasEnded reports whether no world has an id any more.
func (s *Service) HasEnded(ctx context.Context, id string) (bool, error) {
	_, err := s.worlds.Find(ctx, id)
	if errors.Is(err, vocab.ErrNotFound) {
		return true, nil
	}
	return false, err
}

// EraseHistory deletes the history of a world that has ended, and reports whether there was one.
func (s *Service) EraseHistory(ctx context.Context, id string) (found bool, err error) {
	if !isWorld(id) {
		return false, nil
	}
	return eraseHistory(ctx, s.worlds, id)
}

func eraseHistory(ctx context.Context, in storage.Histories, id string) (found bool, err error) {
	err = in.UpdateHistory(ctx, id, func(old []byte) ([]byte, error) {
		found = len(old) > 0
		return nil, nil
	})
	return found, err
}

// expireHistories erases the histories of worlds that ended longer ago than some time.
func expireHistories(ctx context.Context, in storage.Histories, span time.Duration) error {
	for x, err := range endedWorlds(ctx, in, "") {
		if err == nil && time.Since(x.Ended) >= span {
			_, err = eraseHistory(ctx, in, x.ID)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
