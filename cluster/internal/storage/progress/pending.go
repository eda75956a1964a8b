package progress

import (
	"cmp"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// maxForfeits bounds the unplayed rounds that a leaver loses.
const maxForfeits = 8

// pendingRounds returns the rounds of a match that wait for the store. At its end, abandoned ones follow: those that a
// leaver has cut off, or one for the rating of the whole match.
func pendingRounds(i *loop.Info, labels map[string]string, players identities, lowerIsBetter bool) (list []*Round) {
	round := func(s loop.Standings, last bool) *Round {
		info := *i
		r := &Round{Match: i.ID, Game: i.Game, Labels: labels, Standings: mergeLines(s, players, lowerIsBetter),
			aliases: aliases(s, players), info: &info, began: i.EndOf(s.Round - 1), last: last}
		info.Earlier = nil
		for k := 0; last && k < len(i.Earlier); k++ {
			info.Earlier = append(info.Earlier, mergeLines(i.Earlier[k], players, lowerIsBetter))
		}
		if i.Lineup != nil {
			r.contest = i.Contest(s)
			r.mergeAttendance(players)
		}
		return r
	}
	for _, s := range i.Pending.Rounds {
		list = append(list, round(s, i.Concluded && s.Tick == i.Tick))
	}
	if !i.Concluded || i.Terms.Unrated || !i.Scored {
		return list
	}
	rest := loop.Standings{Round: i.Round + 1, Tick: i.Tick, Scored: true, Abandoned: true, CalledOff: i.CalledOff}
	conduct := round(rest, false).contest.Judge().Players
	for _, p := range conduct {
		if p.Came && p.Part == loop.PartFull {
			x := loop.Standing{ID: p.ID, Name: i.Lineup.Find(p.ID).Name, Team: p.Team, Unscored: true, Left: p.Left}
			if p.Left {
				x.Gone = p.Away
			}
			rest.Lines = append(rest.Lines, x)
		}
	}
	switch {
	case i.Terms.RateOnce:
		if len(list) == 0 || !list[len(list)-1].last {
			list = append(list, round(rest, true))
		}
	case slices.ContainsFunc(conduct, func(p loop.PlayerConduct) bool { return p.Blamed && p.Part == loop.PartFull }):
		for ; rest.Round <= min(i.Rounds, i.Round+maxForfeits); rest.Round++ {
			list = append(list, round(rest, false))
		}
	}
	return list
}

// mergeAttendance leaves one Attendance and one entry of the lineup for each player, under the id of their line. A
// player has left if their line says so: they have had another id or seat, or the match's format has forgotten it.
func (r *Round) mergeAttendance(players identities) {
	lines, index, renamed := map[string]loop.Standing{}, map[string]int{}, map[string]string{}
	for _, x := range r.Lines {
		lines[x.ID] = x
	}
	var list []loop.Attendance
	for _, a := range r.contest.Attendance {
		person := slices.Min(players.Related(a.ID))
		k, again := index[person]
		if _, listed := lines[a.ID]; !again || listed && lines[list[k].ID].ID != "" { // those keep separate progress
			index[person], list = len(list), append(list, a)
			continue
		}
		first := &list[k]
		if _, listed := lines[a.ID]; listed {
			renamed[first.ID], first.ID = a.ID, a.ID
		}
		renamed[a.ID] = ""
		if a.Came && (first.Came && !first.Left || !first.Came && r.cameInTime(a.ID, first)) {
			first.Came, first.Finished, first.Away, first.Level, first.Left = true, a.Finished, a.Away, a.Level, a.Left
		}
	}
	played := r.anyPoints()
	for k := range list {
		a := &list[k]
		if x := lines[a.ID]; x.Left && !x.Absent && !a.Left && a.Part != loop.PartNone {
			a.Left, a.Away = true, max(2, x.Gone)
		}
		a.Level = a.Level && !played
	}
	r.contest.Attendance = list
	lineup := r.info.Lineup
	r.info.Lineup = nil
	for _, e := range lineup {
		if id, merged := renamed[e.ID]; !merged || id != "" {
			e.ID = cmp.Or(id, e.ID)
			r.info.Lineup = append(r.info.Lineup, e)
		}
	}
}

// cameInTime reports whether a player has come under another id while the one that was expected still could have. The
// absence of that id has been counted until then.
func (r *Round) cameInTime(id string, expected *loop.Attendance) bool {
	came, waited := r.info.Lineup.Find(id).Came, max(expected.Missed, uint32(game.ArrivalSeconds*r.info.Hz))
	return !slices.ContainsFunc(r.info.Lineup, func(e game.Entry) bool { return e.Came != 0 && e.Came+waited < came })
}

// results returns what the pending rounds of a match write.
func (s *Service) results(m *host.Match, i *loop.Info) (list []*store.Result) {
	lower := s.cfg.Boards().For(i.Game).LowerIsBetter
	for _, round := range pendingRounds(i, m.Labels, s.players, lower) {
		r := s.firstAttempt(round.report(lower, time.Now().UTC()))
		if len(r.Scores)+len(r.Teams)+len(r.Unrated) > 0 || r.Retry != nil {
			list = append(list, &r)
		}
	}
	return list
}
