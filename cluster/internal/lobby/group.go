package lobby

import "cmp"

// maxGroup is how many players of one match may lead the line. A larger one must not keep all others waiting.
const maxGroup = 16

// group has those who have waited to join one running match.
type group struct {
	since   int64 // of the first
	players int
}

// lead puts a player who joins a running match before those who have none yet, as partyLead does for a party. Behind
// them, the friends of a host would see all seats go to further hosts. A group stays together, so that the first
// groups are complete before the next ones get any seat.
func (l *line) lead(w *waiter) {
	w.leadAt = 0
	if g := l.joined.get(w.Kind); w.Joins && g.players < maxGroup {
		g = group{cmp.Or(g.since, w.since), g.players + 1}
		l.joined.set(w.Kind, g)
		w.leadAt = g.since - int64(partyLead)
	}
}
