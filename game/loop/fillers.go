package loop

import (
	"slices"
	"strconv"
	"strings"
)

// A filler is a bot of the server that no queue has seated. In a game with game.Def.Bots, it has its seat only until
// somebody else needs it. Only its id marks it, and the journal has it leave as any player does. So nodes of every
// release can replay and continue its match.

const fillerPrefix = standInPrefix + "fill-"

// FillerID returns the id of a match's nth filler bot, from 1. IsStandIn is true for it too.
func FillerID(n int) string { return fillerPrefix + strconv.Itoa(n) }

// IsFiller reports whether an id is from FillerID.
func IsFiller(id string) bool { return strings.HasPrefix(id, fillerPrefix) }

// givesWay reports whether a participant is a filler whose seat a newcomer can have.
func (c *Core) givesWay(id string, spectator bool) bool {
	return c.def.Bots != nil && !spectator && IsFiller(id)
}

// Claimed returns the number of seats that a newcomer cannot have: all that are taken, except by bots that give way.
func (i *Info) Claimed() int { return i.Taken - i.fillers }

// SpareFiller returns the index of the filler bot that should leave a roster first, or -1 if it has none. That is one
// of the given team, unless that is 0. Otherwise it is of the largest team, and then of the team with the most fillers.
// So a game that puts newcomers into its smallest team keeps the teams even, and spreads people over them.
func SpareFiller(roster []Participant, team uint32) int {
	players, fillers := map[uint32]int{}, map[uint32]int{}
	for _, p := range roster {
		if !p.Spectator {
			players[p.Team]++
			if IsFiller(p.ID) {
				fillers[p.Team]++
			}
		}
	}
	spare, best := -1, [2]int{}
	for k, p := range slices.Backward(roster) {
		if p.Spectator || !IsFiller(p.ID) {
			continue
		}
		if team != 0 && p.Team == team {
			return k
		}
		if rank := [2]int{players[p.Team], fillers[p.Team]}; slices.Compare(rank[:], best[:]) > 0 {
			spare, best = k, rank
		}
	}
	return spare
}

// fillers returns how many seats fillers would give up, as planned.
func (p *planner) fillers() (n int) {
	for _, s := range p.seats {
		if p.core.givesWay(s.id, s.who.Spectator) {
			n++
		}
	}
	return n
}

// hasSeatFor reports whether a newcomer fits. One filler never replaces another.
func (p *planner) hasSeatFor(id string) bool {
	if IsFiller(id) {
		return p.freeSeats() > p.fillers()
	}
	return p.freeSeats() > 0
}

// vacateSeat removes a filler if the match is full. team is the newcomer's, or 0.
func (p *planner) vacateSeat(team uint32) {
	if p.count(false) < p.core.head.Seats || p.fillers() == 0 {
		return
	}
	roster := make([]Participant, len(p.seats))
	for k, s := range p.seats {
		roster[k] = Participant{ID: s.id, Spectator: s.who.Spectator}
		if p.core.def.SecretTeams { // everybody sees who leaves
			continue
		}
		roster[k].Team = s.who.Team
		if seated := p.core.find(s.number); seated != nil { // the game may have moved them
			roster[k].Team = seated.who.Team
		}
	}
	if k := SpareFiller(roster, team); k >= 0 {
		p.kick(roster[k].ID, []byte("left"), false)
	}
}

// wantedBots asks game.Def.Bots. After a panic, the match gets no bots from it on this node.
func (m *Match) wantedBots() int {
	if m.cfg.Game.Bots == nil || m.noBots {
		return 0
	}
	defer func() {
		if p := recover(); p != nil {
			m.noBots = true
			m.cfg.Stats.Panics.Add(1)
			m.cfg.Log.Error("cannot read how many bots a match wants",
				"match", m.cfg.ID, "game", m.cfg.Game.Name, "tick", m.core.tick, "err", p)
		}
	}()
	defer m.core.watch.Enter().Leave()
	return min(max(0, m.cfg.Game.Bots(m.core.world)), m.cfg.Seats)
}
