package matchmaker

import (
	"cmp"
	"iter"
	"math/bits"
	"slices"
)

// party is a ticket in a team.
type party struct {
	f    *facts
	team int
	mix  mix // its seats
}

// found is a match that can be made.
type found struct {
	region  string
	spread  int64
	parties []party
	choices map[string]string
}

func (m found) players() (n int) {
	for _, p := range m.parties {
		n += int(p.f.size)
	}
	return n
}

// smallest is the number of players with which a match may be made around a seed by now. With partial, its teams need
// not be in proportion, and some may be empty.
func (s *search) smallest(seed *facts) (n int, partial bool) {
	r, full := s.m.rules, s.shape.size()
	switch {
	case r.BotsAfter > 0 && seed.wait >= r.BotsAfter:
		return 1, true
	case r.MinPlayers == 0 || r.MinPlayers >= full || seed.wait < r.ShortAfter:
		return full, false
	case r.MinPlayers < max(r.Teams, len(r.Layout)): // teams that only the tickets name each need a player
		return r.MinPlayers, true
	}
	return max(r.MinPlayers, len(s.shape)), false
}

// around returns the match with the most players, in the best region and with the smallest skill spread that can be made
// around a ticket: a full one if there is any, else, for one that waits for long, a short one.
func (s *search) around(seed *facts) (found, bool) {
	least, partial := s.smallest(seed)
	last := least
	if partial {
		last = s.shape.size()
	}
	for n := min(s.shape.size(), s.players); n >= last; n-- {
		if m, ok := s.inRegions(seed, n); ok {
			return m, true
		}
	}
	if !partial {
		return found{}, false
	}
	var best found
	for region := range s.regionsOf(seed) {
		for s.choices = range s.choicesOf(seed) {
			if m := s.pick.partial(s, seed, region); m.players() > best.players() {
				best = m
			}
		}
	}
	return best, best.players() >= least
}

// regionsOf yields the regions that a seed can use by now, its nearest first.
func (s *search) regionsOf(seed *facts) iter.Seq[int] {
	return func(yield func(int) bool) {
		switch {
		case !seed.t.open:
			for _, l := range seed.t.reach {
				if seed.mask&(1<<l.region) != 0 && !yield(int(l.region)) {
					return
				}
			}
		case s.union == 0:
			yield(anywhere)
		default:
			for _, region := range s.byName {
				if !yield(region) {
					return
				}
			}
		}
	}
}

// choicesOf yields the combinations that a seed accepts, each as a set of one.
func (s *search) choicesOf(seed *facts) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		first := s.m.choices.first(seed)
		for set := bits.RotateLeft64(seed.choices, -first); set != 0; set &= set - 1 {
			if !yield(bits.RotateLeft64(set&-set, first)) {
				return
			}
		}
	}
}

// inRegions tries a seed's regions, its nearest first. To a seed that named none all are the same: it gets the
// tightest match.
func (s *search) inRegions(seed *facts, n int) (best found, ok bool) {
	for region := range s.regionsOf(seed) {
		if m, yes := s.inChoices(seed, region, n); yes && (!ok || m.spread < best.spread) {
			best, ok = m, true
		}
		if ok && !seed.t.open {
			break
		}
	}
	return best, ok
}

// inChoices takes the first combination of choices that has a match.
func (s *search) inChoices(seed *facts, region, n int) (found, bool) {
	// While seeds fail, as most of a long queue do, one search over all their combinations saves one for each.
	if s.failing && bits.OnesCount64(seed.choices) > 1 {
		s.choices = seed.choices
		if _, ok := s.inRegion(seed, region, n); !ok {
			return found{}, false
		}
	}
	for s.choices = range s.choicesOf(seed) {
		if m, ok := s.inRegion(seed, region, n); ok {
			s.failing = false
			return m, true
		}
	}
	s.failing = true
	return found{}, false
}

// arrange gives the parties of a match their roles and their final teams.
func (s *search) arrange(parties []party) {
	oldest := func(a, b party) int { return cmp.Compare(a.f.age, b.f.age) }
	if seats := s.m.roles.team; seats != 0 {
		slices.SortFunc(parties, oldest)
		s.cast.assign(parties, len(s.shape), seats)
	}
	s.balancer.balance(len(s.shape), parties, s.m.roles.team, s.m.rules.EvenParties)
	slices.SortFunc(parties, oldest)
}

// inRegion looks for n players in one region: among all stretches of skill that hold the seed, are within its window and can
// be packed into the teams, the shortest.
func (s *search) inRegion(seed *facts, region, n int) (found, bool) {
	teams := s.shape.shrink(n)
	if s.m.roles.team != 0 || s.m.rules.EvenParties {
		return s.pick.complete(s, seed, region, teams)
	}
	size := int(seed.size)
	if size > teams.largest() || s.gather(seed, region, n-size)+size < n {
		return found{}, false
	}
	s.pack.begin(teams, size)
	if !s.pack.fits(s.pool) {
		return found{}, false
	}
	s.pool = append(s.pool, seed)
	slices.SortFunc(s.pool, func(a, b *facts) int { return cmp.Compare(a.rank, b.rank) })
	from, to, ok := s.tightest(seed)
	if !ok {
		return found{}, false
	}
	return s.seat(seed, teams, s.pool[from:to+1]), true
}

// tightest returns the first and last place of the pool between which a match is that spreads least, within the seed's window. Both ends only move up:
// what can be packed can still be packed with more to choose from.
func (s *search) tightest(seed *facts) (from, to int, ok bool) {
	at, _ := slices.BinarySearchFunc(s.pool, seed.rank, func(f *facts, rank int32) int { return cmp.Compare(f.rank, rank) })
	s.pack.clear()
	hi := -1
	grow := func() {
		if hi++; hi != at {
			s.pack.add(int(s.pool[hi].size), 1)
		}
	}
	best := int64(0)
	for lo := 0; lo <= at; lo++ {
		for hi < at {
			grow()
		}
		limit := s.pool[lo].skill + min(seed.window, 8*maxSkill*1000)
		for !s.pack.can() && hi+1 < len(s.pool) && s.pool[hi+1].skill <= limit {
			grow()
		}
		if spread := s.pool[hi].skill - s.pool[lo].skill; s.pack.can() && (!ok || spread < best) {
			from, to, best, ok = lo, hi, spread, true
		}
		if lo != at {
			s.pack.add(int(s.pool[lo].size), -1)
		}
	}
	return from, to, ok
}

// seat takes of each size that the packing needs the oldest tickets.
func (s *search) seat(seed *facts, teams shape, among []*facts) found {
	s.pack.begin(teams, len(seed.t.players))
	s.pack.fits(without(among, seed))
	slots := s.pack.slots() // size of each party by team
	byAge := slices.Clone(among)
	slices.SortFunc(byAge, func(a, b *facts) int {
		if a == seed || b == seed {
			return cmp.Compare(boolInt(b == seed), boolInt(a == seed))
		}
		return cmp.Compare(a.age, b.age)
	})
	parties := make([]party, 0, len(among))
	for team, sizes := range slots {
		for _, size := range sizes {
			i := slices.IndexFunc(byAge, func(f *facts) bool { return f != nil && int(f.size) == size })
			parties = append(parties, party{f: byAge[i], team: team})
			byAge[i] = nil
		}
	}
	return s.describe(parties)
}

// describe adds where a match is: in the region in which the slowest of it is fastest.
func (s *search) describe(parties []party) found {
	out := found{parties: parties, choices: s.m.choices.combinations[bits.TrailingZeros64(s.choices)]}
	low, high, mask, named := parties[0].f.skill, parties[0].f.skill, ^uint64(0), false
	for _, p := range parties {
		low, high = min(low, p.f.skill), max(high, p.f.skill)
		mask &= p.f.mask
		named = named || !p.f.t.open
	}
	out.spread = high - low
	if !named {
		return out
	}
	best := -1
	eachBit(mask, func(region int) bool {
		worst, name := 0, s.m.table.names[region]
		for _, p := range parties {
			worst = max(worst, p.f.t.to(region))
		}
		if best < 0 || worst < best || worst == best && name < out.region {
			best, out.region = worst, name
		}
		return true
	})
	return out
}

// to returns a ticket's latency to a region; 0 if it named none.
func (t *ticket) to(region int) int {
	for _, l := range t.reach {
		if int(l.region) == region {
			return int(l.ms)
		}
	}
	return 0
}

func without(list []*facts, f *facts) []*facts {
	return slices.DeleteFunc(slices.Clone(list), func(g *facts) bool { return g == f })
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
