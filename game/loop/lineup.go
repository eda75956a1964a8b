package loop

import (
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Terms are what a queue has made a match for. Their JSON form is part of the saved state. They must not be changed.
type Terms = contest.Terms

const standInPrefix = "overtime-bot-"

// StandInID returns the id of the nth bot, from 1, that the server plays in a seat for which a queue has found nobody.
func StandInID(n int) string { return standInPrefix + strconv.Itoa(n) }

// IsStandIn reports whether an id is from StandInID or FillerID.
func IsStandIn(id string) bool { return strings.HasPrefix(id, standInPrefix) }

// Assign says that a queue has given a player a seat. If nobody has played yet and the player never comes, they are
// absent in the standings of the round. A player who is not in the match's lineup joins it as a replacement. Any
// goroutine may call it. Errors are ErrSize, ErrOver and ErrBusy.
func (m *Match) Assign(e game.Entry) error {
	who := journal.Join{ID: e.ID, Name: e.Name, Team: e.Team, Bot: e.Bot}
	return m.put(item{kind: itemExpect, attach: &Attach{Who: who}, number: e.Party, data: []byte(e.Role)})
}

// Expect is Assign for a player without a party or a role.
func (m *Match) Expect(who journal.Join) error {
	return m.Assign(game.Entry{ID: who.ID, Name: who.Name, Team: who.Team, Bot: who.Bot})
}

// noteAssigned applies a journal.EventExpect.
func (c *Core) noteAssigned(e *journal.Event) {
	who := &e.Join
	first := c.phase == Waiting || c.phase == Running && c.lastNum == 0 // an Unattended game does not wait
	entry := game.Entry{ID: who.ID, Name: who.Name, Team: who.Team, Bot: who.Bot, Party: e.Number, Role: string(e.Data)}
	c.contest.Assign(c.contestTick(), entry, first && c.findID(who.ID) == nil)
}

// attend counts a tick of a match from a queue.
func (c *Core) attend() {
	if c.contest.HasLineup() {
		c.contest.Attend(c.contestTick())
	}
}

// Lineup implements game.Host.
func (h host) Lineup() game.Lineup {
	hosting.NeedLineup(&h.c.def)
	return h.c.contest.Lineup()
}

// CallOff implements game.Host.
func (h host) CallOff(result []byte, match bool) {
	c := h.c
	hosting.NeedLineup(&c.def)
	if c.finale.On() {
		return
	}
	running := c.phase == Running
	if match {
		h.Finish(result)
	} else {
		h.End(result)
	}
	c.contest.CallOff(c.contestTick(), running, match)
}

// SetAbsent implements game.Host.
func (h host) SetAbsent(number uint32, absent bool) {
	if p, ok := h.c.presentOrLeaving(number); ok {
		h.c.contest.SetAbsent(p, absent)
	}
}

// lostSeat reports whether a player of the lineup comes when others have filled their team, or the match.
func (p *planner) lostSeat(who journal.Join) bool {
	entries, teams := p.core.contest.Lineup(), p.core.contest.Terms().Teams
	if status := entries.Find(who.ID).Status; who.Spectator || len(teams) == 0 ||
		status != game.StatusAbsent && status != game.StatusGone {
		return false
	}
	if who.Team == 0 || int(who.Team) > len(teams) {
		return p.freeSeats() <= p.expected(entries)
	}
	free := teams[who.Team-1]
	for _, e := range entries {
		if s := p.ids[e.ID]; e.Team == who.Team && (s != nil && !s.who.Spectator || e.Status == game.StatusExpected) {
			free--
		}
	}
	return free <= 0
}

// expected returns how many players of the lineup are on their way to a seat. Earlier formats give it to whoever is
// first, unless the match has teams.
func (p *planner) expected(entries game.Lineup) (n int) {
	for _, e := range entries {
		s := p.ids[e.ID]
		if e.Status == game.StatusExpected && (s == nil || s.who.Spectator) && p.core.has(behavior.ReplacedPlayers) {
			n++
		}
	}
	return n
}

// NoteTurnedAway says that a player was refused before they could be attached, as by the game's door. That matters for
// an absent player of the lineup who has been replaced; see PlayerConduct.Replaced. Errors are ErrOver and ErrBusy. Any
// goroutine.
func (m *Match) NoteTurnedAway(id string) error {
	if m.Info().Lineup.Find(id).Status != game.StatusAbsent {
		return nil
	}
	return m.put(item{kind: itemTurnedAway, id: id})
}

func (p *planner) noteTurnedAway(id string) {
	c := &p.core.contest
	if c.MayExcuse(id) && p.lostSeat(journal.Join{ID: id, Team: c.Lineup().Find(id).Team}) {
		p.event(journal.Event{Kind: journal.EventTurnedAway, Data: []byte(id)})
	}
}

// planMinClient journals a game.Def.MinClient that is not the one under which the players were admitted.
func (p *planner) planMinClient() {
	if c := p.core; c.contest.NeedsMinClient(c.head.Format, c.minClient()) {
		p.event(journal.Event{Kind: journal.EventMinClient, Number: c.minClient()})
	}
}

// inferLineup follows the loading of a state, which may have only the original lineup. It reports false if that is
// malformed.
func (c *Core) inferLineup() bool {
	if len(c.later.banned) == 0 || !contest.IsOriginalLineup(c.head.Format, c.later.banned[0]) {
		return true
	}
	original := c.later.banned[0]
	c.later.banned = c.later.banned[1:]
	traces := contest.Traces{Present: c.Players(), Dropped: map[uint32]uint32{}, Entered: c.lastNum,
		Latest: c.pending.LatestRound()}
	for _, p := range c.players {
		traces.Dropped[p.number] = p.gone
	}
	return c.contest.InferLineup(c.contestTick().Facts, original, traces)
}

// showLineup completes an Info. stop is the outcome for which the node has stopped the match, or 0.
func (c *Core) showLineup(i *Info, stop Outcome) {
	s := c.contest.Summary(c.contestTick())
	i.Lineup, i.Terms = s.Lineup, s.Terms
	i.Earlier, i.CalledOff = s.Earlier, s.CalledOff
	i.Rounds, i.attendance = contest.Rounds(&c.head), s.Attendance
	i.refusals = s.Refusals
	over := c.stopped || c.finale.Lingering()
	if s.Lineup != nil && over && (stop == 0 || stop == OverEmpty || stop == OverFinished) {
		i.Concluded = c.phase == Ended || c.phase == Running && c.finale.Deserted(deserted(c.players))
		i.Scored = c.contest.Scored(c.contestTick())
	}
}
