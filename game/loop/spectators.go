package loop

import "slices"

// Seated reports whether a player has a seat, connected or not. A spectator has none.
func (i *Info) Seated(id string) bool {
	k := slices.Index(i.Present, id)
	return k >= 0 && (k >= len(i.Roster) || !i.Roster[k].Spectator)
}

// RoomToWatch reports whether the match can take another spectator.
func (i *Info) RoomToWatch() bool { return len(i.Present)-i.Taken < maxSpectators }

// stopWatching removes a spectator who is about to join as a player.
func (p *planner) stopWatching(id string) {
	s := p.ids[id]
	if s == nil {
		return
	}
	if s.link != nil {
		p.out.Gone(s.link, GoneReplaced, "replaced by a newer connection")
	}
	p.leave(s, "left")
}

// visited reports whether anybody but spectators has come. The first player starts the match.
func (c *Core) visited() bool { return c.lastNum > 0 && (c.phase != Waiting || c.seatsTaken() > 0) }
