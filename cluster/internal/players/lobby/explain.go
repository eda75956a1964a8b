package lobby

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
)

// Values of Ticket.Reason, besides the matchmaker's. They are stored.
const (
	BannedReason       = "a player of the ticket is banned"
	TwiceReason        = "a player of the ticket has signed in, and is waiting already"
	DeclinedReason     = "a player of the ticket has declined the match"
	LapsedReason       = "a player of the ticket has not accepted the match in time"
	CannotAcceptReason = "the queue has a ready check, and a player's client cannot accept matches (can_accept)"
)

// Codes for why a ticket waits, besides the matchmaker's, and for why it has expired. Clients compare them.
const (
	CauseSearching   = "searching"
	CauseStarting    = "starting"
	CauseReadyCheck  = "ready_check"
	CauseLeaverWait  = "leaver_wait"
	CauseInMatch     = "in_match"
	CauseAbsent      = "absent"
	CauseIsolated    = "isolated"
	CauseCapacity    = "capacity"
	CauseStartFailed = "start_failed"

	CauseTimeout       = "timeout"
	CauseDeclined      = "declined"
	CauseNotAccepted   = "not_accepted"
	CauseCannotAccept  = "cannot_accept"
	CauseBanned        = "banned"
	CauseSignedIn      = "signed_in"
	CauseConfiguration = "configuration"
)

// Accepting is the state that the APIs show for a ticket during its ready check.
const Accepting = "accepting"

// Cause returns the code for why a ticket has expired, or "" if it has not.
func (t *Ticket) Cause() string {
	switch t.Reason {
	case "":
		return ""
	case BannedReason:
		return CauseBanned
	case TwiceReason:
		return CauseSignedIn
	case DeclinedReason:
		return CauseDeclined
	case LapsedReason:
		return CauseNotAccepted
	case CannotAcceptReason:
		return CauseCannotAccept
	}
	if strings.HasPrefix(t.Reason, "no match within") {
		return CauseTimeout
	}
	return CauseConfiguration
}

// Explain says why a ticket waits, or what has become of it. It takes about as long as a cycle of its queue.
func (m *Matcher) Explain(now time.Time, t *Ticket) matchmaker.Explanation {
	return m.explain(now, t, false)
}

// Reason is Explain for polls, whose total cost would otherwise grow with the square of a queue's length. Beyond
// reasonRate, a ticket that would need a search gets CauseSearching.
func (m *Matcher) Reason(now time.Time, t *Ticket) matchmaker.Explanation {
	return m.explain(now, t, true)
}

// reasonRate is how many tickets the searches of Reason may look at in a second.
const reasonRate = 250_000

// maySearch takes a search of some tickets from that budget, if enough is left.
func (m *Matcher) maySearch(now time.Time, tickets int) bool {
	left := min(now.Sub(m.searched), time.Second) - time.Duration(tickets)*time.Second/reasonRate
	if left >= 0 {
		m.searched = now.Add(-left)
	}
	return left >= 0
}

func (m *Matcher) explain(now time.Time, t *Ticket, limited bool) matchmaker.Explanation {
	e := matchmaker.Explanation{State: t.State.String(), Excluded: map[string]int{}, FullMatches: map[string]int{}}
	if t.State == matchmaker.Waiting {
		e.WaitingS = (max(0, now.Sub(time.Unix(0, t.Since))) + m.Credit(t.ID)).Seconds()
	}
	check, delay, spot := m.ReadyCheck(now, t.ID), m.Delayed(now, t.ID), m.Spot(now, t.ID)
	switch {
	case t.State == matchmaker.Assigned:
		e.Text = "Assigned to match " + t.Match + "."
	case t.State == matchmaker.Expired:
		e.Reason, e.Text = t.Cause(), "Expired: "+t.Reason+"."
	case m.tickets[t.ID] == nil:
		e.Reason, e.Text = CauseSearching, "The ticket has just left the queue."
	case check != nil:
		e.State, e.Reason = Accepting, CauseReadyCheck
		e.Text = fmt.Sprintf("%d of %d players have accepted the match, with %.0f s left.",
			check.Accepted, check.Players, check.Left.Seconds())
	case delay > 0:
		e.Reason, e.EstimateS = CauseLeaverWait, new(delay.Seconds())
		e.Text = fmt.Sprintf("One of the players has left, missed or declined matches. The search begins in %.0f s.",
			delay.Seconds())
	case m.Absent(t.ID):
		e.Reason, e.Text = CauseAbsent, "One of the players is not polling the ticket."
	case slices.ContainsFunc(t.Members, func(x Member) bool { return m.Away(now, t.Queue, x.ID) }):
		e.Reason, e.Text = CauseInMatch, "Another match still holds a seat for one of the players."
	case spot != nil:
		e.Reason, e.Text = CauseCapacity, "A match was found, but "+FullText(spot.Region)+"."
		if spot.Position > 0 {
			e.Text += fmt.Sprintf(" The ticket is number %d in line.", spot.Position)
		}
		if spot.Estimate > 0 {
			e.EstimateS = new(spot.Estimate.Seconds())
		}
	case limited && !m.maySearch(now, m.queues[t.Queue].Len()):
		e.Reason = CauseSearching
		if q := m.queues[t.Queue]; q.problem != "" && q.broken {
			e.Reason = CauseStartFailed
		}
	default:
		return m.explainSearch(now, t)
	}
	return e
}

// explainSearch adds to the matchmaker's explanation what only the lobby knows.
func (m *Matcher) explainSearch(now time.Time, t *Ticket) matchmaker.Explanation {
	q := m.queues[t.Queue]
	e, _ := q.Explain(now, t.ID)
	found := e.Reason == "ready" || e.State == matchmaker.Proposed.String()
	switch {
	case e.Reason == "ready": // nobody has checked yet that the players are free, or that a running match takes them
		e.Reason, e.EstimateS = CauseSearching, nil
	case found:
		e.Reason = CauseStarting
	case e.Reason == "held":
		e.Reason = CauseInMatch
	}
	if len(m.line.closed) > 0 {
		regions := m.orAnywhere(q.Reach(now, t.ID))
		if m.Access(Need{Regions: regions}).None() { // the wait in line will follow that for opponents
			e.EstimateS = nil
		}
	}
	if q.problem != "" {
		e.Text += " The last match of this queue could not be created: " + q.problem + "."
		if found && q.broken {
			e.Reason, e.EstimateS = CauseStartFailed, nil
		} else if found {
			e.Reason, e.EstimateS = CauseCapacity, nil
		}
	}
	switch m.pool(now, t) {
	case "":
		return e
	case leaversPool:
		e.Text += " It meets only players who have also left or missed their last matches."
	default:
		e.Text += " It meets only tickets from its own address, whose players have not connected to their matches."
	}
	if !found && !e.Hopeless && e.Reason != CauseInMatch {
		e.Reason, e.EstimateS = CauseIsolated, nil
	}
	return e
}
