package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/matches/matchfile"
	"github.com/overtime-server/overtime/cluster/internal/storage/durable/folder"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
)

// This file moves matches from a data folder into the store: last checkpoints that the database did not take before
// their node stopped, and the sleeping matches and worlds of a single node that has joined a cluster.

// rejection says why the store does not take a file.
type rejection string

func (r rejection) Error() string { return string(r) }

// belongsInStore reports whether a file of a node in a cluster with a store is moved there. Of one that this release
// cannot read, only a checkpoint says enough to be written.
func belongsInStore(f *matchfile.File) bool {
	return f.FencingToken != 0 && f.HasState() || f.State != nil && (f.Header.World || f.Status == matchfile.Sleeping)
}

// upload writes a match file to the store, and the history that the data folder has of it.
func upload(ctx context.Context, db *store.Store, f *matchfile.File, file, history []byte) error {
	if f.FencingToken != 0 && time.Since(f.Alive) > store.TombstoneLife {
		if row, err := db.FindMatch(ctx, f.Match.ID); row == nil {
			return cmp.Or[error](err, rejection("the match has no row, and may have been deleted since"))
		}
	}
	if f.FencingToken != 0 {
		x := checkpointOf(&f.Description, file)
		if _, err := db.RetakeMatch(ctx, x); err != nil {
			return err
		}
		_, err := db.WriteMatch(ctx, x) // if it is refused, the row has a later state
		return err
	}
	d := f.Description
	d.Match.ID, d.Match.Game, d.Match.Version = f.Header.Match, f.Header.Game, f.Header.Version
	d.Match.Epoch, d.Synced = f.Header.Epoch, f.LastTick()
	if d.Status != matchfile.Sleeping {
		d.Status = matchfile.Parked
	}
	exists, err := db.AddMatch(ctx, checkpointOf(&d, file))
	if err == nil && !exists {
		return rejection("the cluster has another world of this name")
	}
	if err != nil {
		return err
	}
	return uploadHistory(ctx, db, d.Match.ID, history)
}

// Adopt reports whether the file of a match belongs in the store, and then has it moved there. It is read again for
// that, since there may be very many.
func (s *Store) Adopt(id string, f *matchfile.File) bool {
	if !belongsInStore(f) {
		return false
	}
	s.unused.Store(false)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.late[id] = &lateWrite{inFile: true, write: func(ctx context.Context) error {
		if s.cfg.Database.Down() {
			return vocab.ErrUnreachable
		}
		f, file, err := s.cfg.Folder.Peek(id)
		if errors.Is(err, fs.ErrNotExist) || err == nil && !belongsInStore(f) {
			return nil // a running copy has superseded it
		}
		if err != nil {
			return err
		}
		history, err := s.cfg.Folder.ReadHistory(ctx, id, false)
		if err != nil {
			return err
		}
		return s.transfer(ctx, len(file)+len(history), func(ctx context.Context, db *store.Store) error {
			err := upload(ctx, db, f, file, history)
			if why, ok := errors.AsType[rejection](err); ok {
				s.cfg.Folder.SetAside(id, file, why)
				return nil
			}
			return err
		})
	}}
	return true
}

// Upload copies the worlds and sleeping matches of a single node's data folder into a store, and returns their number.
// No node may be using the folder.
func Upload(ctx context.Context, data string, db *store.Store) (count int, err error) {
	ids, err := folder.IDs(data)
	for _, id := range ids {
		f, file, err := folder.Peek(data, id)
		if err == nil {
			err = f.Unreadable
		}
		var history []byte
		if err == nil {
			history, err = folder.History(data, id)
		}
		if err == nil && belongsInStore(f) {
			count++
			err = upload(ctx, db, f, file, history)
		}
		if err != nil {
			return count, fmt.Errorf("match %s: %w", id, err)
		}
	}
	return count, err
}

// supersede removes the file that a match had before it wrote its first checkpoint here.
func (s *Store) supersede(m *host.Match) {
	if m.Synced() == 0 && s.cfg.Folder.Exists(m.ID()) {
		s.cfg.Folder.Remove(m.ID())
	}
}
