package matchmaker

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

// Proposal is a match that Cycle wants to be made, or players for one that runs. Its tickets are held until Confirm, Reject, or
// until HoldFor has passed.
type Proposal struct {
	ID       string // unique for ever: the node that proposed and a number; fit as an idempotency key
	Queue    string
	Game     string
	Region   string        // one that all share; "" if no ticket named any
	Layout   []int         // size of each team of a full match
	Match    string        // backfill: the running match; "": a new one
	Tickets  []string      // oldest first
	Seats    []Seat        // every player, by team and then by ticket
	Spread   float64       // skill of the best party minus that of the worst
	Skill    float64       // mean of the players
	Uneven   float64       // new matches with teams: mean skill of the best team minus that of the worst
	Waited   time.Duration // how long the oldest ticket waited
	Proposed time.Time

	// Attributes are those that the rules want equal, for the match's Backfill.
	Attributes map[string]string

	Choices map[string]string // the value of each of QueueRules.Choices
	Bots    []Seat            // Team and Role of a new match's empty seats, if the queue has BotsAfter
}

// Seat is one player's place in a proposal.
type Seat struct {
	Player string
	Ticket string
	Team   int    // from 0
	Role   string // "" in a queue without roles
}

// HoldFor is how long tickets are held for a proposal that is neither confirmed nor rejected.
const HoldFor = 30 * time.Second

// KeepFor is how long tickets are kept after they were assigned or expired.
const KeepFor = 5 * time.Minute

// proposal is what a queue keeps of one.
type proposal struct {
	id     string
	seq    uint64
	at     int64 // Unix nanoseconds
	until  int64 // see Queue.Extend; 0: at plus HoldFor
	match  string
	region string
	seats  []held // oldest first

	choices map[string]string // not to be changed
}

// held is a ticket and its team.
type held struct {
	ticket string
	team   uint8
	roles  []string // by player; nil without roles
}

// propose holds tickets. The oldest party comes first.
func (q *Queue) propose(now time.Time, match string, m found) Proposal {
	p := &proposal{at: now.UnixNano(), match: match, region: m.region, choices: m.choices}
	p.seats = make([]held, 0, len(m.parties))
	q.register(p)
	for _, part := range m.parties {
		t := part.f.t
		t.state, t.proposal, t.rests = Proposed, p.id, 0
		h := held{ticket: t.id, team: uint8(part.team)}
		if part.mix != 0 {
			h.roles = make([]string, len(t.players))
			for i := range h.roles {
				h.roles[i] = q.roles.names[t.players[i].role]
			}
		}
		p.seats = append(p.seats, h)
	}
	q.stats.Made++
	return q.describe(p, func(i int) *ticket { return m.parties[i].f.t })
}

// register names a new proposal and keeps it.
func (q *Queue) register(p *proposal) {
	q.seq++
	p.id, p.seq = q.origin+"-"+strconv.FormatUint(q.seq, 10), q.seq
	q.proposals[p.id] = p
}

func (q *Queue) show(p *proposal) Proposal {
	return q.describe(p, func(i int) *ticket { return q.tickets[p.seats[i].ticket] })
}

// describe makes what callers see of a proposal. ticketAt returns the ticket of an index into its seats.
func (q *Queue) describe(p *proposal, ticketAt func(int) *ticket) Proposal {
	out := Proposal{ID: p.id, Queue: q.name, Region: p.region, Match: p.match, Proposed: time.Unix(0, p.at)}
	low, high, total, oldest := int64(0), int64(0), int64(0), p.at
	var teams []teamSum
	players := 0
	for i := range p.seats {
		players += len(ticketAt(i).players)
	}
	out.Tickets, out.Seats = make([]string, 0, len(p.seats)), make([]Seat, 0, players)
	for i, h := range p.seats {
		t := ticketAt(i)
		if i == 0 {
			out.Game, out.Layout = t.group.game, slices.Clone(t.group.shape)
			out.Attributes = t.group.attributes()
			low, high = t.skill, t.skill
			teams = make([]teamSum, len(t.group.shape))
		}
		low, high, oldest = min(low, t.skill), max(high, t.skill), min(oldest, t.since)
		total += t.total()
		teams[h.team].add(len(t.players), t.total())
		out.Tickets = append(out.Tickets, t.id)
		for k := range t.players {
			seat := Seat{Player: t.players[k].id, Ticket: t.id, Team: int(h.team)}
			if k < len(h.roles) {
				seat.Role = h.roles[k]
			}
			out.Seats = append(out.Seats, seat)
		}
	}
	slices.SortStableFunc(out.Seats, func(a, b Seat) int { return cmp.Compare(a.Team, b.Team) })
	out.Spread = float64(high-low) / 1000
	out.Skill = float64(total) / 1000 / float64(len(out.Seats))
	if p.match == "" {
		out.Uneven = uneven(teams) / 1000
	}
	if p.match == "" && q.rules.BotsAfter > 0 && players < shape(out.Layout).size() {
		out.Bots = q.emptySeats(out.Layout, out.Seats)
	}
	out.Waited, out.Choices = time.Duration(p.at-oldest), maps.Clone(p.choices)
	return out
}

func (q *Queue) emptySeats(layout []int, taken []Seat) (empty []Seat) {
	for team, free := range layout {
		roles := q.roles.team
		for _, s := range taken {
			if s.Team == team {
				free--
				q.roles.take(&roles, s.Role)
			}
		}
		for range free {
			seat := Seat{Team: team}
			if roles != 0 {
				seat.Role = q.roles.names[roles.firstRole()]
				q.roles.take(&roles, seat.Role)
			}
			empty = append(empty, seat)
		}
	}
	return empty
}

func (q *Queue) sortedProposals() []*proposal {
	out := make([]*proposal, 0, len(q.proposals))
	for _, p := range q.proposals {
		out = append(out, p)
	}
	slices.SortFunc(out, func(a, b *proposal) int { return cmp.Compare(a.seq, b.seq) })
	return out
}

// Confirm assigns the tickets of a proposal to a match, and returns their ids. Error: ErrProposal;
// the proposal was dissolved then, and its match must not be played.
func (q *Queue) Confirm(now time.Time, id, match string) ([]string, error) {
	p := q.proposals[id]
	if p == nil {
		return nil, fmt.Errorf("%w: %s", ErrProposal, id)
	}
	if b := q.backfills[p.match]; b != nil {
		for _, h := range p.seats {
			b.filled(h, len(q.tickets[h.ticket].players))
		}
	}
	var out []string
	for _, h := range p.seats {
		t := q.tickets[h.ticket]
		t.match = match
		for i := range t.players {
			if t.players[i].team = 0; len(t.group.shape) > 1 {
				t.players[i].team = int(h.team) + 1
			}
		}
		if !t.parked { // else its wait says nothing about opponents
			q.waits.add(t, p.at)
		}
		q.finish(now, t, Assigned, "")
		out = append(out, t.id)
	}
	delete(q.proposals, id)
	q.stats.Confirmed++
	q.stats.Assigned += uint64(len(out))
	return out, nil
}

// Reject puts the tickets of a proposal back, with the age that they had; its match could not be made. The next Cycle may
// propose the same again: the caller waits before that. Error: ErrProposal.
func (q *Queue) Reject(id string) error {
	p := q.proposals[id]
	if p == nil {
		return fmt.Errorf("%w: %s", ErrProposal, id)
	}
	q.dissolve(p)
	return nil
}

func (q *Queue) dissolve(p *proposal) {
	for _, h := range p.seats {
		t := q.tickets[h.ticket]
		t.state, t.proposal = Waiting, ""
	}
	delete(q.proposals, p.id)
	q.stats.Rejected++
}
