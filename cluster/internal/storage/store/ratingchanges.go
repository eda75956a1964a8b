package store

import (
	"cmp"
	"context"
)

// Reason says why a round has not changed a player's rating. The numbers are stored.
type Reason uint8

// The reasons.
const (
	Rated Reason = iota // it has
	UnratedQueue
	NoScores
	WithBots
	NoShow
	CalledOff
	NotPlayed
	NoOpponent
	UnevenTeams
	Replacement
	SameParty
	Annulled
	Spared // the round counts, but they would have lost without a teammate who had left
	Update // a release has required a later client in mid-match
)

// Unrated is a player whose rating a round leaves as it is. They may still be in a Team, for the others' ratings.
type Unrated struct {
	Player string `json:"player"`
	Reason Reason `json:"reason"`
}

// RatingChange is what one round has done to a player's rating, in whole points.
type RatingChange struct {
	Round         uint32
	Reason        Reason
	Before, After int // if Rated or Spared
}

// playerChange is a RatingChange with what an annulment needs.
type playerChange struct {
	RatingChange
	match, player string

	queue  string
	side   int     // see Rerating; 0 for a player in no team
	change float64 // of Rating.Mu

	deleted string // the id for which player stands in, or ""
}

// changeKey is a hash, so that no row names a player who has been deleted.
func changeKey(match, player string) string { return hash([]byte(match + " " + player)) }

// rated returns the player's id if it may be needed for a refund, or else "".
func (x playerChange) rated() string {
	if x.Reason != Rated || x.deleted != "" {
		return ""
	}
	return x.player
}

func (x playerChange) key() string { return changeKey(x.match, x.player) }

// RatingChanges returns what the rounds of a match have done to a player, in their order. ids are all of that player's,
// at least one.
func (s *Store) RatingChanges(ctx context.Context, match string, ids []string) (list []RatingChange, err error) {
	var keys []string
	for _, id := range ids {
		keys = append(keys, changeKey(match, id))
	}
	err = s.view(ctx, func(c *conn) { list = c.ratingChanges(keys) })
	return list, err
}

func (c *conn) ratingChanges(keys []string) (list []RatingChange) {
	var x RatingChange
	var reason int
	args := padded(keys)
	c.each(`SELECT round, reason, old_rating, new_rating FROM overtime_rating_changes
		WHERE hash IN (`+parameters(1, len(args))+`) ORDER BY round, reason`, args,
		[]any{&x.Round, &reason, &x.Before, &x.After}, func() {
			x.Reason = Reason(reason)
			list = append(list, x)
		})
	return list
}

func insertRatingChanges(list []playerChange) insertion {
	var rows [][]any
	for _, x := range list {
		rows = append(rows, []any{x.key(), x.Round, int(x.Reason), x.Before, x.After, now(), x.match,
			hash([]byte(cmp.Or(x.deleted, x.player))), x.rated(), x.queue, x.side, x.change})
	}
	return insertion{`INSERT INTO overtime_rating_changes (hash, round, reason, old_rating, new_rating, applied,
		match_id, player_hash, player, queue, side, change)`, rows, `ON CONFLICT DO NOTHING`}
}
