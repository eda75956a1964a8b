package progress

import (
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/store"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// maxForfeits bounds the unplayed rounds that a leaver loses.
const maxForfeits = 8

// pendingRounds returns the rounds of a match that wait for the store. At its end, abandoned ones follow: those that a
// leaver has cut off, or one for the rating of the whole match.
func pendingRounds(i *loop.Info, labels map[string]string, players identities, lowerIsBetter bool) (list []*Round) {
	add := func(s loop.Standings, last bool) {
		r := &Round{Match: i.ID, Game: i.Game, Labels: labels, Standings: mergeLines(s, players, lowerIsBetter),
			aliases: aliases(s, players), last: last}
		r.info, list = mergeLineup(i, r.Lines, players), append(list, r)
		r.info.Earlier = nil
		for k := 0; last && k < len(i.Earlier); k++ {
			r.info.Earlier = append(r.info.Earlier, mergeLines(i.Earlier[k], players, lowerIsBetter))
		}
	}
	for _, s := range i.Pending.Rounds {
		add(s, i.Concluded && s.Tick == i.Tick)
	}
	if !i.Concluded || i.Terms.Unrated || !i.Scored {
		return list
	}
	rest := loop.Standings{Round: i.Round + 1, Tick: i.Tick, Scored: true, Abandoned: true}
	for _, e := range i.Lineup {
		if e.Came != 0 && !e.Replacement {
			rest.Lines = append(rest.Lines, emptyLine(e, e.Early && (!e.Finished || len(i.Playing) == 0)))
		}
	}
	_, spoiled := i.NoShows()
	switch {
	case i.Terms.RateOnce:
		if len(list) == 0 || !list[len(list)-1].last {
			add(rest, true)
		}
	case !spoiled && !i.CalledOff && slices.ContainsFunc(rest.Lines, func(x loop.Standing) bool { return x.Left }):
		for ; rest.Round <= min(i.Rounds, i.Round+maxForfeits); rest.Round++ {
			add(rest, false)
		}
	}
	return list
}

// mergeLineup returns an Info whose lineup has one entry for each player, under the id of their line.
func mergeLineup(i *loop.Info, lines []loop.Standing, players identities) *loop.Info {
	out, index, listed := *i, map[string]int{}, map[string]bool{}
	for _, x := range lines {
		listed[x.ID] = true
	}
	out.Lineup = nil
	for _, e := range i.Lineup {
		person := slices.Min(players.Related(e.ID))
		k, again := index[person]
		if !again || listed[e.ID] && listed[out.Lineup[k].ID] { // those keep separate progress
			index[person], out.Lineup = len(out.Lineup), append(out.Lineup, e)
			continue
		}
		first := &out.Lineup[k]
		if listed[e.ID] {
			first.ID = e.ID
		}
		if first.Came == 0 {
			first.Came = e.Came
		}
		if first.Status != game.StatusPlaying && e.Came != 0 {
			first.Status, first.Since, first.Early, first.Finished = e.Status, e.Since, e.Early, e.Finished
		}
	}
	return &out
}

// results returns what the pending rounds of a match write.
func (s *Service) results(m *host.Match, i *loop.Info) (list []*store.Result) {
	for _, round := range pendingRounds(i, m.Labels, s.players, s.cfg.Boards().For(i.Game).LowerIsBetter) {
		if r := s.result(round); len(r.Scores)+len(r.Teams)+len(r.Unrated) > 0 {
			r.Aliases = round.aliases
			list = append(list, &r)
		}
	}
	return list
}

// result asks the game what a round writes. After a panic it writes nothing.
func (s *Service) result(r *Round) store.Result {
	defer func() {
		if p := recover(); p != nil {
			s.cfg.Log.Error("OnResult panicked: the round is not counted", "match", r.Match, "round", r.Round, "err", p)
		}
	}()
	return s.cfg.Writes(r)
}
