package progress

import (
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// dodgeSeconds is how long a player must have waited for the others, before leaving is not their fault.
const dodgeSeconds = 5

// Verdict says whether a round is rated, and for whom. Its fields are those of store.Result.
type Verdict struct {
	Teams   []store.Team
	Left    []string
	Unrated []store.Unrated
}

// Judge is a pure function of the lineup and the scores. Without a lineup, it only ranks the round.
func (r *Round) Judge(lowerIsBetter bool) (v Verdict) {
	i := r.info
	switch {
	case i == nil || i.Lineup == nil:
		v.Teams, v.Left = r.Teams(lowerIsBetter)
		return v
	case i.Terms.Unrated:
		return r.Unrated(store.UnratedQueue)
	case slices.ContainsFunc(i.Lineup, func(e game.Entry) bool { return e.Bot && !e.Replacement }):
		return r.Unrated(store.WithBots)
	case i.Terms.RateOnce && !r.last:
		return v
	case !r.Scored && !slices.ContainsFunc(i.Earlier, func(s loop.Standings) bool { return s.Scored }):
		return r.Unrated(store.NoScores)
	case i.Terms.RateOnce:
		return r.wholeMatch(lowerIsBetter).judge(false)
	}
	return r.contested().judge(lowerIsBetter)
}

// Unrated returns the verdict that changes nobody's rating, for a reason.
func (r *Round) Unrated(why store.Reason) Verdict { return r.verdict(nil, nil, nil, why) }

// judge takes a round that has the lines of exactly those who had to play it.
func (r *Round) judge(lowerIsBetter bool) Verdict {
	noShows, spoiled := r.info.NoShows()
	unplayed, sides := r.unplayed(), r.sides()
	switch {
	case spoiled && r.Round == 1 && r.shutOut(noShows):
		waited := func(id string) bool { return r.info.Lineup.Find(id).Since >= uint32(dodgeSeconds*r.info.Hz) }
		return r.penalize(slices.DeleteFunc(r.firstToLeave(), waited), store.NotPlayed)
	case spoiled && r.Round == 1:
		return r.penalize(noShows, store.NoShow)
	case spoiled && r.lacksPlayers():
		return r.Unrated(store.NoShow)
	case r.CalledOff:
		return r.penalize(append(noShows, r.firstToLeave()...), store.CalledOff)
	case r.optional() && (unplayed || len(sides) < 2):
		return r.Unrated(store.NotPlayed)
	case len(sides) < 2:
		return r.Unrated(store.NoOpponent)
	case r.optional() && len(r.info.Terms.Teams) > 1 && r.lacksPlayers():
		return r.Unrated(store.UnevenTeams)
	case unplayed && !walkover(sides, r.firstToLeave()):
		return r.penalize(r.firstToLeave(), store.NotPlayed)
	}
	teams, left := r.withoutNewSides(sides).Teams(lowerIsBetter)
	switch {
	case len(teams) > 1:
		return r.verdict(teams, left, r.exemptions(sides, left), store.NotPlayed)
	case r.Abandoned:
		return r.Unrated(store.NotPlayed)
	}
	return r.Unrated(store.NoScores)
}

// withoutNewSides returns the round without the replacements who play on for a side that all others have left, since
// its opponents have won.
func (r *Round) withoutNewSides(sides []*side) *Round {
	late, before := map[string]bool{}, r.previousEnd()
	for _, e := range r.info.Lineup {
		late[e.ID] = e.Replacement && e.Came > before
	}
	for _, s := range sides {
		if slices.ContainsFunc(s.lines, func(x loop.Standing) bool { return !x.Left && !late[x.ID] }) {
			for _, x := range s.lines {
				delete(late, x.ID)
			}
		}
	}
	out := *r
	out.Lines = slices.DeleteFunc(slices.Clone(r.Lines), func(x loop.Standing) bool { return late[x.ID] })
	return &out
}

// unplayed reports whether a round was abandoned while nobody led, or was optional and has passed without a point.
func (r *Round) unplayed() bool {
	first := map[bool]int32{} // the points of a team, and of a player
	for _, x := range r.Lines {
		if _, known := first[x.ID == ""]; !known && r.Abandoned {
			first[x.ID == ""] = x.Points
		}
		if x.Points != first[x.ID == ""] || x.Final.Tick != 0 {
			return false
		}
	}
	return r.Abandoned || r.optional()
}

// verdict has a reason for each player of the lineup: their own, which may be store.Rated, or else the common one.
func (r *Round) verdict(teams []store.Team, left []string, own map[string]store.Reason, common store.Reason) Verdict {
	v := Verdict{Teams: teams, Left: left}
	if r.info == nil {
		return v
	}
	for _, e := range r.info.Lineup {
		why, found := own[e.ID]
		if !found {
			why = common
		}
		if why != store.Rated && !e.Bot {
			v.Unrated = append(v.Unrated, store.Unrated{Player: e.ID, Reason: why})
		}
	}
	return v
}

// penalize lets some players lose against all others, whose ratings stay as they are.
func (r *Round) penalize(ids []string, why store.Reason) Verdict {
	var others []string
	own := map[string]store.Reason{}
	for _, e := range r.info.Lineup {
		if slices.Contains(ids, e.ID) {
			own[e.ID] = store.Rated
		} else if !e.Replacement {
			others = append(others, e.ID)
		}
	}
	if len(ids) == 0 || len(others) == 0 {
		return r.Unrated(why)
	}
	return r.verdict([]store.Team{{Players: others}, {Players: ids, Rank: 1}}, ids, own, why)
}

// optional reports whether players were free to leave instead of playing the round.
func (r *Round) optional() bool { return r.Round > 1 && r.info.Rounds == 0 }

// previousEnd returns the tick in which the round before has ended, or 0.
func (r *Round) previousEnd() (tick uint32) {
	for _, x := range r.info.Results {
		if x.Round < r.Round {
			tick = x.Tick
		}
	}
	return tick
}

// contested returns the round without those who had rightly gone before it, and with those who should have stayed.
func (r *Round) contested() *Round {
	if r.Round == 1 {
		return r
	}
	out, before := *r, r.previousEnd()
	out.Lines = slices.Clone(r.Lines)
	_, spoiled := r.info.NoShows()
	for _, e := range r.info.Lineup {
		if e.Came == 0 || e.Status == game.StatusPlaying || e.Since > r.Tick {
			continue
		}
		k := slices.IndexFunc(out.Lines, func(x loop.Standing) bool { return x.ID == e.ID })
		if k >= 0 && e.Since > before && (e.Early || e.Status == game.StatusKicked) {
			continue
		}
		if k >= 0 {
			out.Lines = slices.Delete(out.Lines, k, k+1)
		}
		if !r.optional() && !spoiled && !e.Replacement {
			out.Lines = append(out.Lines, emptyLine(e, true))
		}
	}
	return &out
}

// emptyLine is that of a player without a score.
func emptyLine(e game.Entry, left bool) loop.Standing {
	x := loop.Standing{ID: e.ID, Name: e.Name, Team: e.Team, Bot: e.Bot, Unscored: true}
	if x.Absent = e.Came == 0; left || x.Absent {
		x.Left, x.Gone = true, e.Since
	}
	return x
}

// wholeMatch returns all rounds as a first one. A player has a point for each side that theirs has beaten in a round.
func (r *Round) wholeMatch(lowerIsBetter bool) *Round {
	i, points, decided, complete := r.info, map[string]int32{}, r.Tick, r.Round == r.info.Rounds
	calledOff := i.CalledOff
	for _, s := range i.Earlier {
		if s.Abandoned || s.CalledOff {
			continue
		}
		teams, _ := (&Round{Standings: s, info: i}).contested().Teams(lowerIsBetter)
		best := make([]int32, len(teams))
		for k, team := range teams {
			next := slices.IndexFunc(teams, func(t store.Team) bool { return t.Rank > team.Rank })
			for _, id := range team.Players {
				if next > 0 {
					points[id] += int32(len(teams) - next)
				}
				best[k] = max(best[k], points[id])
			}
		}
		if len(teams) == 2 && i.Rounds > 0 && uint32(max(best[0]-best[1], best[1]-best[0])) > i.Rounds-s.Round {
			decided, complete, calledOff = s.Tick, true, false
			break
		}
	}
	whole := &Round{info: i, Standings: loop.Standings{Round: 1, Tick: r.Tick, Scored: true, CalledOff: calledOff}}
	whole.Abandoned = r.unplayed()
	ofTeam := map[uint32]int32{}
	for _, e := range i.Lineup {
		if e.Came != 0 || !e.Replacement {
			excused := (e.Finished || e.Seated()) && complete && e.Since > r.previousEnd()
			x := emptyLine(e, e.Early && !excused && e.Since <= decided)
			x.Points, x.Unscored = points[e.ID], false
			whole.Lines, ofTeam[e.Team] = append(whole.Lines, x), max(ofTeam[e.Team], x.Points)
		}
	}
	for team, points := range ofTeam {
		whole.Lines = append(whole.Lines, loop.Standing{Team: team, Points: points})
	}
	return whole
}

// shutOut reports whether some players were still on their way when another one ended the round by leaving.
func (r *Round) shutOut(ids []string) bool {
	overdue := func(id string) bool { return r.info.Lineup.Find(id).Status != game.StatusExpected }
	return !r.Abandoned && !slices.ContainsFunc(ids, overdue) && len(r.firstToLeave()) > 0
}

// lacksPlayers reports whether the round began with markedly fewer players than the match was made for.
func (r *Round) lacksPlayers() bool {
	originals, players := 0, 0
	for _, e := range r.info.Lineup {
		if !e.Replacement {
			originals++
		}
	}
	for _, x := range r.Lines {
		if e := r.info.Lineup.Find(x.ID); e.Came != 0 && (!e.Replacement || e.Came <= r.previousEnd()) {
			players++
		}
	}
	return (originals-players)*loop.MissedAmong >= originals
}

// firstToLeave returns the original players who left or disconnected before all others. Once a round has been played,
// those of their team who followed before any opponent are among them.
func (r *Round) firstToLeave() (ids []string) {
	var left []loop.Standing
	for _, x := range r.Lines {
		e := r.info.Lineup.Find(x.ID)
		if !x.Left && e.Status == game.StatusAway && e.Early && !e.Finished && e.Since <= r.Tick {
			x = emptyLine(e, true)
		}
		if e.Status != game.StatusPlaying {
			x.Gone = min(x.Gone, e.Since) // an operator's pause moves the ticks of lines, but not those of the lineup
		}
		if x.Left && !x.Absent && !e.Replacement {
			left = append(left, x)
		}
	}
	slices.SortStableFunc(left, func(a, b loop.Standing) int { return int(a.Gone) - int(b.Gone) })
	for _, x := range left {
		if x.Gone > left[0].Gone && (r.Round == 1 || x.Team == 0 || x.Team != left[0].Team) {
			break
		}
		ids = append(ids, x.ID)
	}
	return ids
}

// walkover reports whether some players are all of one of two sides.
func walkover(sides []*side, ids []string) bool {
	return len(sides) == 2 && slices.ContainsFunc(sides, func(s *side) bool {
		return !slices.ContainsFunc(s.lines, func(x loop.Standing) bool { return !slices.Contains(ids, x.ID) })
	})
}

// exemptions returns, for each player of a played round, store.Rated or why its outcome says nothing about them.
func (r *Round) exemptions(sides []*side, left []string) map[string]store.Reason {
	entries, home, split := map[string]game.Entry{}, map[uint32]*side{}, map[uint32]bool{}
	for _, e := range r.info.Lineup {
		entries[e.ID] = e
	}
	for _, s := range sides {
		for _, x := range s.lines {
			party := entries[x.ID].Party
			split[party] = split[party] || party != 0 && home[party] != nil && home[party] != s
			home[party] = s
		}
	}
	reasons, before := map[string]store.Reason{}, r.previousEnd()
	for _, s := range sides {
		for _, x := range s.lines {
			switch e, quit := entries[x.ID], slices.Contains(left, x.ID); {
			case e.Replacement && e.Came > before && (!quit || int64(x.Gone) >= s.gone):
				reasons[x.ID] = store.Replacement
			case split[e.Party] && (!quit || len(home) == 1):
				reasons[x.ID] = store.SameParty
			default:
				reasons[x.ID] = store.Rated
			}
		}
	}
	return reasons
}
