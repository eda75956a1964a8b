package progress

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game/loop"
)

// Round is a finished round of a match.
type Round struct {
	Match, Game string
	Labels      map[string]string
	loop.Standings
}

// Teams ranks the round's players for ratings. A team has the points of its own line, or else the sum of its players';
// a player without a team is a team of one. Whoever left is last, and bots are left out. It is empty if the game keeps
// no score.
func (r *Round) Teams() (teams []store.Team) {
	type side struct {
		players []string
		points  int64
		left    int // 1 if they did
	}
	var sides []*side
	byTeam := map[uint32]*side{}
	for _, x := range r.Lines {
		if x.ID == "" || !r.Scored {
			continue
		}
		s := byTeam[x.Team]
		if x.Left {
			s = &side{left: 1}
			sides = append(sides, s)
		} else if s == nil || x.Team == 0 {
			s = &side{}
			sides, byTeam[x.Team] = append(sides, s), s
		}
		if !x.Left {
			s.points += int64(x.Points)
		}
		if !x.Bot {
			s.players = append(s.players, x.ID)
		}
	}
	for _, x := range r.Lines {
		if s := byTeam[x.Team]; x.ID == "" && x.Team != 0 && s != nil {
			s.points = int64(x.Points)
		}
	}
	order := func(a, b *side) int { return cmp.Or(a.left-b.left, cmp.Compare(b.points, a.points)) }
	slices.SortStableFunc(sides, order)
	rank := 0
	for i, s := range sides {
		if i > 0 && order(sides[i-1], s) != 0 {
			rank = i
		}
		if len(s.players) > 0 {
			teams = append(teams, store.Team{Players: s.players, Rank: rank})
		}
	}
	return teams
}
