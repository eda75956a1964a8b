package store

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"
)

// The table overtime_deletions has the ids of a deleted player until a node has done what follows from that. Its column
// due says when a node may take that task.

// hookWait is how long a Deletion waits for a node that has the game's hook, which a later version may have removed.
const hookWait = 24 * time.Hour

// Deletion is a deletion that has not been followed up yet.
type Deletion struct {
	ID      int64
	Players []string // all ids of the player
	Time    time.Time
}

// DeleteAndNote is Delete, and leaves a Deletion. hook says that it is for a node with a hook.
func (s *Store) DeleteAndNote(ctx context.Context, ids []string, hook bool) (x Deletion, err error) {
	err = s.update(ctx, func(c *conn) { x = c.deleteAndNote(ids, hook) })
	return x, err
}

func (c *conn) deleteAndNote(ids []string, hook bool) Deletion {
	x := Deletion{newToken(), c.deletePlayer(ids), time.Now()}
	c.note(x, 0, hook)
	return x
}

func (c *conn) note(x Deletion, due int64, hook bool) {
	var anyNode int64
	if hook {
		anyNode = now() + hookWait.Milliseconds()
	}
	c.exec(`INSERT INTO overtime_deletions (id, players, deleted, due, any_node) VALUES ($1, $2, $3, $4, $5)`,
		x.ID, strings.Join(x.Players, " "), x.Time.UnixMilli(), due, anyNode)
}

// RepeatDeletions leaves a Deletion, for a node with a hook, for each of some ids that has been deleted and has not
// played since. They are due after the new ones. It reports whether there was such an id.
func (s *Store) RepeatDeletions(ctx context.Context, ids []string) (found bool, err error) {
	deleted, err := s.Tombstones(ctx, ids)
	maps.DeleteFunc(deleted, func(_ string, t Tombstone) bool { return len(t.Returned) > 0 })
	if err != nil || len(deleted) == 0 {
		return false, err
	}
	return true, s.update(ctx, func(c *conn) {
		for _, id := range slices.Sorted(maps.Keys(deleted)) {
			c.note(Deletion{newToken(), []string{id}, deleted[id].Time()}, now(), true)
		}
	})
}

// TakeDeletion returns the Deletion that has been due longest, or nil. No other call returns it for the given time.
func (s *Store) TakeDeletion(ctx context.Context, hook bool, keep time.Duration) (taken *Deletion, err error) {
	var x Deletion
	var players string
	var deleted, due int64
	limit := now()
	if hook {
		limit += 2 * hookWait.Milliseconds()
	}
	err = s.view(ctx, func(c *conn) {
		c.row(`SELECT id, players, deleted, due FROM overtime_deletions WHERE due <= $1 AND any_node <= $2
			ORDER BY due, deleted LIMIT 1`, []any{now(), limit}, &x.ID, &players, &deleted, &due)
	})
	if err != nil || x.ID == 0 {
		return nil, err
	}
	x.Players, x.Time = strings.Fields(players), time.UnixMilli(deleted)
	err = s.autocommit(ctx, func(c *conn) {
		if c.exec(`UPDATE overtime_deletions SET due = $3 WHERE id = $1 AND due = $2`, x.ID, due,
			now()+keep.Milliseconds()) == 1 {
			taken = &x
		}
	})
	return taken, err
}

// PostponeDeletion lets a node take a Deletion again after some time.
func (s *Store) PostponeDeletion(ctx context.Context, id int64, after time.Duration) error {
	return s.autocommit(ctx, func(c *conn) {
		c.exec(`UPDATE overtime_deletions SET due = $2 WHERE id = $1`, id, now()+after.Milliseconds())
	})
}

// FinishDeletion removes a Deletion. Call Erase afterwards.
func (s *Store) FinishDeletion(ctx context.Context, id int64) error {
	return s.update(ctx, func(c *conn) {
		var players string
		var deleted int64
		c.row(`DELETE FROM overtime_deletions WHERE id = $1 RETURNING players, deleted`, []any{id}, &players, &deleted)
		for player := range strings.FieldsSeq(players) { // these are added without a lock, and may have overlapped
			c.deleteDiagnosed(player, deleted)
			c.deleteFromReports(player, deleted)
			c.deleteFromAudit(player, deleted)
		}
		c.markUnerased()
	})
}

// Deleting returns the ids in the Deletions that are younger than an age.
func (s *Store) Deleting(ctx context.Context, age time.Duration) (ids map[string]bool, err error) {
	ids = map[string]bool{}
	err = s.view(ctx, func(c *conn) {
		var players string
		c.each(`SELECT players FROM overtime_deletions WHERE deleted > $1`, []any{now() - age.Milliseconds()},
			[]any{&players}, func() {
				for id := range strings.FieldsSeq(players) {
					ids[id] = true
				}
			})
	})
	return ids, err
}

// Tombstone is what the store knows of an id that has been deleted.
type Tombstone struct {
	deleted  int64
	Returned []string // the matches that the player has entered since
}

// Time returns that of the deletion.
func (t Tombstone) Time() time.Time { return time.UnixMilli(t.deleted) }

// Ends reports whether a lease is from before the deletion.
func (t Tombstone) Ends(lease int64) bool { return isBefore(lease, t.deleted) }

// Tombstones returns those of some ids that have been deleted.
func (s *Store) Tombstones(ctx context.Context, ids []string) (found map[string]Tombstone, err error) {
	byHash := map[string]string{}
	for _, id := range ids {
		byHash[hash([]byte(id))] = id
	}
	found = map[string]Tombstone{}
	err = s.view(ctx, func(c *conn) {
		for batch := range slices.Chunk(slices.Collect(maps.Keys(byHash)), insertBatch) {
			var sum, match string
			var deleted int64
			args := padded(batch)
			c.each(`SELECT hash, match_id, deleted FROM overtime_deleted WHERE hash IN (`+parameters(1, len(args))+`)`,
				args, []any{&sum, &match, &deleted}, func() {
					t := found[byHash[sum]]
					if t.deleted = deleted; match != "" {
						t.Returned = append(t.Returned, match)
					}
					found[byHash[sum]] = t
				})
		}
	})
	return found, err
}
