package progress

import (
	"cmp"
	"math"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game/loop"
)

// Round is a finished or abandoned round of a match. It has one line for each player.
type Round struct {
	Match, Game string
	Labels      map[string]string
	loop.Standings

	info    *loop.Info          // of the match, at the end of the round or soon after
	contest loop.Contest        // with one Attendance for each player
	began   uint32              // the tick in which the round before has ended, or 0
	last    bool                // no round follows
	aliases map[string][]string // see store.Result
}

// identities is the part of identity.Registry that says which lines are those of one player.
type identities interface {
	Owner(player string) string
	Related(player string) []string
}

// mergeLines returns standings with one line for each player, whatever ids they had in the round. A guest and an
// account that keep separate progress keep their own lines, but both have left if one has.
func mergeLines(s loop.Standings, players identities, lowerIsBetter bool) loop.Standings {
	var lines []loop.Standing
	byOwner, came, left := map[string]int{}, map[string]bool{}, map[string]uint32{}
	person := func(id string) string { return slices.Min(players.Related(id)) }
	for _, x := range s.Lines {
		if x.ID == "" {
			lines = append(lines, x)
			continue
		}
		owner, who := players.Owner(x.ID), person(x.ID)
		if i, again := byOwner[owner]; again {
			lines[i] = lines[i].Merge(x, lowerIsBetter)
		} else {
			byOwner[owner], lines = len(lines), append(lines, x)
		}
		came[who] = came[who] || !x.Absent
		if gone, again := left[who]; x.Left && !x.Absent && (!again || x.Gone < gone) {
			left[who] = x.Gone
		}
	}
	s.Lines = nil
	for _, x := range lines {
		if x.ID != "" {
			who := person(x.ID)
			if x.Absent && came[who] {
				continue
			}
			if gone, ok := left[who]; ok && !x.Left && (x.Final.Tick == 0 || gone <= x.Final.Tick) {
				x.Left, x.Gone, x.Final = true, gone, loop.Final{}
			}
		}
		s.Lines = append(s.Lines, x)
	}
	return s
}

// aliases returns, for each id in a round, the others whose lines mergeLines puts together with its own.
func aliases(s loop.Standings, players identities) map[string][]string {
	byOwner, found := map[string][]string{}, map[string][]string{}
	for _, x := range s.Lines {
		if owner := players.Owner(x.ID); x.ID != "" && !x.Absent && !slices.Contains(byOwner[owner], x.ID) {
			byOwner[owner] = append(byOwner[owner], x.ID)
		}
	}
	for _, ids := range byOwner {
		for i := 0; len(ids) > 1 && i < len(ids); i++ {
			found[ids[i]] = slices.Concat(ids[:i], ids[i+1:])
		}
	}
	return found
}

// side is a team, or a player without one.
type side struct {
	lines   []loop.Standing
	gone    int64 // the tick in which its last player left, or stayed
	scored  bool
	carried bool  // points has some of earlier rounds
	missing int   // players without a final score, where points are a cost
	points  int64 // higher is better
}

// stayed is side.gone if a player is there at the end.
const stayed = math.MaxInt64

func (a *side) compare(b *side) int {
	if a.gone != stayed || b.gone != stayed {
		return cmp.Compare(b.gone, a.gone)
	}
	return a.compareScores(b)
}

func (a *side) compareScores(b *side) int {
	if a.scored != b.scored {
		if a.scored {
			return -1
		}
		return 1
	}
	return cmp.Or(a.missing-b.missing, cmp.Compare(b.points, a.points))
}

// Teams ranks the round's players for ratings, and says who has left. Sides with a score come first, then those without
// one, then those that have left, the earliest last. Bots are left out. It is empty if the round says nothing about
// anybody's skill.
func (r *Round) Teams(lowerIsBetter bool) (teams []store.Team, left []string) {
	sides := r.sides()
	if !r.Scored || len(sides) == 0 {
		return nil, nil
	}
	r.score(sides, lowerIsBetter)
	slices.SortStableFunc(sides, (*side).compare)
	first, last := sides[0], sides[len(sides)-1]
	if first.compare(last) == 0 && (first.gone != stayed || !first.scored) {
		return nil, nil
	}
	decided := int64(stayed) // after this tick the first side had no opponent, and was free to go
	if len(sides) > 1 {
		decided = sides[1].gone
	}
	for _, s := range sides {
		for _, x := range s.lines {
			if !x.Bot && x.Left && int64(x.Gone) <= decided {
				left = append(left, x.ID)
			}
		}
	}
	return ranking(sides, func(x loop.Standing) bool { return !x.Bot }), left
}

// ranking returns sorted sides as teams of the players who are rated.
func ranking(sides []*side, rated func(loop.Standing) bool) (teams []store.Team) {
	rank := 0
	for i, s := range sides {
		if i > 0 && sides[i-1].compare(s) != 0 {
			rank = i
		}
		team := store.Team{Rank: rank}
		for _, x := range s.lines {
			if rated(x) {
				team.Players = append(team.Players, x.ID)
			}
		}
		if len(team.Players) > 0 {
			teams = append(teams, team)
		}
	}
	return teams
}

func (r *Round) sides() (sides []*side) {
	byTeam := map[uint32]*side{}
	for _, x := range r.Lines {
		if x.ID == "" {
			continue
		}
		s := byTeam[x.Team]
		if s == nil || x.Team == 0 {
			s = &side{}
			sides, byTeam[x.Team] = append(sides, s), s
		}
		if s.lines = append(s.lines, x); x.Left {
			s.gone = max(s.gone, int64(x.Gone))
		} else {
			s.gone = stayed
		}
	}
	return sides
}

// score gives each side the points of its team's own line, or else the sum of its players'. Where points are a cost,
// such as times or strokes, a sum is low because a player has not finished, so those players are counted too.
func (r *Round) score(sides []*side, lowerIsBetter bool) {
	sign := int64(1)
	if lowerIsBetter {
		sign = -1
	}
	own, earned, negative := map[uint32]loop.Standing{}, false, false
	for _, x := range r.Lines {
		if x.ID == "" && x.Team != 0 {
			own[x.Team] = x
		}
		earned, negative = earned || x.Points > 0, negative || x.Points < 0
	}
	cost := lowerIsBetter || negative && !earned
	for _, s := range sides {
		if x, listed := own[s.lines[0].Team]; listed {
			s.points, s.scored, s.carried = sign*int64(x.Points), true, x.Carried != 0
			continue
		}
		for _, x := range s.lines {
			s.points, s.scored = s.points+sign*int64(x.Points), s.scored || !x.Unscored
			s.carried = s.carried || x.Carried != 0
			if cost && (x.Left || x.Unscored) {
				s.missing++
			}
		}
		if !s.scored {
			s.missing = 0
		}
	}
}
