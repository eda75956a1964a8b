package store

import (
	"context"
	"slices"
	"time"
)

const (
	// seenPrecision is how old the column seen may stay at an entry that writes nothing else.
	seenPrecision = time.Hour

	expiryScan  = 1000 // players that one query examines
	expiryBatch = 20   // deletions that may wait for their follow-up, beyond which no guest expires
)

// IsGuest reports whether an id has the form of a guest's.
func IsGuest(id string) bool { return IsPublicID(id) && id[0] == 'g' }

// unusedGuest returns a condition on the players p, with its arguments $1 and $2. The clocks of the node and the
// database must both say that the time is over. A guest has a name from a public match: any other player may have got
// such an id from a backend. The time counts from the conversion of schema 5 at the earliest, because that did not
// record every visit.
func (c *conn) unusedGuest(unused time.Duration) (condition string, args []any) {
	unused += seenPrecision
	limit, offset := c.clock(-unused)
	return `p.seen < ` + limit + ` AND p.seen < $2 AND p.moved_to = '' AND p.private_name = 0 AND p.name <> ''
		AND NOT EXISTS (SELECT 1 FROM overtime_expiry WHERE counts_from >= $2)
		AND (SELECT COUNT(*) FROM overtime_bans WHERE player = p.id) = 0
		AND (SELECT COUNT(*) FROM overtime_grants WHERE player = p.id AND settled <= 0) = 0`,
		[]any{offset, now() - unused.Milliseconds()}
}

// UnusedGuests examines some players whose ids follow after, and returns the guests among them that ExpireGuest may
// delete. next continues the scan unless it is done. The scan stands still while many deletions await their follow-up.
func (s *Store) UnusedGuests(ctx context.Context, unused time.Duration, after string) (ids []string, next string,
	done bool, err error) {
	next = after
	err = s.view(ctx, func(c *conn) {
		var waiting, examined, expired int
		c.row(`SELECT COUNT(*) FROM overtime_deletions`, nil, &waiting)
		if waiting >= expiryBatch {
			return
		}
		var id string
		condition, args := c.unusedGuest(unused)
		c.each(`SELECT id, CASE WHEN `+condition+` THEN 1 ELSE 0 END FROM overtime_players p WHERE id > $3
			ORDER BY id LIMIT $4`, append(args, after, expiryScan), []any{&id, &expired}, func() {
			if waiting+len(ids) == expiryBatch {
				return
			}
			next, examined = id, examined+1
			if expired == 1 && IsGuest(id) {
				ids = append(ids, id)
			}
		})
		done = examined < expiryScan && waiting+len(ids) < expiryBatch
	})
	return ids, next, done, err
}

// ExpireGuest is DeleteAndNote for a guest who has not played for some time. It returns nil for any other player, and
// for one who is banned, for whom a grant waits, or whose save a world holds.
func (s *Store) ExpireGuest(ctx context.Context, id string, unused time.Duration, hook bool) (x *Deletion, err error) {
	err = s.update(ctx, func(c *conn) {
		x = nil
		c.queue(`UPDATE overtime_players SET seen = seen WHERE id = $1`, id) // an entry comes wholly before or after
		condition, args := c.unusedGuest(unused)
		expired := c.row(`SELECT 1 FROM overtime_players p WHERE id = $3 AND `+condition, append(args, id), new(int))
		if expired && IsGuest(id) && !c.holdsAnySave(id) {
			x = new(c.deleteAndNote([]string{id}, hook))
		}
	})
	return x, err
}

// Touch notes that a player's progress is in use. It does nothing for an unknown player.
func (s *Store) Touch(ctx context.Context, player string) error {
	return s.autocommit(ctx, func(c *conn) { c.exec(touchUnmoved, player, now()) })
}

// endBans deletes the bans that meet a condition. Their guests could not play, so their time to expiry begins now.
func (c *conn) endBans(condition string, args ...any) {
	var id string
	var ids []string
	c.each(`DELETE FROM overtime_bans WHERE `+condition+` RETURNING player`, args, []any{&id},
		func() { ids = append(ids, id) })
	slices.Sort(ids)
	for _, id := range ids {
		if IsGuest(id) {
			c.queue(touchUnmoved, id, now())
		}
	}
}
