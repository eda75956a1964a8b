package matchmaker

import (
	"math"
	"slices"
)

// picker forms the matches that counting party sizes cannot: those with roles, even parties or incomplete teams.
//
// It divides the teams into slots by backtracking. A slot is for any ticket of one list, so the search never compares
// equivalent tickets. A bipartite matching keeps a ticket in each slot, the nearest to the seed in skill.
type picker struct {
	s       *search
	seed    *facts
	sources []source // one for each list of the region
	teams   []room
	slots   []slot // the first is the seed's

	low, high int64 // the skills that may be picked
	lead      int   // every team needs a party of at least this size
	largest   int   // and none may be larger than this

	failed []*source // a stack of those that the levels of fill have ruled out
	visit  int       // see source.visit
	steps  int       // that are left for this seed
	spent  int       // of all seeds, see maxSpent
	scarce int       // the role that was last missing
}

// room is what is left of a team.
type room struct {
	free     int
	roles    mix
	complete bool // every role has to be filled
	leads    int  // parties of at least picker.lead players
}

type slot struct {
	from *source // nil for the seed
	party
}

// source reads a list outwards from the seed, as far as needed.
type source struct {
	*list
	walk         walk   // zero until the first read
	below, above *facts // the next of the walk
	nearest      []*facts
	barred       uint32 // teams in which another slot of this list leads to no match
	visit        int    // the last search for an augmenting path that came here
}

func (p *picker) begin(s *search, seed *facts, region int) {
	lists := s.regions[region]
	p.s, p.seed, p.sources = s, seed, slices.Grow(p.sources[:0], len(lists))[:len(lists)]
	for i := range lists {
		p.sources[i] = source{list: &lists[i], nearest: p.sources[i].nearest[:0]}
	}
	p.low, p.high, p.lead, p.largest = math.MinInt64, math.MaxInt64, 0, MaxParty
}

func (p *picker) setTeams(teams shape) {
	p.teams = p.teams[:0]
	for i, n := range teams {
		p.teams = append(p.teams, room{free: n, roles: p.s.m.roles.team, complete: n == p.s.shape[i]})
	}
}

// window is the seed's, but small enough to be added to a skill.
func (p *picker) window() int64 { return min(p.seed.window, 8*maxSkill*1000) }

// complete looks for parties that fill some teams exactly.
func (p *picker) complete(s *search, seed *facts, region int, teams shape) (found, bool) {
	if teams.size() == s.shape.size() && !p.supplied(s, seed, region) {
		return found{}, false
	}
	p.begin(s, seed, region)
	p.setTeams(teams)
	budget := 4 * teams.size()
	if p.spent < maxSpent {
		budget += maxPackSteps
	}
	p.steps = budget
	defer func() { p.spent += budget - p.steps }()
	m, ok := p.solve()
	if !ok || m.spread <= seed.window {
		return m, ok
	}
	// Each is near enough to the seed, but not to the others: try every lower end of the window.
	s.gather(seed, region, teams.size()-int(seed.size))
	lows := []int64{seed.skill}
	for _, f := range s.pool {
		lows = append(lows, min(f.skill, seed.skill))
	}
	slices.Sort(lows)
	for _, low := range slices.Backward(slices.Compact(lows)) {
		p.low, p.high = low, low+p.window()
		if m, ok = p.solve(); ok {
			break
		}
	}
	return m, ok
}

// supplied reports whether there may be enough players for each role. Most tickets of a long queue wait for the same
// role, and this finds out with one look.
func (p *picker) supplied(s *search, seed *facts, region int) bool {
	lists := s.byRole[region]
	for i := range lists {
		role := uint8((p.scarce + i) % len(lists))
		seats := s.m.roles.team.seats(role)
		need, w := seats*len(s.shape), s.walk(&lists[role], seed)
		if seed.t.roles.has(role) {
			need -= min(seats, int(seed.size))
		}
		for need > 0 {
			f := w.below()
			if f == nil {
				f = w.above()
			}
			if f == nil {
				p.scarce = int(role)
				return false
			}
			need -= min(seats, int(f.size))
		}
	}
	return true
}

// solve tries, for even parties, single players alone and then each pair of neighbouring sizes for the largest parties.
func (p *picker) solve() (found, bool) {
	if !p.s.m.rules.EvenParties {
		return p.placeSeed()
	}
	for lead := max(1, int(p.seed.size)-1); lead <= min(p.teams[0].free, MaxParty); lead++ {
		p.lead, p.largest = lead, lead+1
		if lead == 1 {
			p.lead, p.largest = 0, 1
		}
		if m, ok := p.placeSeed(); ok {
			return m, true
		}
	}
	return found{}, false
}

func (p *picker) seedMixes() []mix {
	if p.s.m.roles.team == 0 { // also if Explain has lifted them
		return noRoles
	}
	return p.seed.t.mixes
}

func (p *picker) placeSeed() (found, bool) {
	for team, r := range p.teams {
		if int(p.seed.size) > min(r.free, p.largest) || team > 0 && r == p.teams[team-1] {
			continue
		}
		for _, seats := range p.seedMixes() {
			p.push(slot{party: party{p.seed, team, seats}})
			if p.fill() {
				return p.result(), true
			}
			p.pop()
		}
	}
	return found{}, false
}

// result empties the slots.
func (p *picker) result() found {
	parties := make([]party, len(p.slots))
	for i := len(parties) - 1; i >= 0; i-- {
		parties[i] = p.slots[i].party
		p.pop()
	}
	return p.s.describe(parties)
}

// fill adds slots until the teams are full. If it reports false, the slots are as before.
func (p *picker) fill() (ok bool) {
	team, least := p.nextTeam()
	if team < 0 {
		return true
	}
	before := len(p.failed)
	for !ok && p.steps > 0 {
		from := p.nextSource(team, least)
		if from == nil {
			break
		}
		p.steps--
		if p.add(from, team) {
			if ok = p.fill(); !ok {
				p.pop()
			}
		}
		from.barred |= 1 << team
		p.failed = append(p.failed, from)
	}
	for _, from := range p.failed[before:] {
		from.barred &^= 1 << team
	}
	p.failed = p.failed[:before]
	return ok
}

// nextTeam returns the team that gets the next slot, or -1, and the smallest size of that slot.
func (p *picker) nextTeam() (team, least int) {
	if p.lead > 0 {
		if team = slices.IndexFunc(p.teams, func(r room) bool { return r.leads == 0 }); team >= 0 {
			return team, p.lead
		}
	}
	return slices.IndexFunc(p.teams, func(r room) bool { return r.free > 0 }), 1
}

// nextSource returns, of the lists that a team could use next, the one with the nearest ticket.
func (p *picker) nextSource(team, least int) (best *source) {
	r := &p.teams[team]
	// Some slot has to fill the first open role, so the other lists can wait.
	role, mustFill := r.roles.firstRole(), r.complete && r.roles != 0 && least == 1
	var nearest *facts
	for i := range p.sources {
		from := &p.sources[i]
		if from.drained || from.size < least || from.size > p.largest || !r.fits(from.list) ||
			from.barred>>team&1 != 0 || mustFill && from.mix.seats(role) == 0 {
			continue
		}
		if f := p.spare(from); len(from.nearest) > 0 && (best == nil || p.nearer(f, nearest)) {
			best, nearest = from, f
		}
	}
	return best
}

func (r *room) fits(l *list) bool { return l.size <= r.free && r.roles.holds(l.mix) }

// nearer compares tickets by their distance from the seed, and then by age. nil is the furthest.
func (p *picker) nearer(a, b *facts) bool {
	if a == nil || b == nil {
		return a != nil
	}
	x, y := abs(a.skill-p.seed.skill), abs(b.skill-p.seed.skill)
	return x < y || x == y && a.age < b.age
}

// spare returns the nearest ticket of a list that has no slot and may be picked, or nil.
func (p *picker) spare(from *source) *facts {
	for i := 0; i < len(from.nearest) || p.read(from); i++ {
		if f := from.nearest[i]; f.slot == 0 && f.skill >= p.low && f.skill <= p.high {
			return f
		}
	}
	return nil
}

// read adds a ticket to from.nearest, and reports whether there was one that may be picked.
func (p *picker) read(from *source) bool {
	if from.walk.l == nil {
		from.walk = p.s.walk(from.list, p.seed)
		from.below, from.above = from.walk.below(), from.walk.above()
	}
	below := from.below != nil && from.below.skill >= p.low
	above := from.above != nil && from.above.skill <= p.high
	switch {
	case below && (!above || p.nearer(from.below, from.above)):
		from.nearest, from.below = append(from.nearest, from.below), from.walk.below()
	case above:
		from.nearest, from.above = append(from.nearest, from.above), from.walk.above()
	}
	return below || above
}

// add gives a team a slot for a list, and reports whether there is a ticket for it.
func (p *picker) add(from *source, team int) bool {
	p.visit++
	f := p.obtain(from)
	if f != nil {
		p.push(slot{from, party{f, team, from.mix}})
	}
	return f != nil
}

// obtain returns a spare ticket of a list, or one whose slot it has given to another ticket, or nil.
func (p *picker) obtain(from *source) *facts {
	if from.visit == p.visit {
		return nil
	}
	from.visit = p.visit
	if f := p.spare(from); f != nil {
		return f
	}
	for _, f := range from.nearest {
		if f.slot == 0 {
			continue
		}
		held := &p.slots[f.slot-1]
		if other := p.obtain(held.from); other != nil {
			held.f, other.slot = other, f.slot
			return f
		}
	}
	return nil
}

func (p *picker) push(x slot) {
	p.slots = append(p.slots, x)
	x.f.slot = int32(len(p.slots))
	r, size := &p.teams[x.team], int(x.f.size)
	r.free, r.roles, r.leads = r.free-size, r.roles-x.mix, r.leads+boolInt(size >= p.lead)
}

func (p *picker) pop() {
	x := p.slots[len(p.slots)-1]
	p.slots, x.f.slot = p.slots[:len(p.slots)-1], 0
	r, size := &p.teams[x.team], int(x.f.size)
	r.free, r.roles, r.leads = r.free+size, r.roles+x.mix, r.leads-boolInt(size >= p.lead)
}
