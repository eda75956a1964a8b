package lobby

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

const (
	// sameTime is how much later than another an entry may have come, and still get capacity first. So turns can run in
	// parallel, and need not wait for a player's next poll.
	sameTime = 2 * time.Second
	// missFor is how long the line waits for a player whose turn has found no request.
	missFor = 3 * time.Second
	// blockFor is how long one kind of match keeps all others from the capacity that becomes free. It may never get
	// enough.
	blockFor = 10 * time.Minute

	// drainAfter is how long a new match waits before a running one is no longer refilled. Some never end otherwise.
	drainAfter = 30 * time.Second

	// stallFor is how long the head waits for seats that parties hold before one of them may pass it, and the time
	// between two that do. They give those seats up only for a match.
	stallFor = time.Minute

	maxTurns     = 2048 // at a time
	nodeTurns    = 64   // of those, on one node or for tickets; a link takes 128 calls at once
	maxUnwelcome = 16   // players whom one pass goes beyond; see Unwelcome
	maxParties   = 16   // that one pass tries beyond the head; see stallFor
)

// period spans the first and the last time that something has happened.
type period struct{ first, last time.Time }

func (p period) length() time.Duration { return p.last.Sub(p.first) }

func (p period) until(now time.Time) period { return period{cmp.Or(p.first, now), now} }

// A Pass goes through the line once, from its head. Whoever is refused closes their lanes to all behind them, so
// capacity that becomes free adds up for a large match, and a full region costs one attempt.
type Pass struct {
	number uint64 // shared with those of Split
	rest   []*waiter
	closures
	missing   []*waiter // who close their lanes once the pass is sameTime beyond them
	searches  int       // that have found no match
	unwelcome int
	stalled   bool // see stallFor
	parties   int  // that have had a turn because of that

	// See Split:
	only    string // the region that it serves, or "" for all but those of without
	without map[string]bool
}

// serves reports whether a pass gives turns to those who prefer a region.
func (p *Pass) serves(region string) bool {
	return p.only == region || p.only == "" && !p.without[region]
}

// access returns what a pass has left for a need. A region that it does not serve is for its own players first.
func (l *line) access(p *Pass, n Need) Access {
	return access(n, func(kind, region string) bool {
		return p.closed[lane(kind, region)] || !p.serves(region) && l.closedBy[region][lane(kind, region)]
	})
}

// Split lets a pass go on while a turn is slow. It returns a second pass for those who prefer the turn's Home, which
// must not be "". That one takes the outcomes of their turns. No other pass serves them until Rejoin.
func (m *Matcher) Split(p *Pass, turn Turn) *Pass {
	home := turn.Home
	own := &Pass{number: p.number, rest: p.rest, closures: newClosures(), missing: slices.Clone(p.missing), only: home}
	for region, lanes := range p.closedBy {
		own.merge(region, lanes)
	}
	// Its players may have waited behind those of other regions, whose lanes can now open before they are served.
	m.line.merge(home, lanesOf(turn.need, cmp.Or(turn.waiter.refusal, Full)))
	p.without[home], m.line.apart[home] = true, true
	return own
}

// Rejoin ends a pass of Split.
func (m *Matcher) Rejoin(p *Pass) { delete(m.line.apart, p.only) }

// A Turn lets a player, or the tickets of a proposal, look for capacity.
type Turn struct {
	Access
	Proposal     *Proposal // nil for a player
	Player, Node string
	Kind         string // see Need
	Home         string // the preferred region

	waiter *waiter
	need   Need // a proposal may accept fewer regions than its first ticket
	passes bool // see stallFor
}

// BeginPass starts a pass, or returns nil if there is nothing to do. Only one may run at a time, but see Split.
func (m *Matcher) BeginPass(now time.Time) *Pass {
	l := &m.line
	if now.Before(l.opens) || l.regathering(now) || len(l.order)+len(l.closed) == 0 {
		return nil
	}
	if l.unsorted {
		l.sort()
	}
	l.passes++
	return &Pass{number: l.passes, rest: l.order, closures: newClosures(), without: maps.Clone(l.apart)}
}

// NextTurns returns turns that may run in parallel: one at first, and more while there is capacity. Each needs an
// EndTurn before the next call. Once it returns none, the pass is complete, and the lanes in which nobody waits are
// open again.
func (m *Matcher) NextTurns(now time.Time, p *Pass) (turns []Turn) {
	if m.line.regathering(now) { // the pass stays incomplete
		return nil
	}
	if m.line.allClosed(p) && !p.stalled {
		p.rest = nil
	}
	for byNode := map[string]int{}; len(p.rest) > 0; p.rest = p.rest[1:] {
		w := p.rest[0]
		home := w.Regions[0]
		if !p.serves(home) || !m.present(now, w) {
			continue
		}
		if len(turns) >= min(1+m.line.streak[home]/2, maxTurns) || byNode[w.node] >= nodeTurns ||
			len(turns) > 0 && w.due()-turns[0].waiter.due() > int64(sameTime) {
			break
		}
		p.awaitMissing(w.due())
		turn := Turn{Access: m.line.access(p, w.Need), Player: w.player, Node: w.node, Kind: w.Kind, Home: home}
		turn.waiter, turn.need = w, w.Need
		if turn.None() && p.stalled && p.parties < maxParties && w.ticket != nil && w.ticket.PartyRoom != "" {
			turn.Access, turn.passes = Closed{}.Access(w.Need), true
			p.parties++
		}
		switch {
		case turn.None():
		case w.ticket == nil:
			byNode[w.node]++
			turns = append(turns, turn)
		case now.Sub(w.failed) < time.Second:
			m.line.refuse(now, p, turn, Full)
		default:
			if turn.Proposal = m.proposeFor(now, p, w, turn.Create); turn.Proposal != nil && m.Rests(turn.Proposal) {
				m.Withdraw(turn.Proposal)
				m.line.await(now, p, w)
			} else if turn.Proposal != nil {
				byNode[w.node]++
				turn.need = m.NeedOf(now, turn.Proposal)
				turns = append(turns, turn)
			}
		}
	}
	if turns == nil {
		p.awaitMissing(now.UnixNano())
		m.line.complete(p)
		m.line.endSkippedWaits(p)
	}
	return turns
}

// complete replaces the closed lanes of those whom a pass has served.
func (l *line) complete(p *Pass) {
	next := newClosures()
	for home, lanes := range l.closedBy {
		if !p.serves(home) {
			next.merge(home, lanes)
		}
	}
	for home, lanes := range p.closedBy {
		if p.serves(home) {
			next.merge(home, lanes)
		}
	}
	l.closures = next
	for home := range l.streak {
		if p.serves(home) {
			l.streak[home] /= 2
		}
	}
}

// allClosed reports whether nobody in line has any access left.
func (l *line) allClosed(p *Pass) bool {
	for x := range l.wanted {
		if !l.access(p, Need{Kind: x.kind, Regions: []string{x.region}, Fills: x.fills}).None() {
			return false
		}
	}
	return true
}

// awaitMissing keeps those who have come at a time from passing players who are between two polls.
func (p *Pass) awaitMissing(since int64) {
	for ; len(p.missing) > 0 && since-p.missing[0].due() > int64(sameTime); p.missing = p.missing[1:] {
		w, why := p.missing[0], Full
		if !w.anyNode() { // a seat in one match is no reason to hold back new ones
			why = Limited
		}
		p.merge(w.Regions[0], lanesOf(w.Need, why))
	}
}

// EndTurn takes the outcome of a turn.
func (m *Matcher) EndTurn(now time.Time, p *Pass, turn Turn, outcome Outcome) {
	l, w := &m.line, turn.waiter
	if outcome.Refused() {
		w.missed = period{}
		l.refuse(now, p, turn, outcome)
		return
	}
	l.streak[turn.Home]++
	if outcome == Served && turn.passes {
		l.passed, p.stalled = now, false
	} else if outcome == Served {
		delete(l.stuck, lane(w.Kind, w.Regions[0]))
	}
	switch {
	case w.ticket != nil: // it keeps its position until it is assigned
	case outcome == Served:
		l.serve(now, w)
	case outcome == NotFound && w.rests && m.present(now, w):
		l.await(now, p, w)
	case outcome != NotFound || !l.miss(now, p, w):
		w.gone = true
	case w.refusal != "": // they are at the head
		p.merge(turn.Home, lanesOf(w.Need, w.refusal))
	default:
		p.missing = append(p.missing, w)
	}
}

// miss notes a turn that has found no request, and reports whether the line still waits for the player. A wait begins
// again after a long time without any turn; see also endSkippedWaits.
func (l *line) miss(now time.Time, p *Pass, w *waiter) bool {
	if w.missed.length() <= missFor && now.Sub(w.missed.last) > missFor {
		w.missed = period{}
	}
	w.missed = w.missed.until(now)
	l.missedIn[w] = p.number
	return w.missed.length() <= missFor
}

// endSkippedWaits forgets the missed turns of those whom a complete pass has given none, as when somebody ahead has
// taken the capacity. They may have had a request open meanwhile. The time between two turns cannot tell that, since
// turns on a silent node are slow. A wait that has run out does not begin again.
func (l *line) endSkippedWaits(p *Pass) {
	for w, number := range l.missedIn {
		if number >= p.number || !p.serves(w.Regions[0]) {
			continue
		}
		if w.missed.length() <= missFor {
			w.missed = period{}
		}
		delete(l.missedIn, w)
	}
}

// SetSeated takes the number of seats that are taken in each region, named as in Need. It keeps the map.
func (m *Matcher) SetSeated(byRegion map[string]int) { m.line.seated = byRegion }

// heldByParties reports whether most of a region's taken seats are in the rooms of parties that wait in line.
func (l *line) heldByParties(region string) bool { return 2*l.inRooms[region] > l.seated[region] }

func (l *line) refuse(now time.Time, p *Pass, turn Turn, why Outcome) {
	w := turn.waiter
	key := lane(w.Kind, w.Regions[0])
	l.stuck[key] = l.stuck[key].until(now)
	switch stuck := l.stuck[key].length(); {
	case why == Unwelcome && p.unwelcome < maxUnwelcome:
		p.unwelcome++
	case why == Unwelcome, stuck > blockFor:
		why = Limited
	case why == NoSeats && stuck > stallFor && now.Sub(l.passed) > stallFor && l.heldByParties(w.Regions[0]):
		p.stalled = true
	case why == Full && !w.Fills && stuck > drainAfter:
		p.merge(turn.Home, Closed{lane(drainLane, turn.need.Regions[0]): true})
	}
	w.refusal = why
	p.merge(turn.Home, lanesOf(turn.need, why))
	l.merge(turn.Home, p.closedBy[turn.Home]) // the pass may not be completed
}
