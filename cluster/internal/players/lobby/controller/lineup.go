package controller

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
)

// expectedSeat is one that a proposal gives to a player.
type expectedSeat struct {
	Player string `json:"player"`
	Team   int    `json:"team"` // from 0
	Ticket string `json:"ticket,omitempty"`
	Name   string `json:"name,omitempty"`
	Bot    bool   `json:"bot,omitempty"`
	Role   string `json:"role,omitempty"`
	Party  uint32 `json:"party,omitempty"`

	Claims *string `json:"claims,omitempty"` // of a replacement, about whom the game's door is asked
}

// seatsOf returns the seats of a proposal's players.
func seatsOf(p *lobby.Proposal) (seats []expectedSeat) {
	members, parties := map[string]lobby.Member{}, map[string]uint32{}
	for _, x := range p.Held {
		for _, m := range x.Members {
			members[m.ID] = m
		}
		if len(x.Members) > 1 {
			parties[x.ID] = crc32.ChecksumIEEE([]byte(x.ID)) | 1
		}
	}
	for _, s := range p.Seats {
		m := members[s.Player]
		seat := expectedSeat{s.Player, s.Team, s.Ticket, m.Name, m.Bot, s.Role, parties[s.Ticket], nil}
		if p.Match != "" {
			seat.Claims = &m.Claims
		}
		seats = append(seats, seat)
	}
	return seats
}

// entry returns the seat as part of the lineup of a match with a layout.
func (s expectedSeat) entry(layout []int) game.Entry {
	e := game.Entry{ID: s.Player, Name: s.Name, Bot: s.Bot, Role: s.Role, Party: s.Party}
	if len(layout) > 1 {
		e.Team = uint32(s.Team + 1)
	}
	return e
}

// lineupOf returns with whom and on which terms the match of a proposal starts.
func lineupOf(p *lobby.Proposal, def game.Def) (lineup game.Lineup, terms loop.Terms) {
	for _, s := range seatsOf(p) {
		lineup = append(lineup, s.entry(p.Layout))
	}
	for k, s := range p.Bots {
		bot := expectedSeat{Player: loop.StandInID(k + 1), Name: fmt.Sprint("Bot ", k+1), Team: s.Team, Role: s.Role,
			Bot: true}
		lineup = append(lineup, bot.entry(p.Layout))
	}
	return lineup, loop.Terms{Teams: p.Layout, Roles: p.Rules.Roles, Choices: p.Choices,
		Unrated: p.Rules.Rating == matchmaker.RatingNone, RateOnce: ratesMatch(p.Rules, def)}
}

// ratesMatch reports whether a queue rates a match of a game once, instead of each round. Round by round, the winner of
// a series could end below its loser.
func ratesMatch(q matchmaker.QueueRules, def game.Def) bool {
	rounds := loop.Rounds(cmp.Or(q.Rounds, def.Rounds))
	return q.Rating == matchmaker.RatingMatch || q.Rating == "" && rounds > 1 && rounds != loop.RoundsEndless
}

// admittedClient returns loop.Config.AdmittedClient for the tickets of a proposal.
func admittedClient(tickets []*lobby.Ticket) (lowest uint32) {
	for i, x := range tickets {
		if i == 0 || x.MinClient < lowest {
			lowest = x.MinClient
		}
	}
	return lowest
}

// vacancies are the free seats of a match from tickets.
type vacancies struct {
	open  []int            // by team
	roles []map[string]int // by team and role; nil without roles
}

// vacanciesOf counts the seats that are neither taken, held nor reserved.
func vacanciesOf(layout []int, i *loop.Info, pending []host.Reservation) vacancies {
	v := vacancies{open: slices.Clone(layout)}
	for k := 0; k < len(layout) && len(i.Terms.Roles) > 0; k++ {
		v.roles = append(v.roles, maps.Clone(i.Terms.Roles))
	}
	taken := slices.Clone(pending)
	for _, e := range i.Lineup {
		if e.Seated() || e.Status == game.StatusExpected && loop.IsStandIn(e.ID) {
			taken = append(taken, host.Reservation{Team: max(0, int(e.Team)-1), Role: e.Role})
		}
	}
	for _, p := range i.Roster {
		if i.Lineup == nil && !p.Spectator { // a stored match of v0.5.0 has no lineup
			taken = append(taken, host.Reservation{Team: max(0, int(p.Team)-1)})
		}
	}
	// Players whom the game has moved, or the backend has added, take any seat that is left.
	for range slices.DeleteFunc(taken, func(r host.Reservation) bool { return v.take(r.Team, r.Role) }) {
		if len(v.open) > 0 {
			team := slices.Index(v.open, slices.Max(v.open))
			v.take(team, v.anyRole(team))
		}
	}
	return v
}

// take reports whether a seat was free.
func (v vacancies) take(team int, role string) bool {
	if team < 0 || team >= len(v.open) || v.open[team] <= 0 || v.roles != nil && v.roles[team][role] <= 0 {
		return false
	}
	if v.open[team]--; v.roles != nil {
		v.roles[team][role]--
	}
	return true
}

// anyRole returns a role for which a team has a free seat, or "".
func (v vacancies) anyRole(team int) (role string) {
	if v.roles != nil {
		for name, free := range v.roles[team] {
			if free > 0 {
				role = max(role, name)
			}
		}
	}
	return role
}

// barred returns the players to whom a match is not offered: they have been in it, or have stayed away from it.
func barred(i *loop.Info) []string {
	ids := slices.Concat(i.Removed, i.Leavers)
	for _, e := range i.Lineup {
		if e.Status != game.StatusPlaying && e.Status != game.StatusExpected {
			ids = append(ids, e.ID)
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
