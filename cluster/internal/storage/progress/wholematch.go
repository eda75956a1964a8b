package progress

import (
	"slices"

	"github.com/overtime-server/overtime/game/loop"
)

// wholeMatch returns all rounds as a first one. In each round, a player gets a point for every side with a worse score
// than theirs. If scores carry over, only the latest count.
func (r *Round) wholeMatch(lowerIsBetter bool) *Round {
	i, points := r.info, map[string]int32{}
	whole := &Round{info: i, contest: r.contest, Standings: loop.Standings{Round: 1, Tick: r.Tick, Scored: true,
		Abandoned: r.Abandoned && !r.anyPoints()}}
	whole.contest.CalledOff = i.CalledOff
	attended := map[string]loop.Attendance{}
	for _, a := range r.contest.Attendance {
		attended[a.ID] = loop.Attendance{ID: a.ID, Team: a.Team, Part: a.Part}
	}
	carries := false
	for _, s := range i.Earlier {
		if s.Abandoned || s.CalledOff {
			continue
		}
		// A leaver's line may have an outdated team, and the attendance has that of the last round.
		counts := func(x loop.Standing) bool { return !x.Left || x.Team == 0 || s.Round == r.Round }
		var players []loop.PlayerConduct
		for _, x := range s.Lines {
			if a, listed := attended[x.ID]; listed && counts(x) {
				players = append(players, loop.PlayerConduct{Attendance: a})
			}
		}
		sides, _ := (&Round{Standings: s}).rank(players, lowerIsBetter)
		if carries = carries || slices.ContainsFunc(sides, func(s *side) bool { return s.carried }); carries {
			clear(points)
		}
		best := make([]int32, len(sides))
		for k, beaten := len(sides)-1, 0; k >= 0; k-- {
			if k+1 < len(sides) && sides[k].compare(sides[k+1]) != 0 {
				beaten = len(sides) - k - 1
			}
			for _, x := range sides[k].lines {
				if counts(x) {
					points[x.ID] += int32(beaten)
				}
				best[k] = max(best[k], points[x.ID])
			}
		}
		if len(sides) == 2 && !carries && uint32(max(best[0]-best[1], best[1]-best[0])) > i.Rounds-s.Round {
			whole.decide(s.Tick)
			break
		}
	}
	ofTeam := map[uint32]int32{}
	for _, a := range r.contest.Attendance {
		whole.Lines = append(whole.Lines, loop.Standing{ID: a.ID, Team: a.Team, Points: points[a.ID]})
		ofTeam[a.Team] = max(ofTeam[a.Team], points[a.ID])
	}
	for team, points := range ofTeam {
		whole.Lines = append(whole.Lines, loop.Standing{Team: team, Points: points})
	}
	return whole
}

// decide ends the match at the tick after which no round could change its outcome.
func (r *Round) decide(tick uint32) {
	r.Tick, r.Abandoned, r.contest.CalledOff = tick, false, false
	r.contest.Attendance = slices.Clone(r.contest.Attendance)
	for k := range r.contest.Attendance {
		if a := &r.contest.Attendance[k]; a.Away > tick {
			a.Away, a.Left, a.Unchecked, a.LockedOut = 0, false, false, false
		}
	}
}
