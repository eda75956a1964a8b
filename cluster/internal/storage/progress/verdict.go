package progress

import (
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// shortShare is the part of a round, as its denominator, for which a team must have lacked a player to be spared a loss
// that it was heading for. So nobody can save their team by quitting just before the end.
const shortShare = 10

// Verdict says whether a round is rated, and for whom. Its fields are those of store.Result.
type Verdict struct {
	Teams   []store.Team    `json:"teams,omitempty"`
	Left    []string        `json:"left,omitempty"`
	Spared  []string        `json:"spared,omitempty"`
	Unrated []store.Unrated `json:"unrated,omitempty"`
}

// Judge is a pure function of the attendance and the scores. Without a lineup, it only ranks the round.
func (r *Round) Judge(lowerIsBetter bool) (v Verdict) {
	i := r.info
	switch {
	case i == nil || i.Lineup == nil:
		v.Teams, v.Left = r.gains().Teams(lowerIsBetter)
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
	return r.gains().judge(lowerIsBetter)
}

// Unrated returns the verdict that changes nobody's rating, for a reason.
func (r *Round) Unrated(why store.Reason) (v Verdict) {
	for k := 0; r.info != nil && k < len(r.info.Lineup); k++ {
		if e := &r.info.Lineup[k]; !e.Bot {
			v.Unrated = append(v.Unrated, store.Unrated{Player: e.ID, Reason: why})
		}
	}
	return v
}

// judge ranks the sides, and applies these rules to each player who was meant to play the whole round:
//   - One who is to blame for leaving is rated as last. One who was replaced before they had missed anything is not
//     rated.
//   - If the round is void, so is their party, unless it has stayed and won, or a release is the cause. Nobody else
//     is rated.
//   - Their other teammates lose nothing.
func (r *Round) judge(lowerIsBetter bool) (v Verdict) {
	conduct := r.contest.Judge()
	if r.optional() && !r.anyPoints() {
		return r.Unrated(store.NotPlayed)
	}
	sides, sideOf := r.rank(conduct.Players, lowerIsBetter)
	if len(sides) < 2 {
		return r.Unrated(r.either(store.NotPlayed, store.NoOpponent))
	}
	void := r.void(conduct, sides)
	blamed, home, split := map[uint32]bool{}, map[uint32]*side{}, map[uint32]bool{} // by party
	for _, p := range conduct.Players {
		if s := sideOf[p.ID]; s != nil && p.Party != 0 {
			split[p.Party] = split[p.Party] || home[p.Party] != nil && home[p.Party] != s
			blamed[p.Party], home[p.Party] = blamed[p.Party] || p.Blamed, s
		}
	}
	for _, p := range conduct.Players {
		s, why := sideOf[p.ID], store.Rated
		switch {
		case p.Part == loop.PartLate:
			why = store.Replacement
		case p.Part == loop.PartNone:
			why = store.NotPlayed
		case p.Replaced:
			why = store.NoShow
		case p.Blamed, void != store.Rated && void != store.Update && blamed[p.Party] && (p.Left || !wins(s, sides)):
			v.Left = append(v.Left, p.ID)
		case void != store.Rated:
			why = void
		case split[p.Party]:
			why = store.SameParty
		case p.Short != 0 && !blamed[p.Party] && (r.lasted(p.Short) || !behind(s, sides)):
			v.Spared = append(v.Spared, p.ID)
		}
		if why != store.Rated {
			v.Unrated = append(v.Unrated, store.Unrated{Player: p.ID, Reason: why})
		}
	}
	if len(v.Unrated) < len(conduct.Players) {
		v.Teams = ranking(sides, func(x loop.Standing) bool { return !x.Bot })
	}
	return v
}

// rank returns the sides from first to last, and the side of each player who was meant to play the whole round. Those
// who came later add their points to a team, but do not keep it in the round.
func (r *Round) rank(players []loop.PlayerConduct, lowerIsBetter bool) ([]*side, map[string]*side) {
	lines, apart, there := map[string]loop.Standing{}, map[string]bool{}, map[string]bool{}
	var table Round
	for _, x := range r.Lines {
		if lines[x.ID] = x; x.ID == "" {
			table.Lines = append(table.Lines, x)
		}
	}
	for _, p := range players {
		x, listed := lines[p.ID]
		if !listed {
			x = loop.Standing{ID: p.ID, Unscored: true}
		}
		if !listed || x.Left { // their team may have changed sides since
			x.Team = p.Team
		}
		if apart[p.ID] = p.Part != loop.PartLate; p.Part == loop.PartFull {
			there[p.ID], x.Left, x.Gone = !p.Left || p.Last && !p.Blamed, p.Left, p.Away
			table.Lines = append(table.Lines, x)
		}
	}
	sides, sideOf := table.sides(), map[string]*side{}
	for _, s := range sides {
		for _, x := range s.lines {
			if sideOf[x.ID] = s; there[x.ID] {
				s.gone = stayed
			}
		}
		for _, x := range r.Lines {
			if team := s.lines[0].Team; team != 0 && x.Team == team && x.ID != "" && !apart[x.ID] && !x.Absent {
				s.lines = append(s.lines, x)
			}
		}
	}
	table.score(sides, lowerIsBetter)
	slices.SortStableFunc(sides, (*side).compare)
	return sides, sideOf
}

// void returns why the round says nothing about the skill of those who stayed, or store.Rated.
func (r *Round) void(c loop.Conduct, sides []*side) store.Reason {
	switch first := sides[0]; {
	case c.Update:
		return store.Update
	case c.NoShow:
		return store.NoShow
	case r.contest.CalledOff:
		return store.CalledOff
	case c.Spoiled:
		return r.either(store.UnevenTeams, store.NotPlayed)
	case r.Abandoned && first.compare(sides[1]) == 0:
		return store.NotPlayed
	case !first.scored && first.compare(sides[len(sides)-1]) == 0:
		return store.NoScores
	}
	return store.Rated
}

// wins reports whether a side is first, also with others, unless all are.
func wins(s *side, sides []*side) bool {
	return s.compare(sides[0]) == 0 && s.compare(sides[len(sides)-1]) != 0
}

// behind reports whether another side has a better score, whoever has left.
func behind(s *side, sides []*side) bool {
	return slices.ContainsFunc(sides, func(other *side) bool { return other.compareScores(s) < 0 })
}

// lasted reports whether a time from a tick to the end of the round is more than its last moments.
func (r *Round) lasted(from uint32) bool {
	return int64(r.Tick-min(from, r.Tick))*shortShare >= int64(r.Tick)-int64(r.began)
}

// optional reports whether players were free to leave instead of playing the round.
func (r *Round) optional() bool { return r.Round > 1 && r.info.Rounds == 0 }

func (r *Round) either(ifOptional, otherwise store.Reason) store.Reason {
	if r.optional() {
		return ifOptional
	}
	return otherwise
}

// anyPoints reports whether anybody has a final score, or points that others lack.
func (r *Round) anyPoints() bool {
	first := map[bool]int32{} // of teams, and of players
	for _, x := range r.Lines {
		if _, known := first[x.ID == ""]; !known && r.Abandoned {
			first[x.ID == ""] = x.Points
		}
		if x.Points != first[x.ID == ""] || x.Final.Tick != 0 {
			return true
		}
	}
	return false
}

// gains returns the round without the points that were carried into it.
func (r *Round) gains() *Round {
	out := *r
	out.Lines = slices.Clone(r.Lines)
	for k := range out.Lines {
		out.Lines[k].Points -= out.Lines[k].Carried
	}
	return &out
}
