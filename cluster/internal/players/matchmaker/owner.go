package matchmaker

import (
	"time"
)

// This file is for an owner that stores tickets itself and uses a Queue only to match those that wait.

// Forget removes a ticket in any state, if it is there. A proposal that holds it is dissolved.
func (q *Queue) Forget(id string) {
	if t := q.tickets[id]; t != nil {
		if t.state == Proposed {
			q.dissolve(q.proposals[t.proposal])
		}
		q.drop(t)
	}
}

// SetAge has a live ticket count as waiting since a time, for its windows and its place in the queue. Its Timeout runs
// from timeoutFrom. Both may be in the future.
func (q *Queue) SetAge(id string, since, timeoutFrom time.Time) {
	if t := q.tickets[id]; t != nil && t.live() {
		t.since, t.credit = since.UnixNano(), timeoutFrom.Sub(since)
	}
}

// Extend holds a proposal's tickets until a time, instead of for HoldFor.
func (q *Queue) Extend(proposal string, until time.Time) {
	if p := q.proposals[proposal]; p != nil {
		p.until = until.UnixNano()
	}
}

// Split replaces a proposal for a running match by one for each of its tickets, so that they succeed or fail
// separately. It returns one for a new match as it is, and nil for an unknown one.
func (q *Queue) Split(proposal string) (parts []Proposal) {
	p := q.proposals[proposal]
	if p == nil {
		return nil
	}
	if p.match == "" || len(p.seats) == 1 {
		return []Proposal{q.show(p)}
	}
	for _, h := range p.seats {
		part := *p
		part.seats = []held{h}
		q.register(&part)
		q.tickets[h.ticket].proposal = part.id
		parts = append(parts, q.show(&part))
	}
	delete(q.proposals, p.id)
	q.stats.Made += uint64(len(parts) - 1)
	return parts
}

// CheckRegions returns the ErrInvalid that Add would return for the regions of a party, or nil.
func (q *Queue) CheckRegions(players []Player) error {
	t := new(ticket)
	err := q.regions.reach(t, players)
	q.regions.leave(t)
	return err
}
