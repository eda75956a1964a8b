package matchmaker

// casting gives players roles, as a bipartite matching of players and seats.
type casting struct {
	free    [maxRoles]int
	players []*member
	settled int // so many players keep their roles
	visited roleSet
}

// begin starts over with the seats of some equal teams.
func (c *casting) begin(seats mix, teams int) {
	c.players, c.settled = c.players[:0], 0
	for role := range c.free {
		c.free[role] = seats.seats(uint8(role)) * teams
	}
}

// add sets a player's role, and reports whether there is a seat for them. Others may change roles for that.
func (c *casting) add(m *member) bool {
	c.visited = 0
	ok := c.move(m)
	if ok {
		c.players = append(c.players, m)
	}
	return ok
}

// move gives a player a seat of a role that has not been visited.
func (c *casting) move(m *member) bool {
	for _, role := range m.roles.all() {
		if c.claim(role) {
			m.role = role
			return true
		}
	}
	return false
}

// claim takes a free seat of a role, or that of a player who can move.
func (c *casting) claim(role uint8) bool {
	if c.visited.has(role) {
		return false
	}
	c.visited |= 1 << role
	if c.free[role] > 0 {
		c.free[role]--
		return true
	}
	for _, m := range c.players[c.settled:] {
		if m.role == role && c.move(m) {
			return true
		}
	}
	return false
}

// prefer gives each player in turn the best of their roles that leaves seats for the rest.
func (c *casting) prefer() {
	for i, m := range c.players {
		if m.roles.any {
			continue
		}
		c.players[i], c.players[c.settled] = c.players[c.settled], m
		c.settled++
		c.free[m.role]++
		c.visited = 0
		c.move(m) // at worst into the same seat
	}
}

// addParty adds the players of a ticket that is known to fit.
func (c *casting) addParty(t *ticket) {
	for i := range t.players {
		c.add(&t.players[i])
	}
}

// cast returns the seats that a ticket's players have been given.
func (t *ticket) cast() (m mix) {
	for i := range t.players {
		m += oneSeat(t.players[i].role)
	}
	return m
}

// assign gives the parties of a new match, which are sorted by age, their roles. Single players may exchange teams to
// get those that they prefer.
func (c *casting) assign(parties []party, teams int, seats mix) {
	for team := range teams {
		c.begin(seats, 1)
		for _, p := range parties {
			if p.team == team {
				c.addParty(p.f.t)
			}
		}
		c.prefer()
	}
	var singles [MaxTeams]mix // their seats, by team
	c.begin(0, 0)
	for _, p := range parties {
		if p.f.size == 1 {
			singles[p.team] += p.f.t.cast()
			c.players = append(c.players, &p.f.t.players[0])
		}
	}
	c.prefer()
	for i := range parties {
		p := &parties[i]
		p.mix = p.f.t.cast()
		if p.f.size > 1 {
			continue
		}
		for !singles[p.team].holds(p.mix) {
			p.team = (p.team + 1) % teams
		}
		singles[p.team] -= p.mix
	}
}
