package loop

import (
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Terms are what a queue has made a match for. Their JSON form is part of the saved state. They must not be changed.
type Terms struct {
	Teams   []int             `json:"teams,omitempty"`   // the seats of each
	Roles   map[string]int    `json:"roles,omitempty"`   // the seats of a team, by role
	Choices map[string]string `json:"choices,omitempty"` // on which the players have agreed

	Unrated  bool `json:"unrated,omitempty"`
	RateOnce bool `json:"rate_once,omitempty"` // for all rounds together; see Info.Earlier
}

// neededFormat returns the lowest format in which a match keeps all that its terms ask for.
func (t *Terms) neededFormat() journal.Format {
	if t.Unrated || t.RateOnce || len(t.Roles)+len(t.Choices) > 0 {
		return journal.Format7
	}
	return 0
}

const standInPrefix = "overtime-bot-"

// StandInID returns the id of the nth bot, from 1, that the server plays in a seat for which a queue has found nobody.
func StandInID(n int) string { return standInPrefix + strconv.Itoa(n) }

// IsStandIn reports whether an id is from StandInID or FillerID.
func IsStandIn(id string) bool { return strings.HasPrefix(id, standInPrefix) }

// maxEarlierLines bounds the lines of lineup.rounds. The oldest rounds give way.
const maxEarlierLines = 16 * (game.MostSeats + 64)

// lineup is the state of a match from a queue; see lineup_state.go for how it is saved.
type lineup struct {
	hosting.Lineup
	terms     Terms
	rounds    []Standings // that have ended, with Terms.RateOnce; never changed in place
	calledOff bool        // the match

	termsJSON string
	original  string // see originalKey
}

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
	who := e.Join
	if c.head.HasStore() {
		c.noteExpected(who)
	}
	if c.lineup.Exists() {
		c.lineup.Expect(game.Entry{ID: who.ID, Name: who.Name, Team: who.Team, Bot: who.Bot, Party: e.Number,
			Role: string(e.Data), Replacement: true}, c.tick)
	}
}

// noteDisconnect tells the lineup that a player is away or gone.
func (c *Core) noteDisconnect(p game.Player, status game.Status, tick uint32) {
	if !c.lineup.Exists() {
		return
	}
	if slices.Contains(c.later.banned, p.ID) {
		status = game.StatusKicked
	}
	at := hosting.Moment{Tick: tick, Began: c.since, Hz: c.head.Hz, Round: c.round, Rounds: c.rounds(),
		Ended: c.phase == Ended && tick >= c.since, HasLeader: c.hasLeader}
	if c.phase == Ended { // it matters only to inferLineup
		at.Began = c.previousEnd() + uint32(max(0, c.head.Pause))
	}
	c.lineup.Disconnect(p, status, at)
}

// previousEnd returns the tick in which the round before this one has ended, or 0.
func (c *Core) previousEnd() uint32 {
	for _, x := range slices.Backward(c.later.results) {
		if x.Round < c.round {
			return x.Tick
		}
	}
	return 0
}

// hasLeader asks the game once a tick, however many leave.
func (c *Core) hasLeader() bool {
	if c.leader == nil {
		c.leader = new(hosting.HasLeader(c.world))
	}
	return *c.leader
}

// rounds returns how many rounds the match has, or 0 if there is no limit.
func (c *Core) rounds() uint32 {
	if c.head.Pause < 0 {
		return 1
	}
	return c.head.Rounds
}

// Lineup implements game.Referee.
func (h host) Lineup() game.Lineup {
	hosting.NeedLineup(&h.c.def)
	return h.c.lineup.Entries()
}

// CallOff implements game.Referee.
func (h host) CallOff(result []byte, match bool) {
	c := h.c
	hosting.NeedLineup(&c.def)
	c.calledOff = c.calledOff || c.phase == Running
	if match {
		h.Finish(result)
	} else {
		h.End(result)
	}
	c.lineup.calledOff = c.lineup.calledOff || c.stopped && c.lineup.Exists() && (match || c.calledOff && c.round == 1)
}

// lostSeat reports whether a player of the lineup comes when others have filled their team, or the match.
func (p *planner) lostSeat(who journal.Join) bool {
	l := &p.core.lineup
	entries := l.Entries()
	if status := entries.Find(who.ID).Status; who.Spectator || len(l.terms.Teams) == 0 ||
		status != game.StatusAbsent && status != game.StatusGone {
		return false
	}
	if who.Team == 0 || int(who.Team) > len(l.terms.Teams) {
		return p.freeSeats() <= 0
	}
	free := l.terms.Teams[who.Team-1]
	for _, e := range entries {
		if s := p.ids[e.ID]; e.Team == who.Team && (s != nil && !s.who.Spectator || e.Status == game.StatusExpected) {
			free--
		}
	}
	return free <= 0
}

// keepRound remembers a round of a match that is rated once.
func (l *lineup) keepRound(s Standings) {
	if !l.terms.RateOnce {
		return
	}
	s.Result, s.Attendance = nil, nil
	l.rounds = append(slices.Clip(l.rounds), s)
	for i, lines := len(l.rounds)-1, 0; i >= 0; i-- {
		if lines += 1 + len(l.rounds[i].Lines); lines > maxEarlierLines {
			l.rounds = l.rounds[i+1:]
			return
		}
	}
}

// showLineup completes an Info. stop is the outcome for which the node has stopped the match, or 0.
func (c *Core) showLineup(i *Info, stop Outcome) {
	l := &c.lineup
	i.Lineup, i.Terms, i.Rounds, i.CalledOff, i.Earlier = l.Entries(), l.terms, c.rounds(), l.calledOff, l.rounds
	if c.attendance.list != nil {
		i.attendance = c.attended()
	}
	if l.Exists() && c.stopped && (stop == 0 || stop == OverEmpty || stop == OverFinished) {
		i.Concluded = c.phase == Ended || c.phase == Running && c.deserted()
		points, _ := c.scoreTable()
		i.Scored = points != nil || slices.ContainsFunc(i.Lineup, func(e game.Entry) bool { return e.Finished })
	}
}
