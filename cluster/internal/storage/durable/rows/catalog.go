package rows

import (
	"context"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
)

// This file creates, lists, reads and deletes rows without waking their matches.

// maxSeated bounds the sleeping matches that are listed for one player.
const maxSeated = 1000

// find returns the row with an id or a prefix, without its state.
func (s *Store) find(ctx context.Context, key string) (row *store.Match, err error) {
	switch {
	case s.waits(key):
		return nil, peers.Unavailable("the match is being written to the store")
	case s.unused.Load(), names.IsPlainPrefix(key) && !s.namedSleep():
		return nil, vocab.ErrNotFound
	}
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		row, err = db.FindMatch(ctx, key)
		return err
	})
	if err == nil && row == nil {
		return nil, vocab.ErrNotFound
	}
	return row, err
}

func (s *Store) read(ctx context.Context, id string) (row *store.Match, err error) {
	err = s.transfer(ctx, journal.MaxState/4, func(ctx context.Context, db *store.Store) (err error) {
		row, err = db.ReadMatch(ctx, id)
		return err
	})
	if err == nil && row == nil {
		return nil, vocab.ErrNotFound
	}
	return row, err
}

func (s *Store) list(ctx context.Context, q store.MatchQuery) (list []store.Match, err error) {
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		list, err = db.ListMatches(ctx, q)
		return err
	})
	return list, err
}

// describe is summaryOf with the nodes of a match that runs. The rest is as of its last checkpoint.
func (s *Store) describe(row *store.Match) vocab.Match {
	m := summaryOf(row)
	if row.Asleep {
		return m
	}
	switch rec, ok := s.cfg.Router.Record(row.ID); {
	case !ok || !rec.Live():
		m.Unprotected = "no node runs it: it is about to continue from its checkpoint"
	case rec.Standby == "":
		m.Owner, m.Unprotected = rec.Owner, "no standby"
	default:
		m.Owner, m.Standby, m.Unprotected = rec.Owner, rec.Standby, ""
	}
	m.Protected = m.Unprotected == ""
	return m
}

// Find implements storage.Store.
func (s *Store) Find(ctx context.Context, key string) (asleep bool, err error) {
	row, err := s.find(ctx, key)
	return err == nil && row.Asleep, err
}

// List implements storage.Store.
func (s *Store) List(ctx context.Context, q storage.Query) (found []vocab.Match, err error) {
	in := store.MatchQuery{After: q.After, Limit: q.Limit, Game: q.Game, Asleep: !q.Worlds, Worlds: q.Worlds}
	for more := !s.unused.Load(); more && len(found) < q.Limit; in.Limit = 1000 {
		list, err := s.list(ctx, in)
		if err != nil {
			return nil, err
		}
		more = len(list) == in.Limit
		for i := range list {
			m := s.describe(&list[i])
			in.After = m.ID
			if q.Takes(&m) {
				found = append(found, m)
			}
		}
	}
	return found[:min(len(found), q.Limit)], nil
}

// Seated implements storage.Store.
func (s *Store) Seated(ctx context.Context, ids []string) (seated []vocab.Match, err error) {
	if s.unused.Load() {
		return nil, nil
	}
	var list []store.Match
	err = s.cfg.Database.QueryBriefly(ctx, func(ctx context.Context, db *store.Store) (err error) {
		list, err = db.SeatedAsleep(ctx, ids, maxSeated)
		return err
	})
	if err != nil {
		return nil, err
	}
	for i := range list {
		seated = append(seated, summaryOf(&list[i]))
	}
	return seated, nil
}

// CountWorlds implements storage.Store.
func (s *Store) CountWorlds(ctx context.Context) (count int, err error) {
	s.mu.Lock()
	count, fresh := s.worlds, time.Since(s.worldsAt) < countEvery
	s.mu.Unlock()
	if fresh {
		return count, nil
	}
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		count, err = db.CountMatches(ctx, true)
		return err
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.worlds, s.worldsAt = count, time.Now()
	}
	return count, err
}

// AddWorld implements storage.Store. The database's unique index decides between nodes. The world starts when it is
// first woken.
func (s *Store) AddWorld(ctx context.Context, id string, spec vocab.MatchSpec) error {
	now := time.Now()
	d := matchfile.Description{Status: matchfile.Marker, Time: now, Spec: spec, Match: vocab.Match{
		ID: id, Game: spec.Game, Name: spec.Name, World: true, State: "waiting", Seats: spec.Seats, Labels: spec.Labels,
		Started: now.UTC().Round(time.Millisecond),
	}}
	_, err := s.addWorld(ctx, checkpointOf(&d, matchfile.AppendMarker(nil, &d)))
	return err
}

// SetRegion says where a match wakes from now on. The error for one without a row is vocab.ErrNotFound.
func (s *Store) SetRegion(ctx context.Context, id, region string) error {
	var found bool
	err := s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		found, err = db.SetMatchRegion(ctx, id, region)
		return err
	})
	if err == nil && !found {
		return vocab.ErrNotFound
	}
	return err
}

// ImportWorld implements storage.Store.
func (s *Store) ImportWorld(ctx context.Context, f *matchfile.File) (created bool, err error) {
	f.Synced = f.Tick
	file := matchfile.AppendState(nil, &f.Description, &f.Header, f.Tick, f.State)
	return s.addWorld(ctx, checkpointOf(&f.Description, file))
}

func (s *Store) addWorld(ctx context.Context, x *store.Checkpoint) (created bool, err error) {
	err = s.transfer(ctx, len(x.State), func(ctx context.Context, db *store.Store) (err error) {
		created, err = db.AddMatch(ctx, x)
		return err
	})
	if !created || err != nil {
		return false, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.worlds++
	return true, nil
}

// Read implements storage.Store.
func (s *Store) Read(ctx context.Context, id string) (storage.Stored, error) {
	row, err := s.read(ctx, id)
	if err != nil {
		return storage.Stored{}, err
	}
	return storage.Stored{Match: s.describe(row), File: fileOf(row, s.cfg.Host.Games()), Bytes: row.State}, nil
}

// Delete implements storage.Store. After an error, the caller goes on to find that the match is out of reach.
func (s *Store) Delete(ctx context.Context, id string) bool {
	if s.unused.Load() || s.cfg.Host.Get(id) != nil {
		return false
	}
	row, err := s.read(ctx, id)
	if err != nil {
		return false
	}
	f := fileOf(row, s.cfg.Host.Games())
	var problem error
	if names.IsWorld(id) {
		if _, live := s.cfg.Router.Live(ctx, id); live && !row.Asleep {
			return false
		}
		if f.HasState() {
			_, problem = f.Game(s.cfg.Host.Games())
		}
	} else if problem = f.Check(s.cfg.Host.Games()); problem == nil {
		return false
	}
	if ended, _ := s.endRow(ctx, id, row.FencingToken); !ended {
		return false
	}
	m := summaryOf(row)
	m.Owner = s.cfg.Peers.ID()
	if problem == nil {
		s.cfg.Host.Deleted(m, f.Spec, f.Key)
		return true
	}
	s.cfg.Folder.SetAside(id, row.State, problem)
	s.cfg.Host.Lose(m, f.Spec, f.Key, "it cannot be resumed")
	return true
}

// Each calls visit for each match that has a row in a database, as some games would continue it. It changes nothing.
func Each(ctx context.Context, db *store.Store, games matchfile.Games, visit func(id string, f *matchfile.File)) error {
	more, err := db.KeepsMatches(ctx)
	for q := (store.MatchQuery{Limit: 1000}); more && err == nil; {
		var page []store.Match
		page, err = db.ListMatches(ctx, q)
		for _, x := range page {
			row, err := db.ReadMatch(ctx, x.ID)
			if err != nil {
				return err
			}
			q.After = x.ID
			if row != nil { // else it has just ended
				visit(x.ID, fileOf(row, games))
			}
		}
		more = len(page) == q.Limit
	}
	return err
}
