package lobby

import (
	"cmp"
	"slices"
)

// maxGroup is how many players of one match may lead the line. A larger one must not keep all others waiting.
const maxGroup = 16

// group has those who have waited to join one running match.
type group struct {
	since   int64    // of the first
	players []string // by PlayerKey; "" for one who has been served
}

// lead puts a player who joins a running match before those who have none yet, as partyLead does for a party. Behind
// them, the friends of a host would see all seats go to further hosts. A group stays together, so that the first
// groups are complete before the next ones get any seat.
func (l *line) lead(w *waiter) {
	w.leadAt = 0
	if !w.Joins {
		return
	}
	g, key := l.joined.get(w.Kind), PlayerKey(w.player)
	if !slices.Contains(g.players, key) && len(g.players) < maxGroup {
		g = group{cmp.Or(g.since, w.since), append(g.players, key)}
		l.joined.set(w.Kind, g)
	}
	if slices.Contains(g.players, key) {
		w.leadAt = g.since - int64(partyLead)
	}
}

// useLead keeps a player who was served from leading again as the same member of their group.
func (l *line) useLead(w *waiter) {
	if !w.Joins {
		return
	}
	players := l.joined.get(w.Kind).players
	if i := slices.Index(players, PlayerKey(w.player)); i >= 0 {
		players[i] = ""
	}
}
