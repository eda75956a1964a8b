package matchmaker

import (
	"cmp"
	"math"
	"slices"
)

// teamSum is how many players a team has and the sum of their skills in thousandths.
type teamSum struct {
	players int
	skill   int64
	roles   mix // its seats that are taken
	pairs   int // of players who have queued together
}

func (t *teamSum) add(players int, skill int64) {
	t.players += players
	t.skill += skill
}

func (t teamSum) mean() float64 { return float64(t.skill) / float64(max(t.players, 1)) }

// uneven is the mean skill of the best team minus that of the worst.
func uneven(teams []teamSum) float64 {
	low, high, any := 0.0, 0.0, false
	for _, t := range teams {
		if t.players == 0 {
			continue
		}
		m := t.mean()
		if !any {
			low, high, any = m, m, true
		}
		low, high = min(low, m), max(high, m)
	}
	return high - low
}

// maxExact is how many ways to form the teams are tried one by one; above it greedy choice and swaps do.
const maxExact = 4096

// balancer moves parties between teams, which keep their sizes. It spreads the parties evenly first, and then brings
// the teams' mean skills as near as it can.
type balancer struct {
	teams   shape
	parties []party
	seats   mix  // of a full team
	even    bool // see QueueRules.EvenParties
	sums    []teamSum
	totals  []int64 // by party
	middle  float64 // of the teams' means, while parties are exchanged
	steps   int     // that deal has left

	best         float64
	bestStacking int
	teamB        []int // the best so far, by party
}

func (p party) pairs() int { return int(p.f.size * (p.f.size - 1) / 2) }

// balance changes the teams of the parties of a valid match.
func (b *balancer) balance(teams int, parties []party, seats mix, even bool) {
	if teams < 2 {
		return
	}
	slices.SortFunc(parties, func(a, b party) int { // large and strong ones first
		return cmp.Or(cmp.Compare(b.f.size, a.f.size), cmp.Compare(b.f.skill, a.f.skill), cmp.Compare(a.f.age, b.f.age))
	})
	*b = balancer{
		teams: append(b.teams[:0], make(shape, teams)...), sums: append(b.sums[:0], make([]teamSum, teams)...),
		parties: parties, seats: seats, even: even, totals: b.totals[:0], teamB: b.teamB[:0],
		bestStacking: math.MaxInt, steps: len(parties) + maxExact,
	}
	ways := 1
	for _, p := range parties {
		b.teams[p.team] += int(p.f.size)
		b.totals, b.teamB = append(b.totals, p.f.t.total()), append(b.teamB, p.team)
		if ways <= maxExact {
			ways *= teams
		}
	}
	if ways <= maxExact {
		b.exact(0)
		b.restore()
		return
	}
	if parties[1].f.size == 1 || !b.deal(0) {
		b.restore()
	}
	if seats == 0 {
		b.greedy()
	}
	b.swaps()
}

// restore puts the parties where teamB says.
func (b *balancer) restore() {
	for i, team := range b.teamB {
		b.enter(i, team)
	}
}

func (b *balancer) enter(i, team int) {
	p, t := &b.parties[i], &b.sums[team]
	t.add(int(p.f.size), b.totals[i])
	p.team, t.roles, t.pairs = team, t.roles+p.mix, t.pairs+p.pairs()
}

func (b *balancer) leave(i int) {
	p := &b.parties[i]
	t := &b.sums[p.team]
	t.add(-int(p.f.size), -b.totals[i])
	t.roles, t.pairs = t.roles-p.mix, t.pairs-p.pairs()
}

// admits reports whether a team may get a party, after those before it. A team's first party is its largest.
func (b *balancer) admits(team, i int) bool {
	p, t := &b.parties[i], &b.sums[team]
	if t.players+int(p.f.size) > b.teams[team] || !(b.seats - t.roles).holds(p.mix) {
		return false
	}
	if t.players > 0 {
		return true
	}
	largest := b.parties[0].f.size
	return !b.twin(team) && (!b.even || p.f.size == largest || p.f.size > 1 && p.f.size == largest-1)
}

// stacking is the lower, the more evenly the parties are spread.
func (b *balancer) stacking() (n int) {
	for i := range b.sums {
		n += b.sums[i].pairs * b.sums[i].pairs
	}
	return n
}

// exact tries every way to put the parties from i on into teams with room.
func (b *balancer) exact(i int) {
	if i == len(b.parties) {
		b.keepIfBest()
		return
	}
	for team := range b.teams {
		if !b.admits(team, i) {
			continue
		}
		b.enter(i, team)
		if n := b.stacking(); n < b.bestStacking || n == b.bestStacking && b.best > 0 { // it can only rise
			b.exact(i + 1)
		}
		b.leave(i)
	}
}

func (b *balancer) keepIfBest() {
	if n, u := b.stacking(), uneven(b.sums); n < b.bestStacking || u < b.best {
		b.best, b.bestStacking = u, n
		for i, p := range b.parties {
			b.teamB[i] = p.team
		}
	}
}

// deal puts each party from i on into the team with the fewest pairs that leaves room for the rest.
func (b *balancer) deal(i int) bool {
	if i == len(b.parties) {
		return true
	}
	for tried := uint32(0); b.steps > 0; {
		to := -1
		for team := range b.teams {
			if tried>>team&1 == 0 && b.admits(team, i) && (to < 0 || b.sums[team].pairs < b.sums[to].pairs) {
				to = team
			}
		}
		if to < 0 {
			break
		}
		b.steps--
		b.enter(i, to)
		if b.deal(i + 1) {
			return true
		}
		b.leave(i)
		tried |= 1 << to
	}
	return false
}

// twin says whether an empty team of the same size comes before an empty one: to try both is to try the same twice.
func (b *balancer) twin(team int) bool {
	if b.sums[team].players > 0 {
		return false
	}
	for i := range team {
		if b.sums[i].players == 0 && b.teams[i] == b.teams[team] {
			return true
		}
	}
	return false
}

// greedy deals the parties anew: each team keeps how many it has of a size, the strongest goes where the sum lags most behind.
func (b *balancer) greedy() {
	slots := make([][MaxParty + 1]int, len(b.teams))
	for _, p := range b.parties {
		slots[p.team][int(p.f.size)]++
	}
	clear(b.sums)
	mean := teamSum{}
	for i, p := range b.parties {
		mean.add(int(p.f.size), b.totals[i])
	}
	for i := range b.parties {
		size, to, most := int(b.parties[i].f.size), -1, 0.0
		for team := range b.teams {
			if slots[team][size] == 0 {
				continue
			}
			lag := float64(mean.mean()*float64(b.teams[team])) - float64(b.sums[team].skill)
			if to < 0 || lag > most {
				to, most = team, lag
			}
		}
		slots[to][size]--
		b.enter(i, to)
	}
}

// maxSwaps bounds the exchanges for one match; a few suffice, since each is the best there is.
const maxSwaps = 64

// swaps exchanges parties of two teams while that brings the teams nearer: one for one, or one for two.
func (b *balancer) swaps() {
	for range maxSwaps {
		b.middle = 0
		for _, s := range b.sums {
			b.middle += s.mean() / float64(len(b.sums))
		}
		// Among the parties of more than maxSize players there are always two to exchange, and trying all threes would take seconds.
		if !b.swapOne() && (b.teams.size() > maxSize || b.even || !b.swapTwo()) {
			return
		}
	}
}

// gain is by how much an exchange of skill between two teams lowers the sum of squares of the teams' means; the players in
// each stay as many.
func (b *balancer) gain(from, to int, skill int64) float64 {
	square := func(s teamSum) float64 { d := s.mean() - b.middle; return float64(d * d) } // never fused
	x, y := b.sums[from], b.sums[to]
	before := square(x) + square(y)
	x.skill -= skill
	y.skill += skill
	return before - square(x) - square(y)
}

// swapOne makes the best exchange of two parties of one size.
func (b *balancer) swapOne() bool {
	best, bi, bj := 1e-6, -1, -1
	for i, p := range b.parties {
		for j := i + 1; j < len(b.parties); j++ {
			o := b.parties[j]
			if o.team == p.team || o.f.size != p.f.size || o.mix != p.mix {
				continue
			}
			if g := b.gain(p.team, o.team, b.totals[i]-b.totals[j]); g > best {
				best, bi, bj = g, i, j
			}
		}
	}
	if bi < 0 {
		return false
	}
	b.exchange(bi, bj)
	return true
}

// swapTwo makes the first exchange that helps of a party for two of another team that are as many.
func (b *balancer) swapTwo() bool {
	for i, p := range b.parties {
		for j, x := range b.parties {
			if x.team == p.team || x.f.size >= p.f.size {
				continue
			}
			for k := j + 1; k < len(b.parties); k++ {
				y := b.parties[k]
				if y.team != x.team || x.f.size+y.f.size != p.f.size || x.mix+y.mix != p.mix {
					continue
				}
				if p.pairs()-x.pairs()-y.pairs() > b.sums[p.team].pairs-b.sums[x.team].pairs {
					continue // it would stack the parties
				}
				if b.gain(p.team, x.team, b.totals[i]-b.totals[j]-b.totals[k]) > 1e-6 {
					b.exchange(i, j, k)
					return true
				}
			}
		}
	}
	return false
}

// exchange moves a party into the team of the others, and those into its.
func (b *balancer) exchange(one int, others ...int) {
	from, to := b.parties[one].team, b.parties[others[0]].team
	move := func(i, team int) {
		b.leave(i)
		b.enter(i, team)
	}
	move(one, to)
	for _, i := range others {
		move(i, from)
	}
}
