package matchmaker

import (
	"cmp"
	"slices"
)

// partial returns a match of a seed and as many others as fit beside it. Its teams need not be full.
func (p *picker) partial(s *search, seed *facts, region int) (best found) {
	p.begin(s, seed, region)
	p.setTeams(s.shape)
	slices.SortFunc(p.sources, func(a, b source) int { return cmp.Or(b.size-a.size, cmp.Compare(a.mix, b.mix)) })
	for _, seats := range p.seedMixes() {
		p.push(slot{party: party{seed, p.emptiest(&list{size: int(seed.size)}), seats}})
		for i := range p.sources {
			from := &p.sources[i]
			if !s.m.rules.EvenParties || from.size == int(seed.size) {
				p.addAll(from)
			}
		}
		if m := p.result(); m.players() > best.players() {
			best = m
		}
	}
	return best
}

// addAll adds tickets of a list while there is room for them, and the match stays within the seed's window.
func (p *picker) addAll(from *source) {
	for {
		low, high := p.seed.skill, p.seed.skill
		for _, x := range p.slots {
			low, high = min(low, x.f.skill), max(high, x.f.skill)
		}
		p.low, p.high = high-p.window(), low+p.window()
		if team := p.emptiest(from.list); team < 0 || !p.add(from, team) {
			return
		}
	}
}

// emptiest returns the team that lacks the largest share of its players and has room for a ticket of a list, or -1.
func (p *picker) emptiest(l *list) int {
	best := -1
	for i, r := range p.teams {
		if r.fits(l) && (best < 0 || r.free*p.s.shape[best] > p.teams[best].free*p.s.shape[i]) {
			best = i
		}
	}
	return best
}
