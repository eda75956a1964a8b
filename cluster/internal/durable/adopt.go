package durable

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/store"
)

// This file moves matches from a data folder into the store: last checkpoints that the database did not take before
// their node stopped, and the sleeping matches and worlds of a single node that has joined a cluster.

// rejection says why the store does not take a file.
type rejection string

func (r rejection) Error() string { return string(r) }

// belongsInStore reports whether a file of a node in a cluster with a store is moved there.
func (c *contents) belongsInStore() bool {
	return c.state != nil && (c.Generation != 0 || c.header.World || c.Status == statusSleeping)
}

// upload writes a match file to the store.
func upload(ctx context.Context, db *store.Store, c *contents, file []byte) error {
	if c.Generation != 0 && time.Since(c.alive) > store.TombstoneLife {
		if row, err := db.FindMatch(ctx, c.header.Match); row == nil {
			return cmp.Or[error](err, rejection("the match has no row, and may have been deleted since"))
		}
	}
	if c.Generation != 0 {
		_, err := db.WriteMatch(ctx, c.checkpoint(file)) // if it is refused, the row has a later state
		return err
	}
	d := c.description
	d.Match.ID, d.Match.Game, d.Match.Version = c.header.Match, c.header.Game, c.header.Version
	if d.Match.Epoch, d.Synced = c.header.Epoch, c.lastTick(); d.Status != statusSleeping {
		d.Status = statusParked
	}
	exists, err := db.AddMatch(ctx, d.checkpoint(file))
	if err == nil && !exists {
		return rejection("the cluster has another world of this name")
	}
	return err
}

// adopt has the file of a match moved to the store. It is read again then, since there may be very many.
func (r *rows) adopt(id string) {
	s := r.store
	r.unused.Store(false)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.late[id] = &lateWrite{inFile: true, write: func(ctx context.Context) error {
		if r.db.Down() {
			return admin.ErrUnreachable
		}
		c, file, err := peek(s.path(id))
		if err != nil {
			return nil // a running copy has superseded it
		}
		return r.db.Query(ctx, false, transferTime(len(file)), func(ctx context.Context, db *store.Store) error {
			err := upload(ctx, db, c, file)
			if why, ok := errors.AsType[rejection](err); ok {
				s.setAside(id, file, why)
				return nil
			}
			return err
		})
	}}
}

// Upload copies the worlds and sleeping matches of a single node's data folder into a store, and returns their number.
// No node may be using the folder.
func Upload(ctx context.Context, data string, db *store.Store) (count int, err error) {
	ids, err := listMatches(data)
	for _, id := range ids {
		c, file, err := peek(matchPath(data, id))
		if err == nil && c.belongsInStore() {
			count++
			err = upload(ctx, db, c, file)
		}
		if err != nil {
			return count, fmt.Errorf("match %s: %w", id, err)
		}
	}
	return count, err
}

// supersede removes the file that a match had before it wrote its first checkpoint here.
func (s *Store) supersede(m *host.Match) {
	if s.cfg.Data != "" && m.Synced() == 0 {
		if _, err := os.Stat(s.path(m.ID())); err == nil {
			s.remove(m.ID())
		}
	}
}

// upgradeEvery is how often a node looks for sleeping matches of an earlier version of a game.
const upgradeEvery = 5 * time.Second

// upgrader returns a function that does Store.upgrade for the rows.
func (r *rows) upgrader() func() {
	s := r.store
	failed := map[string]bool{} // up to maxSleeping matches that are not tried again
	return func() {
		for _, def := range s.cfg.Host.Games() {
			for _, version := range def.Loads {
				q := store.MatchQuery{Game: def.Name, Version: version, Asleep: true, Limit: 100}
				for version < def.Version && !r.unused.Load() && !s.isStopped() && len(failed) < maxSleeping {
					list, _ := r.list(s.life, q) // it reports outages itself
					if len(list) == 0 {
						break
					}
					q.After = list[len(list)-1].ID
					for _, row := range slices.DeleteFunc(list, func(x store.Match) bool { return failed[x.ID] }) {
						if why, ok := errors.AsType[unloadable](r.upgrade(row.ID)); ok {
							failed[row.ID] = true
							s.cfg.Log.Error("cannot upgrade a sleeping match: it keeps its version", "match", row.ID,
								"err", why.error)
						}
					}
				}
			}
		}
	}
}

func (r *rows) upgrade(id string) error {
	s := r.store
	row, err := r.read(s.life, id)
	if err != nil || !row.Asleep {
		return err
	}
	c, err := r.open(row)
	if err != nil || c.state == nil {
		return err
	}
	core, err := rebuild(s.cfg.Host.Games(), c, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	if row.State, err = c.upgraded(core); err != nil {
		return unloadable{err}
	}
	row.Version, row.Summary = c.Match.Version, c.checkpoint(nil).Summary
	return r.db.Query(s.life, false, transferTime(len(row.State)), func(ctx context.Context, db *store.Store) error {
		return db.RewriteMatch(ctx, row)
	})
}
