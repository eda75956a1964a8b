package store

import (
	"context"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
)

// A match recognizes only its latest maxReceipts grants, so only so many may be on offer for one save. Further ones are
// its backlog. Each has a position there, which is about the time at which it was queued.

// Conditions on a grant that waits.
const (
	isOffered = `settled = 0 AND backlog = 0`
	isQueued  = `settled = 0 AND backlog > 0`
)

// queueEnd selects the last position in the backlog of the save whose player and game are $1 and $2.
var queueEnd = lastPosition(`player = $1 AND game = $2`)

func lastPosition(condition string) string {
	return `SELECT backlog FROM overtime_grants WHERE ` + condition + ` AND ` + isQueued +
		` ORDER BY backlog DESC LIMIT 1`
}

// isBacklogFull counts the backlogs of all of a player's saves, for which the index is enough. An orphan has more
// room, since nobody can send it again.
func (b *grantBatch) isBacklogFull(c *conn, owner string, x *Sending) bool {
	count, counted := b.backlogs[owner]
	if !counted {
		c.row(`SELECT COUNT(*) FROM overtime_grants WHERE player = $1 AND `+isQueued, []any{owner}, &count)
		b.backlogs[owner] = count
	}
	if x.Orphan {
		count -= game.MaxPendingWrites
	}
	return count >= game.MaxGrantBacklog || x.Gift && count >= game.MaxGrantBacklog/2
}

// Backlogged returns those of some players who have a backlog.
func (s *Store) Backlogged(ctx context.Context, players []string) (found map[string]bool, err error) {
	found = map[string]bool{}
	err = s.view(ctx, func(c *conn) {
		for batch := range slices.Chunk(players, insertBatch) {
			var id string
			ids := padded(batch)
			c.each(`SELECT p.id FROM overtime_players p WHERE p.id IN (`+parameters(1, len(ids))+`) AND (`+
				lastPosition(`player = COALESCE(NULLIF(p.moved_to, ''), p.id)`)+`) > 0`,
				ids, []any{&id}, func() { found[id] = true })
		}
	})
	return found, err
}

// Advance puts grants from the front of a save's backlog on offer, and returns their number. Those that a seat has
// passed over make room for them as needed, and go to the end.
func (s *Store) Advance(ctx context.Context, player, save string, passed []int64) (count int, err error) {
	err = s.update(ctx, func(c *conn) {
		const where = ` FROM overtime_grants WHERE player = $1 AND game = $2 AND `
		owner := c.touch(player)
		var id int64
		var offered int
		var front []int64
		c.row(`SELECT COUNT(*)`+where+isOffered, []any{owner, save}, &offered)
		c.each(`SELECT id`+where+isQueued+` ORDER BY backlog LIMIT $3`,
			[]any{owner, save, game.MaxWaitingGifts}, []any{&id}, func() { front = append(front, id) })
		room := game.MaxWaitingGifts - offered
		if back := min(len(passed), len(front)-room); back > 0 && len(front) > 0 {
			var end int64
			c.row(queueEnd, []any{owner, save}, &end)
			room += c.setPosition(passed[:back], isOffered, max(now(), end+1))
		}
		if count = max(0, min(room, len(front))); count > 0 {
			c.setPosition(front[:count], isQueued, 0)
		}
	})
	return count, err
}

// setPosition moves those of some grants that meet a condition, and returns their number.
func (c *conn) setPosition(ids []int64, condition string, to int64) int {
	args := padded(ids)
	return int(c.exec(`UPDATE overtime_grants SET backlog = $1 WHERE `+unindexed(condition)+`
		AND id IN (`+parameters(2, len(args))+`)`, append([]any{to}, args...)...))
}

// unindexed keeps the planner from using an index on the column settled for a condition.
func unindexed(condition string) string {
	return strings.Replace(condition, `settled`, `settled + 0`, 1)
}
