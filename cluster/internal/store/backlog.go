package store

import (
	"context"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A match recognizes only its latest maxReceipts grants, so only so many may be on offer for one save. Further ones are
// its backlog. Their column settled is their negated position, which is about the time at which they were queued. So
// the index has them in order, and v0.5.0 keeps them without offering them.

// queueEnd selects the last position in the backlog of the save whose player and game are $1 and $2.
const queueEnd = `SELECT -settled FROM overtime_grants WHERE player = $1 AND game = $2 AND settled < 0
	ORDER BY settled LIMIT 1`

// isBacklogFull counts the backlogs of all of a player's saves, for which the index is enough.
func (c *conn) isBacklogFull(owner string, gift bool) bool {
	var count int
	c.row(`SELECT COUNT(*) FROM overtime_grants WHERE player = $1 AND settled < 0`, []any{owner}, &count)
	return count >= game.MaxGrantBacklog || gift && count >= game.MaxGrantBacklog/2
}

// Backlogged returns those of some players who have a backlog.
func (s *Store) Backlogged(ctx context.Context, players []string) (found map[string]bool, err error) {
	found = map[string]bool{}
	err = s.view(ctx, func(c *conn) {
		for batch := range slices.Chunk(players, insertBatch) {
			var id string
			ids := padded(batch)
			c.each(`SELECT p.id FROM overtime_players p WHERE p.id IN (`+parameters(1, len(ids))+`) AND (
				SELECT MIN(settled) FROM overtime_grants WHERE player = COALESCE(NULLIF(p.moved_to, ''), p.id)) < 0`,
				ids, []any{&id}, func() { found[id] = true })
		}
	})
	return found, err
}

// Advance puts grants from the front of a save's backlog on offer, and returns their number. Those that a seat has
// passed over make room for them as needed, and go to the end.
func (s *Store) Advance(ctx context.Context, player, save string, passed []int64) (count int, err error) {
	err = s.update(ctx, func(c *conn) {
		const where = ` FROM overtime_grants WHERE player = $1 AND game = $2 AND settled `
		owner := c.touch(player)
		var id int64
		var offered int
		var front []int64
		c.row(`SELECT COUNT(*)`+where+`= 0`, []any{owner, save}, &offered)
		c.each(`SELECT id`+where+`< 0 ORDER BY settled DESC LIMIT $3`, []any{owner, save, game.MaxWaitingGifts},
			[]any{&id}, func() { front = append(front, id) })
		room := game.MaxWaitingGifts - offered
		if back := min(len(passed), len(front)-room); back > 0 && len(front) > 0 {
			var end int64
			c.row(queueEnd, []any{owner, save}, &end)
			room += c.setSettled(passed[:back], `= 0`, -max(now(), end+1))
		}
		if count = max(0, min(room, len(front))); count > 0 {
			c.setSettled(front[:count], `< 0`, 0)
		}
	})
	return count, err
}

// setSettled changes those of some grants whose column settled meets a condition, and returns their number.
func (c *conn) setSettled(ids []int64, condition string, to int64) int {
	args := padded(ids)
	// The sum keeps the planner from using an index on the column.
	return int(c.exec(`UPDATE overtime_grants SET settled = $1 WHERE settled + 0 `+condition+`
		AND id IN (`+parameters(2, len(args))+`)`, append([]any{to}, args...)...))
}
