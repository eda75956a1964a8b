package lobby

import (
	"math"
	"time"
)

// A ticket that players have made by themselves is matched only while all of them poll it, or are excused from
// that. Attendance is not replicated: a new leader takes everybody for absent until their nodes say otherwise.

const (
	// AbandonAfter is how long a ticket's players may fail to poll it before it is cancelled.
	AbandonAfter = 40 * time.Second

	attendEvery = time.Second // between two checks of a ticket

	// A ticket that is present beyond this position in the line is checked less often.
	farBack       = 1000
	attendFarBack = 10 * time.Second
)

// Attention says how a player waits for a match. That of a ticket is the lowest of its players'.
type Attention uint8

// The degrees of attention.
const (
	Missing Attention = iota
	Excused           // does not poll, but may be matched until the ticket is abandoned
	Resting           // pauses between two polls, as the line has allowed
	Polling
)

// attendance is what is known about the players of a ticket with Polled set.
type attendance struct {
	present bool
	resting bool
	source  string // see Attend
	checked time.Time
	silent  time.Time // since when somebody does not poll; zero while all do, and before the first check

	arrived int64    // see Matcher.Arrived; 0 until it has been in line, or has had a Proof
	holders []string // whose proofs have moved it up; the last one has proved arrived
}

// never is how long the matchmaker skips an absent ticket.
var never = time.Unix(0, math.MaxInt64)

// Unchecked returns the tickets whose attendance is due for a check.
func (m *Matcher) Unchecked(now time.Time) (list []*Ticket) {
	for id, a := range m.attendance {
		every := attendEvery
		if w := m.line.tickets[id]; w != nil && w.position > farBack && a.present && !m.line.awaits(now) {
			every = attendFarBack
		}
		if now.Truncate(every).After(a.checked) { // all at once, so that they share their calls
			list = append(list, m.tickets[id])
		}
	}
	return list
}

// Absent reports whether a waiting ticket is skipped because some of its players do not poll it.
func (m *Matcher) Absent(id string) bool {
	a := m.attendance[id]
	return a != nil && !a.present
}

// Attend takes the result of a check, and reports whether the ticket is abandoned and has to be cancelled. source
// is the address that it is polled from, or "" for one that is trusted or unknown. age is how long its newest player
// is known to have existed.
func (m *Matcher) Attend(now time.Time, id string, p Attention, source string, age time.Duration) (abandoned bool) {
	a := m.attendance[id]
	if a == nil {
		return false
	}
	if p >= Resting {
		a.silent = time.Time{}
	} else if a.silent.IsZero() {
		a.silent = now
	}
	t, was := m.tickets[id], a.present
	a.present = p != Missing
	a.resting = p == Resting
	a.checked = now
	if !a.present || !was {
		m.rest(id)
	}
	if a.present {
		a.source = m.turnout.account(now, source, age)
		m.queues[t.Queue].Isolate(id, m.pool(now, t))
	}
	limit := AbandonAfter
	if m.line.tickets[id] != nil { // its polls are rare, and may be shed
		limit = forgetAfter
	}
	return p < Resting && now.Sub(a.silent) >= limit && m.checkOf(id) == nil
}

// Withdraw dissolves a proposal because some of its players will not come.
func (m *Matcher) Withdraw(p *Proposal) {
	if q := m.queues[p.Queue]; q != nil && q.Reject(p.ID) == nil {
		for _, id := range p.Tickets {
			m.rest(id) // it could not be deferred while it was held
		}
	}
}

// Expire ends a waiting ticket for a reason; see Expired.
func (m *Matcher) Expire(id, reason string) {
	if t := m.tickets[id]; t != nil {
		m.expire(m.queues[t.Queue], id, reason)
	}
}
