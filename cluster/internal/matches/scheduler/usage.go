package scheduler

const (
	// seatsPerMatch is the size up to which a match adds 1 to the load; a larger one adds proportionally more. Nodes of
	// earlier releases report their number of matches, so the unit stays comparable during an upgrade.
	seatsPerMatch = 20

	// Penalties put a node behind all nodes that do not have them.
	overbookedPenalty = 1e4 // the players would not fit if all matches filled up
	crowdedPenalty    = 1e5 // the players would not fit now
)

// usage is what the running and reserved matches of a node take up.
type usage struct {
	matches     int
	seats       int // whether taken or not
	weighed     int // the sum of the weights, times seatsPerMatch
	connections int
}

func weight(seats int) float64 { return max(1, float64(seats)/seatsPerMatch) }

// add counts some matches of one size.
func (u *usage) add(matches, seats int) {
	u.matches += matches
	u.seats += matches * seats
	u.weighed += matches * max(seatsPerMatch, seats)
}

// load ranks the node for a new match with so many seats; the lowest wins. Seats are no hard limit, because many
// matches never fill up.
func (u usage) load(seats, maxPlayers int) float64 {
	weight := float64(u.weighed) / seatsPerMatch
	switch {
	case u.connections+seats > maxPlayers:
		return crowdedPenalty + float64(u.connections-maxPlayers)/float64(maxPlayers)*overbookedPenalty + weight
	case u.seats+seats > maxPlayers:
		return overbookedPenalty + weight
	}
	return weight
}

// usageLocked adds up this node's matches. The caller holds making.
func (s *Scheduler) usageLocked() usage {
	u := usage{connections: s.cfg.Connections()}
	for seats, matches := range s.host.Sizes() {
		u.add(matches, seats)
	}
	for _, r := range s.reserved {
		u.add(1, r.size)
	}
	return u
}
