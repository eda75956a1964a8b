package lobby

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// A ticket whose match has no capacity is parked in the line, by itself. Its match is formed anew when its turn comes:
// by then, many of the first opponents have left, and their replacements must not come from the end of the line.

const (
	widenEvery  = 2 * time.Second // between updates of a parked ticket's regions
	searchEvery = 5 * time.Second // for a parked ticket that has no match in the open ones
	maxSearches = 32              // of that sort in one pass

	// partyLead puts a party before those who have no seat yet. It has waited for its room, which it holds until it
	// gets a match. Behind them, it would see all capacity go to further parties' rooms. A room has that lead once.
	partyLead = 24 * time.Hour

	// inheritFor is the least time that a ticket has left under a new leader, which does not know who was parked.
	// One that may have been gets a whole timeout.
	inheritFor = 20 * time.Second
)

// Capacity is what a node has reserved for the match of a proposal.
type Capacity struct{ Node, Match string }

// RegionsFor returns the regions that all tickets of a proposal accept by now, the best first. It is nil if they have
// named none, or the cluster has only one.
func (m *Matcher) RegionsFor(now time.Time, p *Proposal) []string {
	if q := m.queues[p.Queue]; q != nil && len(m.regions) > 1 {
		return q.Acceptable(now, p.ID)
	}
	return nil
}

// NeedOf returns what the new match of a proposal needs.
func (m *Matcher) NeedOf(now time.Time, p *Proposal) Need {
	return Need{Kind: fmt.Sprint("tickets ", p.Game, p.Layout), Regions: m.orAnywhere(m.RegionsFor(now, p))}
}

func (m *Matcher) orAnywhere(regions []string) []string {
	switch {
	case len(m.regions) < 2:
		return []string{""}
	case len(regions) == 0:
		return m.regions
	}
	return regions
}

// Park dissolves a proposal whose match has no capacity, and puts its tickets into the line. why is "" if no node was
// asked, because others wait, or if none has refused.
func (m *Matcher) Park(now time.Time, p *Proposal, why Outcome) {
	if !m.Holds(p) {
		return
	}
	need := m.NeedOf(now, p)
	m.Withdraw(p)
	for _, t := range p.Held {
		w := m.park(now, t, need, why)
		if p.Capacity != (Capacity{}) && why != "" {
			w.failed = now
		}
	}
}

// ParkBehind parks the proposals for new matches that have no capacity yet, and no region in which nobody waits. It
// returns the others. Their tickets enter the line in the order of their arrival: a shown position never rises, so one
// that entered too early would keep that of an older ticket.
func (m *Matcher) ParkBehind(now time.Time, proposals []*Proposal) (others []*Proposal) {
	var tickets []*Ticket
	needs := map[*Ticket]Need{}
	for _, p := range proposals {
		if p.Match != "" || p.Capacity != (Capacity{}) || !m.Holds(p) {
			others = append(others, p)
			continue
		}
		need := m.NeedOf(now, p)
		if len(m.Access(need).Create) > 0 {
			others = append(others, p)
			continue
		}
		m.Withdraw(p)
		for _, t := range p.Held {
			tickets, needs[t] = append(tickets, t), need
		}
	}
	slices.SortStableFunc(tickets, func(a, b *Ticket) int { return cmp.Compare(m.arrivalOf(a), m.arrivalOf(b)) })
	for _, t := range tickets {
		m.park(now, t, needs[t], "")
	}
	return others
}

// park returns the entry of a ticket, which it adds to the line if there is none.
func (m *Matcher) park(now time.Time, t *Ticket, need Need, why Outcome) *waiter {
	l := &m.line
	if w := l.tickets[t.ID]; w != nil {
		return w
	}
	w := &waiter{Need: need, ticket: t, players: len(t.Members), since: m.arrivalOf(t)}
	l.tickets[t.ID] = w
	l.add(now, w)
	m.notePosition(t)
	m.queues[t.Queue].Park(t.ID, true)
	m.queues[t.Queue].parked++
	if why != "" {
		l.merge(w.Regions[0], lanesOf(need, why))
	}
	return w
}

// arrivalOf returns the time by which a ticket is ordered in the line.
func (m *Matcher) arrivalOf(t *Ticket) int64 {
	s := m.standings[t.ID]
	since := m.Arrived(t.ID) + int64(s.Delay-s.Credit)
	if t.PartyRoom != "" && !m.line.led.get(t.PartyRoom) {
		since -= int64(partyLead)
	}
	return since
}

// unpark takes a ticket out of the line, and reports whether it was there.
func (m *Matcher) unpark(id string, served bool) bool {
	w := m.line.tickets[id]
	if w == nil {
		return false
	}
	m.line.depart(w, served)
	if room := w.ticket.PartyRoom; served && room != "" {
		m.line.led.set(room, true)
	}
	w.removed = true
	delete(m.line.tickets, id)
	m.queues[w.ticket.Queue].Park(id, false)
	m.queues[w.ticket.Queue].parked--
	return true
}

// searchAgain returns a parked ticket to the matchmaker, with its age and a new timeout.
func (m *Matcher) searchAgain(now time.Time, t *Ticket) {
	if m.unpark(t.ID, false) {
		m.timeoutFrom[t.ID] = now
		m.setAge(t)
	}
}

// widen follows the regions that a parked ticket accepts.
func (m *Matcher) widen(now time.Time, w *waiter) {
	if w.ticket != nil && now.Sub(w.reached) >= widenEvery {
		w.Regions, w.reached = m.orAnywhere(m.queues[w.ticket.Queue].Reach(now, w.ticket.ID)), now
	}
}

// proposeFor forms the match of a parked ticket in some of its regions, or returns nil.
func (m *Matcher) proposeFor(now time.Time, pass *Pass, w *waiter, regions []string) *Proposal {
	q, partly := m.queues[w.ticket.Queue], len(regions) < len(w.Regions)
	if partly && (now.Sub(w.searched) < searchEvery || pass.searches >= maxSearches) {
		return nil
	}
	if t, _ := q.Get(w.ticket.ID); t.State != matchmaker.Waiting {
		return nil
	}
	if len(m.regions) > 1 {
		q.SetRegions(regions)
		defer q.SetRegions(m.regions)
	}
	p, ok := q.ProposeAround(now, w.ticket.ID)
	switch {
	case ok:
		return new(m.proposal(q, p))
	case partly:
		w.searched = now
		pass.searches++
	default:
		m.searchAgain(now, w.ticket)
	}
	return nil
}

// Reserved notes the capacity of a proposal. Unless TakeCapacity comes first, SpareCapacity returns it when that is
// dissolved.
func (m *Matcher) Reserved(p *Proposal, c Capacity) {
	p.Capacity, m.reserved[p.ID] = c, p
	for _, id := range p.Tickets {
		if w := m.line.tickets[id]; w != nil {
			w.reserved = p
		}
	}
}

// TakeCapacity reports whether a proposal still holds its tickets. If so, the caller must use or release its capacity.
func (m *Matcher) TakeCapacity(p *Proposal) bool {
	held := m.Holds(p)
	if held {
		delete(m.reserved, p.ID)
	}
	return held
}

// SpareCapacity returns that of proposals that have been dissolved, each once.
func (m *Matcher) SpareCapacity() (list []Capacity) {
	for id, p := range m.reserved {
		if !m.Holds(p) {
			list = append(list, p.Capacity)
			delete(m.reserved, id)
		}
	}
	return list
}

func (m *Matcher) hasCapacity(w *waiter) bool { return w.reserved != nil && m.Holds(w.reserved) }

// Spot returns the position of a ticket that waits for capacity, or nil.
func (m *Matcher) Spot(now time.Time, id string) *Spot {
	if w := m.line.tickets[id]; w != nil && !m.hasCapacity(w) && m.checkOf(id) == nil {
		return m.line.spot(now, w)
	}
	return nil
}

// FullText tells a player that a region, or for "" the cluster, has no capacity.
func FullText(region string) string {
	if region == "" {
		return "the servers are full"
	}
	return "the servers in region " + region + " are full"
}
