package lobby

import (
	"maps"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// A ready check holds a proposal until all its players have accepted it. Only its outcome is replicated: a new leader
// proposes the tickets again, and repeats the check.

// stallAfter is the gap between two calls of Matcher.Settle from which the lobby counts as having been unavailable.
const stallAfter = time.Second

// readyFor is how long players who have all accepted a match are not asked again, if it fails to start.
const readyFor = 30 * time.Second

type readyCheck struct {
	proposal *Proposal
	until    time.Time
	pending  map[string]bool // players
	changed  bool            // since the last Settle
}

// ReadyCheck is a ready check as one of its tickets sees it.
type ReadyCheck struct {
	ID       string        `json:"id"`
	Left     time.Duration `json:"left"`
	Accepted int           `json:"accepted"`
	Players  int           `json:"players"`
	Pending  []string      `json:"pending"` // the ticket's own players who have not accepted
}

func (c *readyCheck) pendingOf(t *Ticket) []string {
	return slices.DeleteFunc(t.Players(), func(id string) bool { return !c.pending[id] })
}

// CanAccept reports whether all players of a ticket can answer a ready check. A backend's bots need not.
func (t *Ticket) CanAccept() bool {
	return !slices.ContainsFunc(t.Members, func(m Member) bool { return !m.CanAccept && !m.Bot })
}

// NeedsReadyCheck reports whether any player of a proposal has to accept it.
func (p *Proposal) NeedsReadyCheck() bool { return len(p.asked) > 0 }

// asked returns the players of some tickets who have to accept a match.
func (m *Matcher) asked(now time.Time, q *queue, tickets []*Ticket) map[string]bool {
	if q.Rules().ReadyCheck == 0 {
		return nil
	}
	players := map[string]bool{}
	for _, t := range tickets {
		for _, x := range t.Members {
			if x.CanAccept && now.Sub(m.accepted[t.ID]) >= readyFor {
				players[x.ID] = true
			}
		}
	}
	return players
}

// Ask begins the ready check of a proposal, unless that has been dissolved.
func (m *Matcher) Ask(now time.Time, p *Proposal) {
	if !m.Holds(p) {
		return
	}
	m.checks[p.ID] = &readyCheck{proposal: p, until: now.Add(p.Rules.ReadyCheck), pending: maps.Clone(p.asked)}
	m.queues[p.Queue].Extend(p.ID, never)
}

// checkOf returns the check that holds a ticket, or nil. One that all have accepted stays until its match is assigned.
func (m *Matcher) checkOf(id string) *readyCheck {
	if len(m.checks) == 0 {
		return nil
	}
	t, _ := m.Get(id)
	return m.checks[t.Proposal]
}

// ReadyCheck returns the check that holds a ticket, or nil.
func (m *Matcher) ReadyCheck(now time.Time, id string) *ReadyCheck {
	c := m.checkOf(id)
	if c == nil {
		return nil
	}
	players := len(c.proposal.Seats)
	return &ReadyCheck{
		ID: c.proposal.ID, Left: max(0, c.until.Sub(now)), Accepted: players - len(c.pending), Players: players,
		Pending: c.pendingOf(m.tickets[id]),
	}
}

// Accept notes that some players of a ticket are ready. If they were the last ones, it returns the proposal.
func (m *Matcher) Accept(now time.Time, id string, players []string) *Proposal {
	c := m.checkOf(id)
	if c == nil || len(c.pending) == 0 {
		return nil
	}
	for _, player := range c.pendingOf(m.tickets[id]) {
		if slices.Contains(players, player) {
			delete(c.pending, player)
			c.changed = true
		}
	}
	if len(c.pending) > 0 {
		return nil
	}
	for _, s := range c.proposal.Seats {
		if c.proposal.asked[s.Player] {
			m.accepted[s.Ticket] = now
		}
	}
	m.queues[c.proposal.Queue].Extend(c.proposal.ID, now.Add(matchmaker.HoldFor))
	return c.proposal
}

// Decline takes a ticket out of its queue because some of its players refuse their match, and returns the command that
// ends it. The other tickets keep their places. It returns nil unless the ticket's check awaits answers.
func (m *Matcher) Decline(now time.Time, id string, players []string) *Command {
	c := m.checkOf(id)
	if c == nil || len(c.pending) == 0 {
		return nil
	}
	cmd := new(Command)
	m.fail(now, c.proposal, m.tickets[id], players, DeclinedReason, cmd)
	return cmd
}

// fail takes a ticket out of its queue, and adds its end and the offences of some of its players to a command.
func (m *Matcher) fail(now time.Time, p *Proposal, t *Ticket, players []string, reason string, cmd *Command) {
	cmd.Expire = append(cmd.Expire, Expiry{Ticket: t.ID, Seq: t.Seq, Reason: reason})
	q := m.queues[t.Queue]
	m.forget(q, t.ID)
	if q.problem != "" { // they may have accepted several times in vain
		return
	}
	if !p.keepsWaiting(t) {
		return
	}
	players = slices.DeleteFunc(slices.Clone(players), func(id string) bool { return !p.asked[id] })
	if len(p.Rules.LeaverWait) > 0 {
		for _, id := range players {
			k := Mark{Player: PlayerKey(id), Queue: t.Queue, Match: p.ID, Kind: Offence, At: now.UnixNano()}
			cmd.Marks = append(cmd.Marks, k)
		}
	}
	if source := p.sources[t.ID]; source != "" && len(players) > 0 {
		blamed := &Ticket{Since: t.Since}
		for _, id := range players {
			blamed.Members = append(blamed.Members, Member{ID: id})
		}
		m.turnout.count(now, &arrival{ticket: blamed, source: source}, 1)
	}
}

// keepsWaiting reports whether a proposal's match has a person who is not in the party of a ticket. A running match
// has: one that its people have left asks for no players.
func (p *Proposal) keepsWaiting(t *Ticket) bool {
	return p.Match != "" || slices.ContainsFunc(p.Held, func(other *Ticket) bool {
		return other.ID != t.ID && slices.ContainsFunc(other.Members, func(m Member) bool { return !m.Bot })
	})
}

// Settle ends the checks that are overdue or pointless. It returns a command for each overdue one, and the tickets
// whose check has changed. Call it every CycleEvery while players can answer: a gap does not count against them.
func (m *Matcher) Settle(now time.Time) (lapsed []Command, changed []string) {
	last := m.settled
	m.settled = now
	for id, c := range m.checks {
		p := c.proposal
		switch {
		case !m.Holds(p) || len(c.pending) == 0:
		case p.Match != "" && m.queues[p.Queue].fills[p.Match] == nil: // it has ended, or has no seat any more
			m.Withdraw(p)
		case now.Sub(last) > stallAfter && c.until.After(last): // the gap counts as one cycle
			c.until = now.Add(min(c.until.Sub(last)-CycleEvery, p.Rules.ReadyCheck))
		case !now.Before(c.until):
			var cmd Command
			for _, t := range p.Held {
				if late := c.pendingOf(t); len(late) > 0 {
					m.fail(now, p, t, late, LapsedReason, &cmd)
				}
			}
			lapsed = append(lapsed, cmd)
		}
		if !m.Holds(p) {
			delete(m.checks, id)
			c.changed = true
		}
		if c.changed {
			changed, c.changed = append(changed, p.Tickets...), false
		}
	}
	return lapsed, changed
}
