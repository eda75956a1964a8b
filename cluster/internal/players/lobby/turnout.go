package lobby

import (
	"slices"
	"time"
)

// A client can poll its tickets and never connect, or leave at once. The leader therefore counts such unused tickets,
// by player first. Players with too many meet only each other. A player's first one also counts against their address,
// because a client can come as a new guest each time. While an address has too many, its newcomers meet only each
// other. Each ticket that is used counts in favour, so a crowd is not affected by a few who go home. None of this is
// replicated.

const (
	lateAfter = 3 * time.Second // a ticket counts as unused from then on, until its players come
	forgiveIn = 2 * time.Minute // for each unused ticket

	isolatePlayerAt = 2   // debt from which a player is isolated
	isolateAt       = 3   // and an address
	maxDebt         = 5   // so isolation ends at most 8 minutes after the last absence
	minDebt         = -10 // credit of an address whose players come; players get none
	maxTurnout      = 1 << 16

	leaversPool = "leavers" // of the isolated players

	// EstablishedAfter is the age from which a player is not taken for one of the new guests of a client that loops.
	EstablishedAfter = 2 * time.Minute
)

// recent is a map in bounded memory. Beyond maxTurnout entries, those that were set least recently are forgotten.
type recent[V any] struct{ newer, older map[string]V }

func (r *recent[V]) get(key string) V {
	if v, ok := r.newer[key]; ok {
		return v
	}
	return r.older[key]
}

func (r *recent[V]) set(key string, v V) {
	if r.newer == nil || len(r.newer) >= maxTurnout {
		r.newer, r.older = map[string]V{}, r.newer
	}
	r.newer[key] = v
}

// debt is how many more tickets of a player or an address were left unused than were used.
type debt struct {
	n     int
	at    time.Time // of the last change
	began time.Time // when the ticket was created that made it positive
}

func (d debt) value(now time.Time) int { return max(min(d.n, 0), d.n-int(now.Sub(d.at)/forgiveIn)) }

// add returns the debt after n more for a ticket, but no less than least.
func (d debt) add(now time.Time, x *Ticket, n, least int) debt {
	if d.value(now) <= 0 {
		d.began = time.Unix(0, x.Since)
	}
	return debt{max(least, min(d.value(now)+n, maxDebt)), now, d.began}
}

// arrival is a ticket that was assigned a moment ago.
type arrival struct {
	ticket   *Ticket
	seats    []*seat
	source   string // "" if it counts for its players alone
	assigned time.Time
	counted  int // 1 as unused, -1 as used, 0 not yet
	left     bool
}

// replacements is the debt of a player's unused matches in which they were Replaced. Those are no offences.
type replacements struct {
	debt
	match string // the last one that was counted
}

type turnout struct {
	replaced recent[replacements] // by player
	debts    recent[debt]         // by address
	players  recent[debt]
	reliable recent[bool] // players who came to their last match
	arrivals []arrival    // at most maxTurnout; further tickets are not followed

	seats recent[*seat]     // the last one of each player
	away  recent[time.Time] // until when, by queue and player
}

// owes reports whether a player of a ticket has a debt of at least n.
func (t *turnout) owes(now time.Time, x *Ticket, n int) bool {
	return slices.ContainsFunc(x.Members, func(m Member) bool { return t.players.get(m.ID).value(now) >= n })
}

// countReplacement counts a match once for a player, who was replaced in it or else has come to it.
func (t *turnout) countReplacement(now time.Time, player, match string, replaced bool) {
	r, n := t.replaced.get(player), -1
	if replaced {
		n = 1
	}
	if owed := r.value(now); r.match != match && (replaced || owed > 0) {
		t.replaced.set(player, replacements{debt{n: min(owed+n, maxDebt), at: now}, match})
	}
}

// chargePlayers adds n to the debt of each player of a ticket.
func (t *turnout) chargePlayers(now time.Time, x *Ticket, n int) {
	for _, m := range x.Members {
		if d := t.players.get(m.ID); n > 0 || d.n > 0 {
			t.players.set(m.ID, d.add(now, x, n, 0))
		}
	}
}

// count revises how a ticket counts; see arrival.counted. Its players get their credit only when that is final.
func (t *turnout) count(now time.Time, a *arrival, as int) {
	if as == a.counted {
		return
	}
	if source, n := a.source, as-a.counted; source != "" {
		if as > 0 && t.owes(now, a.ticket, 1) {
			a.source, n = "", -a.counted
		}
		t.debts.set(source, t.debts.get(source).add(now, a.ticket, n, minDebt))
	}
	t.chargePlayers(now, a.ticket, max(as, 0)-max(a.counted, 0))
	a.counted = as
	for _, m := range a.ticket.Members {
		if as < 0 || t.reliable.get(m.ID) {
			t.reliable.set(m.ID, as < 0)
		}
	}
}

// account returns the name under which an address is charged for a player of some age. While it is isolated, the
// players from before are counted apart. They are not simply exempt, because a client can make its guests in advance.
func (t *turnout) account(now time.Time, source string, age time.Duration) string {
	if d := t.debts.get(source); d.value(now) >= isolateAt && age > min(now.Sub(d.began), EstablishedAfter) {
		return source + " established"
	}
	return source
}

// pool returns the argument of matchmaker.Queue.Isolate for a waiting ticket. A queue's wait for leavers replaces the
// isolation of players, except for the matches that bring no wait. It does not replace that of addresses, which is for
// those who come as new guests.
func (m *Matcher) pool(now time.Time, x *Ticket) string {
	oftenReplaced := func(p Member) bool { return m.turnout.replaced.get(p.ID).value(now) >= isolatePlayerAt }
	switch t, a := &m.turnout, m.attendance[x.ID]; {
	case a == nil:
	case t.debts.get(a.source).value(now) >= isolateAt &&
		slices.ContainsFunc(x.Members, func(m Member) bool { return !t.reliable.get(m.ID) }):
		return a.source
	case t.owes(now, x, isolatePlayerAt) && len(m.rules.For(x.Queue).LeaverWait) == 0,
		slices.ContainsFunc(x.Members, oftenReplaced):
		return leaversPool
	}
	return ""
}

// Assigned begins to follow whether the players of a committed proposal come.
func (m *Matcher) Assigned(now time.Time, p *Proposal) {
	for i, x := range p.Held {
		a := arrival{ticket: x, source: p.sources[x.ID], assigned: now}
		for _, member := range x.Members {
			s := &seat{match: p.Assign.Match, waited: now.Sub(time.Unix(0, x.Since)) + p.Assign.Tickets[i].Credit}
			m.turnout.seats.set(member.ID, s)
			a.seats = append(a.seats, s)
		}
		if a.source != "" && len(m.turnout.arrivals) < maxTurnout {
			m.turnout.arrivals = append(m.turnout.arrivals, a)
		}
	}
}

// CountArrivals counts the followed tickets as used or unused, by the reports so far. A match keeps seats for the time
// hold, and tickets are followed until shortly before that ends.
func (m *Matcher) CountArrivals(now time.Time, hold time.Duration) {
	t, followed := &m.turnout, m.turnout.arrivals[:0]
	for _, a := range t.arrivals {
		age := now.Sub(a.assigned)
		if age >= hold-lateAfter {
			t.chargePlayers(now, a.ticket, min(a.counted, 0))
			continue
		}
		p := Unknown
		for _, s := range a.seats {
			p = max(p, s.presence)
		}
		switch {
		case p > Awaited || p == Awaited && age >= lateAfter:
			a.left = p > Awaited
			t.count(now, &a, 1)
		case p == Playing || p == Stranded || p == Done && !a.left:
			a.left = false
			t.count(now, &a, -1)
		}
		followed = append(followed, a)
	}
	clear(t.arrivals[len(followed):])
	t.arrivals = followed
}
