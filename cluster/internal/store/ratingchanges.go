package store

import (
	"context"
	"time"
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
	Before, After int // if Rated
}

// changeLife is how long a RatingChange is kept.
const changeLife = 24 * time.Hour

// playerChange is a RatingChange with its changeKey.
type playerChange struct {
	key string
	RatingChange
}

// changeKey is a hash, so that no row names a player who has been deleted.
func changeKey(match, player string) string { return hash([]byte(match + " " + player)) }

func (x RatingChange) of(match, player string) playerChange {
	return playerChange{changeKey(match, player), x}
}

// RatingChanges returns what the rounds of a match have done to a player within the last day, in their order. ids are
// all of that player's, at least one.
func (s *Store) RatingChanges(ctx context.Context, match string, ids []string) (list []RatingChange, err error) {
	var keys []string
	for _, id := range ids {
		keys = append(keys, changeKey(match, id))
	}
	err = s.view(ctx, func(c *conn) {
		c.holdSchema()
		list = c.layout().ratingChanges(c, keys)
	})
	return list, err
}
