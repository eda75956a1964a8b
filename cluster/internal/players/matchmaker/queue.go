package matchmaker

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// MaxTickets bounds a queue, tickets that are final but still kept included. Above it Add says ErrFull.
const MaxTickets = 100_000

// maxBackfills bounds the running matches that ask a queue for players.
const maxBackfills = 10_000

// Queue holds the tickets of one queue. It is not safe for concurrent use: its owner serialises the calls. Times must not go
// back from call to call.
type Queue struct {
	name   string     // static
	origin string     // static
	rules  QueueRules // of SetRules
	home   []string   // regions with nodes, of SetRegions; nil: anywhere

	roles   roleTable   // of rules
	choices choiceTable // of rules
	waits   waitHistory

	tickets   map[string]*ticket
	order     []*ticket // by seq; may hold removed ones until the next Cycle
	players   map[string]*ticket
	proposals map[string]*proposal
	backfills map[string]*backfill
	groups    map[string]*group
	regions   regionTable
	seq       uint64 // last number given to a ticket or proposal

	stats Stats
}

// Stats are plain counters of a queue. Those above the blank line are numbers of now, the others never go back.
type Stats struct {
	Waiting, Proposed, Backfills int
	Players                      int       // in tickets that wait
	Oldest                       time.Time // since when one waits; zero: none does

	Added, Assigned, Expired  uint64 // tickets
	Made, Confirmed, Rejected uint64 // proposals; Rejected counts all that were dissolved
	Refused                   map[string]uint64
}

// New returns an empty queue. rules must be valid. origin is the id of this node, the first part of its proposals' names; a node
// that takes a queue over has another.
func New(name string, rules QueueRules, origin string) *Queue {
	q := &Queue{name: name, origin: origin}
	q.adopt(rules)
	q.clear()
	q.stats.Refused = make(map[string]uint64)
	return q
}

func (q *Queue) adopt(rules QueueRules) {
	roles := newRoleTable(rules.Roles)
	if !slices.Equal(roles.names, q.roles.names) {
		q.waits = waitHistory{} // it has their numbers
	}
	q.rules, q.roles, q.choices = rules, roles, newChoiceTable(rules.Choices)
}

func (q *Queue) clear() {
	q.tickets = make(map[string]*ticket)
	q.order = nil
	q.players = make(map[string]*ticket)
	q.proposals = make(map[string]*proposal)
	q.backfills = make(map[string]*backfill)
	q.groups = make(map[string]*group)
	q.regions = regionTable{}
}

// Rules returns the rules in force.
func (q *Queue) Rules() QueueRules { return q.rules }

// Stats returns the counters; the map is a copy.
func (q *Queue) Stats() Stats {
	s := q.stats
	s.Refused = make(map[string]uint64, len(q.stats.Refused))
	for k, v := range q.stats.Refused {
		s.Refused[k] = v
	}
	s.Backfills = len(q.backfills)
	oldest := int64(math.MaxInt64)
	for _, t := range q.tickets {
		switch t.state {
		case Waiting:
			s.Waiting++
			s.Players += len(t.players)
			oldest = min(oldest, t.since)
		case Proposed:
			s.Proposed++
		}
	}
	if s.Waiting > 0 {
		s.Oldest = time.Unix(0, oldest)
	}
	return s
}

// Add makes a ticket that waits from now on. Errors: ErrInvalid, ErrExists, ErrFull, *BusyError.
func (q *Queue) Add(now time.Time, r Request) error {
	why, err := q.add(now, r)
	if err != nil {
		q.stats.Refused[why]++
		return err
	}
	q.stats.Added++
	return nil
}

// add also returns a word for the counter of refusals.
func (q *Queue) add(now time.Time, r Request) (string, error) {
	if err := r.check(); err != nil {
		return "invalid", err
	}
	if _, ok := q.tickets[r.ID]; ok {
		return "exists", fmt.Errorf("%w: %s", ErrExists, r.ID)
	}
	if len(q.tickets) >= MaxTickets {
		return "full", fmt.Errorf("%w: %d tickets", ErrFull, MaxTickets)
	}
	for _, p := range r.Players {
		if was := q.players[p.ID]; was != nil {
			return "busy", &BusyError{Player: p.ID, Ticket: was.id, Queue: q.name}
		}
	}
	own, err := makeShape(r.Size, r.Teams, r.Layout)
	if err != nil {
		return "invalid", fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	t := &ticket{id: r.ID, seq: q.seq + 1, since: now.UnixNano(), state: Waiting, own: own, game: r.Game}
	for _, p := range r.Players {
		t.players = append(t.players, member{id: p.ID, skill: thousandths(p.Skill)})
	}
	t.skill = t.total() / int64(len(t.players))
	t.attrs, t.wishes = shared(r.Players), wishesOf(r.Players)
	if err := q.join(t); err != nil {
		return "invalid", err
	}
	if err := q.regions.reach(t, r.Players); err != nil {
		q.leave(t)
		return "regions", err
	}
	q.seq++
	q.insert(t)
	return "", nil
}

// insert puts a ticket with a group into the indexes.
func (q *Queue) insert(t *ticket) {
	q.tickets[t.id] = t
	q.order = append(q.order, t)
	if t.live() {
		for _, m := range t.players {
			q.players[m.id] = t
		}
	}
}

// release frees what a live ticket holds: its players, its place in a group, its regions.
func (q *Queue) release(t *ticket) {
	for _, m := range t.players {
		if q.players[m.id] == t {
			delete(q.players, m.id)
		}
	}
	q.leave(t)
	q.regions.leave(t)
}

// drop takes a ticket out of everything but order.
func (q *Queue) drop(t *ticket) {
	if t.live() {
		q.release(t)
	}
	delete(q.tickets, t.id)
	t.state = 0
}

// finish makes a live ticket final.
func (q *Queue) finish(now time.Time, t *ticket, s State, reason string) {
	q.release(t)
	t.state, t.reason = s, reason
	t.proposal, t.ended = "", now.UnixNano()
}

// Get returns a ticket; false once it was removed, or KeepFor after it became final.
func (q *Queue) Get(id string) (Ticket, bool) {
	t := q.tickets[id]
	if t == nil {
		return Ticket{}, false
	}
	out := Ticket{ID: t.id, State: t.state, Game: t.game, Layout: slices.Clone(t.own), Since: time.Unix(0, t.since),
		Proposal: t.proposal, Match: t.match, Reason: t.reason}
	if t.group != nil {
		out.Game, out.Layout = t.group.game, slices.Clone(t.group.shape)
	}
	for _, m := range t.players {
		out.Players = append(out.Players, m.id)
		if t.state == Assigned {
			out.Teams = append(out.Teams, m.team)
		}
	}
	if !t.live() {
		out.Ended = time.Unix(0, t.ended)
	}
	return out, true
}

// Live returns the ids of tickets that wait or are held for a match, the oldest first: at most so many, of those after a place in the queue that it has
// returned before; 0 is its beginning. There is more if place is not 0.
func (q *Queue) Live(after uint64, most int) (ids []string, place uint64) {
	last := after
	for _, t := range q.order {
		if !t.live() || t.seq <= after {
			continue
		}
		if len(ids) == most {
			return ids, last
		}
		ids, last = append(ids, t.id), t.seq
	}
	return ids, 0
}

// Len returns how many tickets are kept, final ones included.
func (q *Queue) Len() int { return len(q.tickets) }

// SetRules replaces the rules. Tickets and running matches that cannot be matched under the new ones expire; the tickets are
// returned.
func (q *Queue) SetRules(now time.Time, rules QueueRules) []string {
	q.adopt(rules)
	var gone []string
	for _, t := range q.order {
		if !t.live() {
			continue
		}
		q.leave(t)
		if err := q.join(t); err != nil {
			if t.state == Proposed {
				q.dissolve(q.proposals[t.proposal])
			}
			q.finish(now, t, Expired, "the queue's configuration changed: "+err.Error())
			q.stats.Expired++
			gone = append(gone, t.id)
		}
	}
	for match, b := range q.backfills {
		if q.SetBackfill(now, b.Backfill) != nil {
			q.RemoveBackfill(match)
		}
	}
	return gone
}

// SetRegions says where nodes are, for tickets that name regions; nil: anywhere.
func (q *Queue) SetRegions(regions []string) { q.home = slices.Clone(regions) }
