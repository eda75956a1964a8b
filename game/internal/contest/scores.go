package contest

import (
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// This file asks the game for its scores. A game that panics over them has none; its host reports that.

// askScores returns the game's score table, which is valid until the next call.
func (s *State) askScores(t *Tick) (table []game.Score, ok bool) {
	defer func() { _ = recover() }()
	scorer, scores := hosting.Find[game.Scorer](t.Game)
	if !scores {
		return nil, false
	}
	s.scores = scorer.Scores(s.scores[:0])
	return s.scores, true
}

// copyScores returns a copy of the game's score table.
func (s *State) copyScores(t *Tick) []game.Score {
	table, _ := s.askScores(t)
	return slices.Clone(table)
}

// scoreTable returns the points by player, which are nil if the game has no scores, and the lines of teams.
func (s *State) scoreTable(t *Tick) (points map[uint32]int32, teams []Standing) {
	table, ok := s.askScores(t)
	if !ok {
		return nil, nil
	}
	points = map[uint32]int32{}
	for _, x := range table {
		if x.Player == 0 {
			teams = append(teams, Standing{Team: x.Team, Points: x.Points, Carried: s.carried.of(x)})
		} else {
			points[x.Player] = x.Points
		}
	}
	return points, teams
}

// line returns a player's line in a score table.
func (s *State) line(t *Tick, p game.Player, table map[uint32]int32) Standing {
	points, listed := table[p.Number]
	return Standing{ID: p.ID, Name: p.Name, Team: p.Team, Points: points, Bot: p.Bot,
		Unscored: !listed && t.has(behavior.UnscoredLines), Carried: s.carried.of(game.Score{Player: p.Number})}
}

// Scored reports whether the game has a score table, or has given a player of the lineup a final score.
func (s *State) Scored(t *Tick) bool {
	_, ok := s.askScores(t)
	return ok || slices.ContainsFunc(s.lineup.Entries(), func(e game.Entry) bool { return e.Finished })
}

// ScoresTeams reports whether the game's score table has a line for a team.
func (s *State) ScoresTeams(t *Tick) bool {
	table, _ := s.askScores(t)
	return slices.ContainsFunc(table, func(x game.Score) bool { return x.Player == 0 })
}

// hasLeader asks the game once a tick, however many leave.
func (t *Tick) hasLeader() bool {
	if t.leader == nil {
		t.leader = new(hosting.HasLeader(t.Game))
	}
	return *t.leader
}

// anybodyLeads reports whether any player or team has gained more than another in this round.
func (s *State) anybodyLeads(t *Tick) bool {
	if s.carried == nil {
		return t.hasLeader()
	}
	table, _ := s.askScores(t)
	return s.carried.anyLeads(table)
}

// anyLeads is anybodyLeads for a score table.
func (c carried) anyLeads(table []game.Score) bool {
	gains := slices.Clone(table)
	for i := range gains {
		gains[i].Points -= c.of(gains[i])
	}
	return hosting.AnyLeads(gains)
}

// KeepScores notes the last scores of a round from which the next one gets a state.
func (s *State) KeepScores(t *Tick) {
	if t.Head.HasStore() && t.has(behavior.CarriedScores) {
		t.closing = s.copyScores(t)
	}
}

// CarryScores follows the first step of a further round, in which the players have joined it.
func (s *State) CarryScores(t *Tick) {
	s.carried = nil
	if t.closing != nil && !t.RoundEnded {
		s.carried = carriedOver(t.closing, s.copyScores(t))
	}
}
