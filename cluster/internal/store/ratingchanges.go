package store

import (
	"context"
	"math"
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

// A RatingChange is kept as a row of overtime_applied, which needs no new schema, so that v0.5.0 shares the database
// and restores its backups. The key is a hash of the match and the player, and the column round has 22 bits of the
// round, 8 of the reason and 16 of each rating. The row is dated so that Prune removes it after changeLife.
const changeLife = 24 * time.Hour

func changeKey(match, player string) string { return "rating " + hash([]byte(match+" "+player)) }

func (x RatingChange) row(match, player string) []any {
	short := func(rating int) int64 { return int64(uint16(max(math.MinInt16, min(rating, math.MaxInt16)))) }
	packed := int64(min(x.Round, 1<<22-1))<<40 | int64(x.Reason)<<32 | short(x.Before)<<16 | short(x.After)
	return []any{changeKey(match, player), packed, now() - (appliedLife - changeLife).Milliseconds()}
}

func insertChanges(rows [][]any) insertion {
	return insertion{`INSERT INTO overtime_applied (match_id, round, applied)`, rows, `ON CONFLICT DO NOTHING`}
}

// RatingChanges returns what the rounds of a match have done to a player within the last day, in their order. ids are
// all of that player's, at least one.
func (s *Store) RatingChanges(ctx context.Context, match string, ids []string) (list []RatingChange, err error) {
	var keys []string
	for _, id := range ids {
		keys = append(keys, changeKey(match, id))
	}
	err = s.view(ctx, func(c *conn) {
		var x int64
		args := padded(keys)
		c.each(`SELECT round FROM overtime_applied WHERE match_id IN (`+parameters(1, len(args))+`) ORDER BY round`,
			args, []any{&x}, func() {
				list = append(list, RatingChange{uint32(x >> 40), Reason(x >> 32), int(int16(x >> 16)), int(int16(x))})
			})
	})
	return list, err
}
