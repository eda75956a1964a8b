package admission

// Kept is what a new room keeps for the friends of its creator, in seats. It includes those that are taken.
type Kept struct {
	Sure    int // must be free for the room to start, and can always be taken
	Counted int // against all other newcomers; at least Sure
}

// Keep returns what a new room keeps for a group: all its seats, unless it is so large that it would have to wait until
// most of the node is empty, or for ever. It reads only the limits of n.
func (l *Ledger) Keep(n *Node, class Class, seats int) Kept {
	half, counted := n.MaxPlayers/2, seats
	if seats > n.MaxPlayers {
		counted = min(max(SmallMatch, half), n.MaxPlayers)
	}
	cores, least := l.limit(n, targetShare, Optional)
	for n.Cores > 0 && counted > SmallMatch &&
		l.class(class).cores(counted)+l.playerCores()*float64(counted) > max(cores, least)/2 {
		counted = max(SmallMatch, counted/2)
	}
	if counted == seats && seats <= half {
		return Kept{seats, seats}
	}
	return Kept{max(1, min(SmallMatch, half)), counted}
}

// Friends returns how many players the new rooms of a node still expect to connect.
func (l *Ledger) Friends(n *Node) (players int) {
	for _, c := range l.classes {
		players += c.friends
	}
	for _, c := range n.Coming {
		players += c.Kept.Counted
	}
	return players
}
