package matchmaker

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// AppendState appends everything to b, for a new queue's LoadState: equal states give equal bytes, whatever happened before. For an owner that
// replicates calls, and not what they changed: Changes has nothing to say afterwards. at must be the same every time, and later than every time
// that the queue is given. Bytes of tickets that have not changed since the last call are kept.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) AppendState(b []byte, at time.Time) []byte {
	for id := range q.changed.tickets {
		if t := q.tickets[id]; t != nil {
			t.bytes = t.bytes[:0]
		}
	}
	q.changed = changes{}
	e := q.header(kindState, 0, 0)
	e.count(0)
	e.count(0)
	e.count(0)
	e.b = append(b, e.b...)
	n := 0
	for _, t := range q.order {
		if t.state != 0 {
			n++
		}
	}
	e.count(n)
	for _, t := range q.order {
		if t.state == 0 {
			continue
		}
		if len(t.bytes) == 0 {
			one := encoder{t.bytes}
			one.ticket(q, at, t)
			one.teams(at, t)
			t.bytes = one.b
		}
		e.b = append(e.b, t.bytes...)
	}
	e.rest(q, at, func(map[string]struct{}, string) bool { return true })
	return e.b
}

// LoadState takes over what AppendState wrote under the same rules and at. Error: ErrBytes; nothing was changed then.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) LoadState(at time.Time, b []byte) error {
	if len(b) < 2 || b[1] != kindState {
		return fmt.Errorf("%w: kind", ErrBytes)
	}
	return q.Apply(at, b)
}

// teams appends what only AppendState says of a ticket.
func (e *encoder) teams(now time.Time, t *ticket) {
	switch t.state {
	case Waiting:
		if e.flag(t.rests != 0); t.rests != 0 {
			e.age(now, t.rests)
		}
	case Assigned:
		e.age(now, t.kept)
		for _, m := range t.players {
			e.count(m.team)
		}
	}
}

// Export returns a ticket for another queue's Import, nil if there is none. One that is held for a match waits again there.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Export(now time.Time, id string) []byte {
	t := q.tickets[id]
	if t == nil {
		return nil
	}
	x := *t
	if x.state == Proposed {
		x.state, x.proposal = Waiting, ""
	}
	e := q.header(kindState, 0, 0)
	for range 3 {
		e.count(0)
	}
	e.count(1)
	e.ticket(q, now, &x)
	e.teams(now, &x)
	e.count(0)
	e.count(0)
	return e.b
}

// Import adds a ticket that Export wrote, with its age, as the youngest of the queue. One that was assigned a match takes the place of one that waits under its id
// here, since somebody may have been told of that match. claim is asked whether the players of one that waits may do so; its
// error is returned. Others: ErrBytes, ErrExists, ErrFull, *BusyError, and ErrInvalid for a ticket that does not suit the rules here.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Import(now time.Time, b []byte, claim func(id string, players []string) error) (id string, err error) {
	u, err := decode(now, b)
	switch {
	case err != nil:
		return "", err
	case u.name != q.name || len(u.tickets) != 1:
		return "", fmt.Errorf("%w: not a ticket of queue %s", ErrBytes, q.name)
	}
	t := u.tickets[0]
	switch old := q.tickets[t.id]; {
	case old != nil && old.live() && t.state == Assigned:
		if old.state == Proposed {
			q.dissolve(q.proposals[old.proposal])
		}
		q.drop(old)
	case old != nil:
		return t.id, fmt.Errorf("%w: %s", ErrExists, t.id)
	case len(q.tickets) >= MaxTickets:
		return t.id, fmt.Errorf("%w: %d tickets", ErrFull, MaxTickets)
	}
	if t.live() {
		var ids []string
		for _, m := range t.players {
			if was := q.players[m.id]; was != nil {
				return t.id, &BusyError{Player: m.id, Ticket: was.id, Queue: q.name}
			}
			ids = append(ids, m.id)
		}
		if err := claim(t.id, ids); err != nil {
			return t.id, err
		}
		if err := q.rejoin(t, u.reach[0]); err != nil {
			return t.id, err
		}
	}
	q.seq++
	t.seq = q.seq
	q.insert(t)
	q.changed.ticket(t.id)
	return t.id, nil
}

// Each calls f for every ticket, oldest first. f must not change the queue.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Each(f func(id string, s State, players []string)) {
	for _, t := range q.order {
		if t.state == 0 {
			continue
		}
		ids := make([]string, len(t.players))
		for i, m := range t.players {
			ids[i] = m.id
		}
		f(t.id, t.state, ids)
	}
}

// Ending returns the assigned tickets that are forgotten within some time, unless Keep is called.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Ending(now time.Time, within time.Duration) (ids []string) {
	for _, t := range q.order {
		if t.state == Assigned && now.UnixNano()-t.kept >= int64(KeepFor-within) {
			ids = append(ids, t.id)
		}
	}
	return ids
}

// Uses says whether a ticket is assigned to a match. It looks at all tickets.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Uses(match string) bool {
	return slices.ContainsFunc(q.order, func(t *ticket) bool { return t.state == Assigned && t.assigned.Match == match })
}

// Keep keeps an assigned ticket for another KeepFor.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Keep(now time.Time, id string) {
	if t := q.tickets[id]; t != nil && t.state == Assigned {
		t.kept = now.UnixNano()
		q.changed.ticket(id)
	}
}

// Backfills returns the running matches that ask for players, ascending.
//
// Deprecated: it served the lobby of v0.2.0 and earlier. No node uses it.
func (q *Queue) Backfills() []string { return slices.Sorted(maps.Keys(q.backfills)) }
