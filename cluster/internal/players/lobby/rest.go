package lobby

import (
	"slices"
	"time"
)

// The polls of a long line would take the CPU time of many matches. So a player whose turn cannot come soon rests after
// each poll, and counts as present meanwhile. If their turn comes all the same, as when a node is added, the line waits
// for them. Nobody is sent to rest while it does, so all who rest are back within one restFor.

const (
	// restFor, with a poll of 10 s and the delay of a report, renews a position within 25 s.
	restFor = 13 * time.Second
	// restHorizon is how far ahead a turn must be ruled out: a rest is decided shortly before it begins.
	restHorizon = 20 * time.Second

	restFrom   = 150 // nobody rests up to this position
	restBehind = 50  // nor behind fewer players with the same need, who may all pass those with another
)

// restOf returns the Spot.Rest of an entry. The players of a party would seldom be back at the same time.
func (l *line) restOf(now time.Time, w *waiter) time.Duration {
	if !w.far || w.players > 1 || l.awaits(now) {
		return 0
	}
	return restFor
}

// awaits reports whether a turn has lately come to somebody who rests.
func (l *line) awaits(now time.Time) bool { return now.Sub(l.awaited) < presentFor }

// Rests reports whether a player of a proposal rests, and would not hear of it in time.
func (m *Matcher) Rests(p *Proposal) bool {
	return slices.ContainsFunc(p.Tickets, func(id string) bool {
		a := m.attendance[id]
		return a != nil && a.resting
	})
}

// await keeps the rest of a pass from overtaking an entry that rests, or whose opponent does.
func (l *line) await(now time.Time, p *Pass, w *waiter) {
	l.awaited, p.missing = now, append(p.missing, w)
}

// regathering reports whether a new leader has served all who cannot have been resting, and must wait for the others.
func (l *line) regathering(now time.Time) bool {
	return l.served >= restFrom && now.Before(l.opens.Add(restFor))
}
