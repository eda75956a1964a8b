package store

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"
)

// A rated row of overtime_rating_changes has what is needed to undo it. Its reason then becomes Annulled, in the same
// transaction, so each is undone once. For the rounds that are still to come, an annulment leaves a row in
// overtime_annulled: with the hash of a cheater, whose ban may end before the match does, or with none for the whole
// match. A result also looks its players up in the bans.

// AnnulWithin is how long a rated round can be annulled.
const AnnulWithin = 14 * 24 * time.Hour

// Refund is what an annulment has done to a player's rating, in whole points.
type Refund struct {
	Match, Player, Queue string
	Change               int
}

// queueCheating finds out whether a result's match is annulled, and which of its players are banned, by owner. Both are
// known after the next flush. It must follow the locks of the players' rows, for which an annulment waits.
func (c *conn) queueCheating(r *Result, owners map[string]string) (annulled *bool, banned map[string]bool) {
	annulled, banned = new(bool), map[string]bool{}
	ids := slices.Collect(maps.Keys(owners))
	for _, x := range r.Unrated {
		if x.Reason == Replacement { // others may not have played at all
			ids = append(ids, x.Player)
		}
	}
	rated := map[string]string{} // a ban outlasts a deletion, so it counts for the stand-in
	for k, id := range ids {
		ids[k] = cmp.Or(r.deleted[id], id)
		rated[ids[k]] = cmp.Or(owners[id], id)
	}
	for batch := range slices.Chunk(ids, insertBatch) {
		var id string
		c.queueEach(`SELECT player FROM overtime_bans WHERE (expires = 0 OR expires > $1)
			AND player IN (`+parameters(2, len(batch))+`)`, append([]any{now()}, values(batch)...), []any{&id},
			func() { banned[rated[id]] = true })
	}
	if len(ids) > 0 {
		var cheater string
		c.queueEach(`SELECT player_hash FROM overtime_annulled WHERE match_id = $1`, []any{r.Match}, []any{&cheater},
			func() {
				*annulled = *annulled || cheater == ""
				if k := slices.Index(hashes(ids), cheater); k >= 0 {
					banned[rated[ids[k]]] = true
				}
			})
	}
	return annulled, banned
}

// RatedMatches returns the matches in which a player with some ids has been since a time, the latest first. It
// waits for results of theirs that are being written.
func (s *Store) RatedMatches(ctx context.Context, ids []string, since time.Time) (matches []string, err error) {
	err = s.update(ctx, func(c *conn) {
		matches = nil
		var match string
		for _, id := range slices.Sorted(slices.Values(ids)) { // unlike lock, this brings no deleted player back
			c.queue(`UPDATE overtime_players SET seen = seen WHERE id = $1`, id)
		}
		c.each(`SELECT match_id FROM overtime_rating_changes WHERE applied >= $1
			AND player_hash IN (`+parameters(2, len(ids))+`) GROUP BY match_id ORDER BY MAX(applied) DESC`,
			append([]any{since.UnixMilli()}, values(hashes(ids))...), []any{&match},
			func() { matches = append(matches, match) })
	})
	return matches, err
}

// IsRated reports whether the store has a round of a match that can be annulled, or has been.
func (s *Store) IsRated(ctx context.Context, match string) (found bool, err error) {
	err = s.view(ctx, func(c *conn) {
		found = c.row(`SELECT 1 FROM overtime_rating_changes WHERE match_id = $1 LIMIT 1`, []any{match}, new(int))
	})
	return found, err
}

// Refunded returns the ids under which players have had a loss in a match that has been undone, now or earlier.
func (s *Store) Refunded(ctx context.Context, match string) (ids []string, err error) {
	err = s.view(ctx, func(c *conn) {
		var id string
		ids = nil
		c.each(`SELECT DISTINCT player FROM overtime_rating_changes
			WHERE match_id = $1 AND reason = $2 AND change < 0 AND player <> ''`, []any{match, int(Annulled)},
			[]any{&id}, func() { ids = append(ids, id) })
	})
	return ids, err
}

func hashes(ids []string) (list []string) {
	for _, id := range ids {
		list = append(list, hash([]byte(id)))
	}
	return list
}

// Annul undoes what a match has done to ratings, and returns what it has changed now. With the ids of a cheater, it
// undoes only what is owed to them, and without everything. The same then holds for the match's later rounds.
func (s *Store) Annul(ctx context.Context, match string, cheater []string) (refunds []Refund, err error) {
	err = s.update(ctx, func(c *conn) {
		marks := slices.Sorted(slices.Values(hashes(cheater)))
		if cheater == nil {
			marks = []string{""}
		}
		for _, mark := range marks {
			c.exec(`INSERT INTO overtime_annulled (match_id, player_hash, annulled) VALUES ($1, $2, $3)
				ON CONFLICT DO NOTHING`, match, mark, now())
		}
		refunds = c.undo(c.changesToUndo(match, hashes(cheater)))
	})
	if err != nil {
		return nil, err
	}
	return refunds, nil
}

// changesToUndo returns the rated rows of a match: those that are owed to a cheater, or without one all.
func (c *conn) changesToUndo(match string, cheater []string) (list []playerChange) {
	type roundSide struct {
		round uint32
		side  int
	}
	x, cheated := playerChange{match: match}, map[roundSide]bool{}
	var who string
	var reason int
	c.each(`SELECT player, player_hash, round, reason, queue, side, change FROM overtime_rating_changes
		WHERE match_id = $1 ORDER BY round, player`, []any{match},
		[]any{&x.player, &who, &x.Round, &reason, &x.queue, &x.side, &x.change}, func() {
			if slices.Contains(cheater, who) && (x.side != 0 || Reason(reason) == Replacement) {
				cheated[roundSide{x.Round, x.side}], cheated[roundSide{x.Round, -1}] = true, true
			}
			if Reason(reason) == Rated && x.player != "" {
				list = append(list, x)
			}
		})
	return slices.DeleteFunc(list, func(x playerChange) bool {
		took, part := cheated[roundSide{x.Round, -1}], cheated[roundSide{x.Round, x.side}]
		return cheater != nil && !(took && owedToCheating(x.change, part))
	})
}

// undo takes back those of a match's changes that still stand once their players are locked.
func (c *conn) undo(list []playerChange) (refunds []Refund) {
	names := map[string]string{}
	for _, x := range list {
		names[x.player] = ""
	}
	owners := c.lock(names)
	type rating struct{ owner, queue string }
	type ownersRound struct {
		owner string
		round uint32
	}
	sums, rounds, counted := map[rating]float64{}, map[rating]int{}, map[ownersRound]bool{}
	for _, x := range list {
		stands := c.exec(`UPDATE overtime_rating_changes SET reason = $1
			WHERE hash = $2 AND round = $3 AND reason = $4 AND player <> ''`,
			int(Annulled), x.key(), x.Round, int(Rated)) == 1
		if once := (ownersRound{owners[x.player], x.Round}); stands && !counted[once] {
			counted[once] = true // a player has a row for each of their ids
			rounds[rating{once.owner, x.queue}]++
			sums[rating{once.owner, x.queue}] -= x.change
		} else if !stands && c.isGone(x.player) { // they were deleted just now, and the lock has made a row
			c.deleteRows(x.player)
		}
	}
	for who, sum := range sums {
		var x Rating
		if c.row(`UPDATE overtime_ratings SET mu = mu + $1, rounds = rounds - $2 WHERE player = $3 AND queue = $4
			RETURNING mu`, []any{sum, rounds[who], who.owner, who.queue}, &x.Mu) {
			c.queue(`UPDATE overtime_scores SET points = $1, rounds = rounds - $2 WHERE player = $3 AND board = $4`,
				x.points(), rounds[who], who.owner, RatingBoard(who.queue))
			refunds = append(refunds, Refund{list[0].match, who.owner, who.queue, int(math.Round(sum))})
		}
	}
	slices.SortFunc(refunds, func(a, b Refund) int {
		return cmp.Or(cmp.Compare(a.Player, b.Player), cmp.Compare(a.Queue, b.Queue))
	})
	return refunds
}

// finishAnnulments undoes the rounds that were being written while their match was annulled.
func (s *Store) finishAnnulments(ctx context.Context) error {
	var matches []string
	err := s.view(ctx, func(c *conn) {
		var match string
		c.each(`SELECT match_id FROM overtime_annulled a WHERE player_hash = ''
			AND EXISTS (SELECT 1 FROM overtime_rating_changes WHERE match_id = a.match_id AND reason = $1
			AND player <> '')`, []any{int(Rated)}, []any{&match}, func() { matches = append(matches, match) })
	})
	for k := 0; err == nil && k < len(matches); k++ {
		_, err = s.Annul(ctx, matches[k], nil)
	}
	return err
}
