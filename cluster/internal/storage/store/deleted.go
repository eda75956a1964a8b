package store

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"
)

// A round can end long after one of its players was deleted. The table overtime_deleted therefore has a tombstone, with
// an empty match_id, for the hash of each deleted id. A result counts for such a player only if another row says that
// they have entered its match since.

// deletedLife is how long a tombstone is kept.
const deletedLife = 400 * 24 * time.Hour

func hash(data []byte) string { return fmt.Sprintf("%.16x", sha256.Sum256(data)) }

// Delete removes all data of a player's ids and of their guests, except a ban. Call Erase afterwards.
func (s *Store) Delete(ctx context.Context, ids ...string) error {
	return s.update(ctx, func(c *conn) { c.deletePlayer(ids) })
}

// deletePlayer returns all ids that it has deleted.
func (c *conn) deletePlayer(ids []string) (deleted []string) {
	all := map[string]string{}
	for _, id := range ids {
		all[id] = ""
	}
	c.lock(all)
	for _, id := range ids {
		owner, guests := c.guests(id)
		for _, id := range append(guests, owner) {
			all[id] = ""
		}
	}
	deleted = slices.Sorted(maps.Keys(all))
	c.copyRoundsToAccount(deleted)
	for _, id := range deleted {
		c.forgetDeclines(id)
		c.exec(dropGrants+`player = $2`, now(), id)
		c.deleteRows(id)
		c.deleteDiagnosed(id, math.MaxInt64)
		c.deleteFromReports(id, math.MaxInt64)
		c.deleteFromAudit(id, math.MaxInt64)
		c.exec(`DELETE FROM overtime_deleted WHERE hash = $1`, hash([]byte(id)))
		c.exec(`INSERT INTO overtime_deleted (hash, match_id, round, deleted) VALUES ($1, '', 0, $2)`,
			hash([]byte(id)), now())
	}
	c.markUnerased()
	return deleted
}

// copyRoundsToAccount lets an annulment find the rounds of an account's guests by the account's id, after a deletion
// has ended the links between those ids. The copies have only a hash, refund nothing, and expire with their originals.
func (c *conn) copyRoundsToAccount(ids []string) {
	guests := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !IsGuest(id) })
	for _, id := range ids {
		if len(guests) > 0 && !IsGuest(id) {
			c.exec(`INSERT INTO overtime_rating_changes
				(hash, round, reason, old_rating, new_rating, applied, match_id, player_hash, side)
				SELECT CAST($1 AS TEXT) || hash, round, reason, 0, 0, applied, match_id, $1, side
				FROM overtime_rating_changes WHERE player_hash IN (`+parameters(2, len(guests))+`)
				ON CONFLICT DO NOTHING`, append([]any{hash([]byte(id))}, values(hashes(guests))...)...)
		}
	}
}

// DeletedAt returns when an id was last deleted, or the zero time.
func (s *Store) DeletedAt(ctx context.Context, player string) (at time.Time, err error) {
	err = s.view(ctx, func(c *conn) {
		if ms := c.deletedAt(player); ms != 0 {
			at = time.UnixMilli(ms)
		}
	})
	return at, err
}

// isGone reports whether a player has been deleted, and has entered no match since. An account with a new guest is back
// too, because it may enter all matches under that guest's id.
func (c *conn) isGone(player string) bool {
	var rows, visits int
	c.row(`SELECT COUNT(*), COUNT(NULLIF(match_id, '')) FROM overtime_deleted WHERE hash = $1`,
		[]any{hash([]byte(player))}, &rows, &visits)
	return rows > 0 && visits == 0 &&
		!c.row(`SELECT 1 FROM overtime_players WHERE moved_to <> '' AND moved_to = $1 LIMIT 1`, []any{player}, new(int))
}

func (c *conn) deleteRows(player string) {
	c.exec(`DELETE FROM overtime_players WHERE id = $1`, player)
	c.exec(`DELETE FROM overtime_players WHERE moved_to <> '' AND moved_to = $1`, player)
	for _, table := range progressTables {
		c.exec(`DELETE FROM `+table+` WHERE player = $1`, player)
	}
	// The hash stays, so that a cheater cannot delete their victims' refunds.
	c.exec(`UPDATE overtime_rating_changes SET player = '' WHERE player_hash = $1`, hash([]byte(player)))
}

// Visit is a player's entry into a match.
type Visit struct {
	Player, Match string
	Round         uint32 // the first one that they play from now on
	Time          time.Time
}

// Return lets a match count for a player whose data was deleted before the visit. It keeps a guest from expiring.
func (s *Store) Return(ctx context.Context, v Visit) error {
	const tombstone = ` FROM overtime_deleted WHERE hash = $1 AND match_id = '' AND deleted <= $2`
	args, deleted := []any{hash([]byte(v.Player)), v.Time.UnixMilli()}, int64(0)
	seen := now()
	err := s.view(ctx, func(c *conn) {
		if IsGuest(v.Player) {
			c.queueRow(`SELECT seen FROM overtime_players WHERE id = $1 AND moved_to = ''`, []any{v.Player}, &seen)
		}
		c.row(`SELECT deleted`+tombstone, args, &deleted)
	})
	if err == nil && seen < now()-seenPrecision.Milliseconds() {
		err = s.Touch(ctx, v.Player)
	}
	if err != nil || deleted == 0 {
		return err
	}
	return s.update(ctx, func(c *conn) {
		if c.lock(map[string]string{v.Player: ""}); !c.row(`SELECT deleted`+tombstone, args, &deleted) {
			c.fail(ErrDeleted) // again, and the caller's next attempt will see that
		}
		c.noteReturn(v, deleted)
	})
}

// noteReturn needs the lock of the player's row, and the time in their tombstone.
func (c *conn) noteReturn(v Visit, deleted int64) {
	c.queue(`INSERT INTO overtime_deleted (hash, match_id, round, deleted) VALUES ($1, $2, $3, $4)
		ON CONFLICT DO NOTHING`, hash([]byte(v.Player)), v.Match, v.Round, deleted)
}

// ErrDeleted is the error of Enter and Hold for a transferred player who has been deleted.
var ErrDeleted = errors.New("the player has been deleted")

// queueDeleted finds those for whom a result does not count. It must follow the locks of their rows.
func (c *conn) queueDeleted(r *Result, deleted *[]string) {
	byHash := map[string]string{}
	for _, id := range r.players() {
		byHash[hash([]byte(*id))] = *id
		for _, alias := range r.Aliases[*id] {
			byHash[hash([]byte(alias))] = *id
		}
	}
	for hashes := range slices.Chunk(slices.Collect(maps.Keys(byHash)), insertBatch) {
		var found string
		args := append([]any{r.Match, r.Round}, values(hashes)...)
		c.queueEach(`SELECT hash FROM overtime_deleted d WHERE match_id = ''
			AND hash IN (`+parameters(3, len(hashes))+`)
			AND NOT EXISTS (SELECT 1 FROM overtime_deleted WHERE hash = d.hash AND match_id = $1 AND round <= $2)`,
			args, []any{&found}, func() { *deleted = append(*deleted, byHash[found]) })
	}
}

// players returns every place in which a result has a player's id, except Names, Aliases and Absent.
func (r *Result) players() (ids []*string) {
	for i := range r.Scores {
		ids = append(ids, &r.Scores[i].Player)
	}
	for _, team := range r.Teams {
		for i := range team.Players {
			ids = append(ids, &team.Players[i])
		}
	}
	for i := range r.Left {
		ids = append(ids, &r.Left[i])
	}
	for i := range r.Spared {
		ids = append(ids, &r.Spared[i])
	}
	for i := range r.Unrated {
		ids = append(ids, &r.Unrated[i].Player)
	}
	return ids
}

func (r *Result) clone() *Result {
	out := *r
	out.Scores, out.Teams, out.Left = slices.Clone(r.Scores), slices.Clone(r.Teams), slices.Clone(r.Left)
	out.deleted = map[string]string{}
	maps.Copy(out.deleted, r.deleted)
	out.Spared, out.Unrated = slices.Clone(r.Spared), slices.Clone(r.Unrated)
	for i := range out.Teams {
		out.Teams[i].Players = slices.Clone(out.Teams[i].Players)
	}
	return &out
}

// replace puts a nameless new player in the place of another, so that their opponents are still rated. It needs a
// clone.
func (r *Result) replace(player, standIn string) {
	r.deleted[standIn] = cmp.Or(r.deleted[standIn], player)
	for _, id := range r.players() {
		if *id == player {
			*id = standIn
		}
	}
}
