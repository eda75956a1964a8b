package loop

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// carried has the points with which players and teams have begun the round, if those are the ones with which the
// previous round had ended. It is sorted by byScorer, and nil if scores do not carry over. It is match state from
// journal.Format8 on.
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
				was, now, lines = append(was, closing[i].Points), append(now, s.Points), append(lines, s)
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

// closingScores returns what noteCarried needs of a round from which the next one gets a state, or nil.
func (c *Core) closingScores(previous []byte) []game.Score {
	if previous == nil || !c.head.HasStore() || !c.has(journal.Format8) {
		return nil
	}
	return c.safeScores()
}

// noteCarried follows the first step of a further round, in which the players have joined it.
func (c *Core) noteCarried(closing []game.Score) {
	c.carried = nil
	if closing != nil && !c.roundEnded {
		c.carried = carriedOver(closing, c.safeScores())
	}
}

// dropCarried is for a state that is imported in an earlier format.
func (c *Core) dropCarried() {
	c.carried = nil
	for i := range c.progress.leavers {
		c.progress.leavers[i].Carried = 0
	}
}

// safeScores returns a copy of the score table, or nil if the game panics over it; Match.scores reports that.
func (c *Core) safeScores() []game.Score {
	defer func() { _ = recover() }()
	return slices.Clone(c.Scores())
}

func (c *Core) appendCarried(b []byte) []byte {
	if c.carried == nil {
		return b
	}
	le := binary.LittleEndian
	b = le.AppendUint32(b, uint32(len(c.carried)))
	for _, s := range c.carried {
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, s.Player), s.Team), uint32(s.Points))
	}
	return b
}

func (c *Core) loadCarried(r *reader) {
	c.carried = nil
	for n := r.count(12); n > 0; n-- {
		c.carried = append(c.carried, game.Score{Player: r.u32(), Team: r.u32(), Points: int32(r.u32())})
	}
}
