package scheduler

// Placements is how often a match is placed before it fails for lack of memory. In a burst, a node can run out after it
// has kept room, because a match's size is known only once it has started.
const Placements = 4

// lacksMemory reports whether there is none for a new match, or for one that runs on another node.
func (s *Scheduler) lacksMemory(in roomRequest, isNew bool) bool {
	if isNew {
		return s.cfg.Memory.CheckNew() != nil
	}
	return !s.hasMemory(in, false)
}

// hasMemory reports whether there is memory for a match of another node. Once the match has a place here, hold keeps
// the memory, unless a concurrent request has taken it.
func (s *Scheduler) hasMemory(in roomRequest, hold bool) bool {
	if in.Move {
		return s.cfg.Memory.CheckMove(in.Match, in.Bytes, hold) == nil
	}
	return s.cfg.Memory.CheckCopy(in.Match, in.Bytes, hold) == nil
}

// expectPlayers keeps memory for the players of the copies here, as if those were average matches of the cluster.
func (s *Scheduler) expectPlayers() {
	var players, matches float64
	for _, x := range s.peers.Staying() {
		players, matches = players+float64(x.Load.Players), matches+float64(x.Load.Matches)
	}
	s.cfg.Memory.ExpectPlayers(int(players * min(1, float64(s.cfg.Copies())/max(1, matches))))
}
