package rows

import (
	"bytes"
	"context"
	"errors"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/history"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/storage"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// historyAttempts bounds how often an update of a history starts over because another node has written it.
const historyAttempts = 8

// ReadHistory implements storage.Histories.
func (s *Store) ReadHistory(ctx context.Context, id string, head bool) ([]byte, error) {
	data, _, err := s.readHistory(ctx, id, head)
	return data, err
}

func (s *Store) readHistory(ctx context.Context, id string, head bool) (data []byte, revision int64, err error) {
	limit, size := 0, journal.MaxState/4
	if head {
		limit, size = history.HeadSize, 0
	}
	err = s.transfer(ctx, size, func(ctx context.Context, db *store.Store) (err error) {
		data, revision, err = db.ReadHistory(ctx, id, limit)
		return err
	})
	return data, revision, err
}

// UpdateHistory implements storage.Histories.
func (s *Store) UpdateHistory(ctx context.Context, id string, change func([]byte) ([]byte, error)) error {
	for range historyAttempts {
		old, revision, err := s.readHistory(ctx, id, false)
		if err != nil {
			return err
		}
		updated, err := change(old)
		if err != nil || bytes.Equal(updated, old) {
			return err
		}
		done := false
		err = s.transfer(ctx, len(updated), func(ctx context.Context, db *store.Store) (err error) {
			done, err = db.WriteHistory(ctx, id, updated, revision)
			return err
		})
		if done || err != nil {
			return err
		}
	}
	return peers.Unavailable("other nodes keep writing the history of the world")
}

// EndedWorlds implements storage.Histories.
func (s *Store) EndedWorlds(ctx context.Context, after string, limit int) (list []storage.EndedWorld, err error) {
	if s.unused.Load() {
		return nil, nil
	}
	var ended []store.EndedWorld
	err = s.query(ctx, func(ctx context.Context, db *store.Store) (err error) {
		ended, err = db.EndedWorlds(ctx, after, limit)
		return err
	})
	for _, x := range ended {
		list = append(list, storage.EndedWorld(x))
	}
	return list, err
}

// keepLast adds the row of a world that is about to end to its history. It fails only if a later attempt may succeed.
func (s *Store) keepLast(ctx context.Context, id string, token int64) error {
	if !names.IsWorld(id) || s.cfg.History <= 0 {
		return nil
	}
	row, err := s.read(ctx, id)
	if err == nil && row.FencingToken == token {
		err = s.cfg.RememberEnd(ctx, s, id, fileOf(row, s.cfg.Host.Games()))
	}
	if errors.Is(err, vocab.ErrUnreachable) {
		return err
	}
	if err != nil && !errors.Is(err, vocab.ErrNotFound) {
		s.cfg.Log.Error("cannot add the last state to the history of a world", "match", id, "err", err)
	}
	return nil
}

// uploadHistory copies the history of a world from a data folder, unless the store has a later one.
func uploadHistory(ctx context.Context, db *store.Store, id string, data []byte) error {
	if len(data) == 0 {
		return nil
	}
	head, revision, err := db.ReadHistory(ctx, id, history.HeadSize)
	if err == nil && (revision == 0 || history.Newest(data).Time.After(history.Newest(head).Time)) {
		_, err = db.WriteHistory(ctx, id, data, revision) // if it is refused, the store has a later one
	}
	return err
}

// noteEarlier takes the state from which another version has just made a world's core. After a migration between nodes
// no row has it.
func (k *checkpointer) noteEarlier(c *loop.Core) {
	header, tick, state := c.Earlier()
	if state == nil {
		return
	}
	f := &matchfile.File{Header: header, State: state, Tick: tick}
	f.Status, f.Time, f.Spec = matchfile.Suspended, time.Now(), k.origin.Spec
	if now := c.Header().Version; now < header.Version { // so that this version can load the entry too
		f.Match.Rollback = now
	}
	k.earlier.Store(f)
}

// keepEarlier adds that state to the history. It precedes each write, until the database has taken it.
func (k *checkpointer) keepEarlier(m *host.Match) {
	f := k.earlier.Load()
	if f == nil {
		return
	}
	f.Match.ID, f.Match.Game, f.Match.Name, f.Match.World = m.ID(), f.Header.Game, f.Header.Name, true
	f.Match.Version = f.Header.Version
	if k.store.cfg.RememberVersion(k.store.life, k.store, f) {
		k.earlier.Store(nil)
	}
}
