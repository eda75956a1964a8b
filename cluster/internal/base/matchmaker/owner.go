package matchmaker

import (
	"fmt"
	"maps"
	"slices"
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
		q.changed.ticket(id)
	}
}

// SetAge has a live ticket count as waiting since a time, for its windows and its place in the queue. Its Timeout runs
// from timeoutFrom. Both may be in the future. Only since is part of a queue's saved state.
func (q *Queue) SetAge(id string, since, timeoutFrom time.Time) {
	if t := q.tickets[id]; t != nil && t.live() {
		t.since, t.credit = since.UnixNano(), timeoutFrom.Sub(since)
		q.changed.ticket(id)
	}
}

// Extend holds a proposal's tickets until a time, instead of for HoldFor. That is not part of a queue's saved state.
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
		q.changed.ticket(h.ticket)
		parts = append(parts, q.show(&part))
	}
	delete(q.proposals, p.id)
	q.changed.proposal(p.id)
	q.stats.Made += uint64(len(parts) - 1)
	return parts
}

// DiscardChanges frees what Changes would return. A copy of the queue needs a Snapshot afterwards.
func (q *Queue) DiscardChanges() { q.changed = changes{version: q.changed.version + 1} }

// CheckRegions returns the ErrInvalid that Add would return for the regions of a party, or nil.
func (q *Queue) CheckRegions(players []Player) error {
	t := new(ticket)
	err := q.regions.reach(t, players)
	q.regions.leave(t)
	return err
}

// ParseExport reads what Export wrote. The Request makes a ticket that matches like the exported one; its players all
// have the party's latencies. Error: ErrBytes.
func ParseExport(now time.Time, b []byte) (Ticket, Request, error) {
	u, err := decode(now, b)
	if err != nil {
		return Ticket{}, Request{}, err
	}
	if len(u.tickets) != 1 {
		return Ticket{}, Request{}, fmt.Errorf("%w: %d tickets", ErrBytes, len(u.tickets))
	}
	t := u.tickets[0]
	r := Request{ID: t.id, Game: t.game, Layout: slices.Clone(t.own)}
	for i, m := range t.players {
		p := Player{ID: m.id, Skill: float64(m.skill) / 1000, Latency: map[string]int{},
			Attributes: map[string]string{}}
		for _, x := range u.reach[0] {
			p.Latency[x.region] = int(x.ms)
		}
		for _, a := range t.attrs {
			if !a.mixed {
				p.Attributes[a.key] = a.value
			} else if i == 0 {
				p.Attributes[a.key] = "mixed" // the other players have none, so the party still differs in it
			}
		}
		if len(p.Attributes) > MaxAttributes { // a party may differ in more attributes than one player may have
			maps.DeleteFunc(p.Attributes, func(_, v string) bool { return v == "mixed" })
		}
		r.Players = append(r.Players, p)
	}
	out, _ := (&Queue{tickets: map[string]*ticket{t.id: t}}).Get(t.id)
	return out, r, nil
}
