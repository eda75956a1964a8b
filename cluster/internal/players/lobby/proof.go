package lobby

import (
	"cmp"
	"slices"
	"time"
)

// A ticket that players poll may be lost with its node, or abandoned. Their proof of a position in line gives the next
// ticket that time of arrival, in the line only. The position is used up when a ticket ends, unless it is cancelled.

// Proof is a time of arrival that a player of a waiting ticket has proved, in Unix nanoseconds.
type Proof struct {
	Ticket string `json:"ticket"`
	Player string `json:"player"` // the id that has the position
	Since  int64  `json:"since"`
}

// Arrived returns the time of arrival of a waiting ticket, without any lead or standing, or 0 for any other.
func (m *Matcher) Arrived(id string) int64 {
	if a := m.attendance[id]; a != nil && a.arrived != 0 {
		return a.arrived
	}
	if t := m.tickets[id]; t != nil {
		return t.Since
	}
	return 0
}

// Prove moves a ticket up to a position that is not used up, and returns Arrived.
func (m *Matcher) Prove(p Proof) int64 {
	a := m.attendance[p.Ticket]
	if a != nil && p.Since < m.Arrived(p.Ticket) && !m.line.used.of(p.Player).voids(p.Since) {
		a.arrived = p.Since
		a.holders = append(slices.DeleteFunc(a.holders, func(x string) bool { return x == p.Player }), p.Player)
		if w := m.line.tickets[p.Ticket]; w != nil {
			m.line.backdate(w, m.arrivalOf(w.ticket))
		}
	}
	return m.Arrived(p.Ticket)
}

// notePosition notes that the players of a ticket may have proofs of its position from now on.
func (m *Matcher) notePosition(t *Ticket) {
	if a := m.attendance[t.ID]; a != nil {
		a.arrived = cmp.Or(a.arrived, t.Since)
	}
}

// usePosition voids the proofs of a ticket's position, if it has had one.
func (m *Matcher) usePosition(id string) {
	a, t := m.attendance[id], m.tickets[id]
	if a == nil || a.arrived == 0 {
		return
	}
	for _, player := range slices.Compact(slices.Sorted(slices.Values(append(t.Players(), a.holders...)))) {
		at := max(t.Since+1, m.line.used.of(player).at)
		m.line.used.use(time.Unix(0, at), player, a.arrived)
		if w := m.line.players[player]; w != nil && w.since == a.arrived { // they wait with it in another way too
			m.line.forget(w)
		}
	}
}

// withdrawProof moves a ticket back if the position that it has proved has been used in another way since.
func (m *Matcher) withdrawProof(w *waiter) {
	if w.ticket == nil {
		return
	}
	a := m.attendance[w.ticket.ID]
	if a == nil || len(a.holders) == 0 || !m.line.used.of(a.holders[len(a.holders)-1]).voids(a.arrived) {
		return
	}
	a.arrived, a.holders = w.ticket.Since, nil
	w.since, m.line.unsorted = m.arrivalOf(w.ticket), true
}
