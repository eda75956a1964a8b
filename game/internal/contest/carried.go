package contest

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// carried has the points with which players and teams have begun the round, if those are the ones with which the
// previous round had ended. It is sorted by byScorer, and nil if scores do not carry over.
type carried []game.Score

// byScorer orders the lines of teams, and then those of players.
func byScorer(a, b game.Score) int {
	if a.Player == 0 && b.Player == 0 {
		return cmp.Compare(a.Team, b.Team)
	}
	return cmp.Compare(a.Player, b.Player)
}

// of returns the points that the player or team of a line has carried over.
func (c carried) of(line game.Score) int32 {
	if i, found := slices.BinarySearchFunc(c, line, byScorer); found {
		return c[i].Points
	}
	return 0
}

// carriedOver compares the last scores of a round with the first of the next, and sorts both. Teams and players are
// judged apart, since a game may keep the rounds won and reset the kills. Teams may have changed sides.
func carriedOver(closing, opening []game.Score) (kept carried) {
	slices.SortStableFunc(closing, byScorer)
	slices.SortStableFunc(opening, byScorer)
	for _, ofTeams := range []bool{true, false} {
		var was, now []int32
		var lines carried
		for _, s := range opening {
			if i, found := slices.BinarySearchFunc(closing, s, byScorer); found && (s.Player == 0) == ofTeams {
				was, now = append(was, closing[i].Points), append(now, s.Points)
				lines = append(lines, s)
			}
		}
		if ofTeams {
			slices.Sort(was)
			slices.Sort(now)
		}
		// Level scores, such as the lives of a new round, say nothing, and change no ranking.
		if len(now) > 0 && slices.Equal(was, now) && (len(now) == 1 || slices.Min(now) != slices.Max(now)) {
			kept = append(kept, lines...)
		}
	}
	return kept
}
