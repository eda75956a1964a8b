package matchmaker

import (
	"cmp"
	"math/bits"
	"slices"
)

// search finds matches among the waiting tickets of one group at one moment.
type search struct {
	m       moment
	shape   shape
	arrival []*facts // oldest first
	players int      // in those that are not taken

	sorted  []facts // by skill; facts.rank is the place in it
	taken   []bool  // by rank: matched, or known to find nothing
	union   uint64  // regions that any ticket with latencies can use now
	byName  []int   // the same; by name, since a copy of the queue may number them otherwise
	regions [MaxRegions + 1][]list
	pack    packer
	pool    []*facts // scratch of around

	byRole   [MaxRegions + 1][]list // the tickets that can fill each role
	choices  uint64                 // the combinations that are being tried
	failing  bool                   // the last call of inChoices found nothing
	pick     picker
	cast     casting
	balancer balancer
}

// anywhere is the number of the lists of tickets that named no region, used when no ticket named one.
const anywhere = MaxRegions

// list holds the tickets of one party size that can use one region and fill one mix, by rank. prev and next skip those
// that are taken; they are shortened as they are walked, so that a walk costs next to nothing however many are gone.
type list struct {
	size       int
	rank       []int32
	prev, next []int32
	drained    bool    // a walk has found all its tickets taken
	blocks     []int32 // for each blockRanks ranks, the first place with one of them or a higher one
	mix        mix

	passed    int              // tickets that walks have passed for their choices
	byChoices map[uint64]*list // see narrow
}

const blockRanks = 256

// find is a binary search within one block, which touches far less memory than one over a long list.
func (l *list) find(rank int32) (at int, found bool) {
	block, end := int(rank/blockRanks), len(l.rank)
	if block >= len(l.blocks) {
		return end, false
	}
	if block+1 < len(l.blocks) {
		end = int(l.blocks[block+1])
	}
	at, found = slices.BinarySearch(l.rank[l.blocks[block]:end], rank)
	return int(l.blocks[block]) + at, found
}

func (l *list) add(rank int32) {
	at := int32(len(l.rank))
	for len(l.blocks) <= int(rank/blockRanks) {
		l.blocks = append(l.blocks, at)
	}
	l.rank, l.prev, l.next = append(l.rank, rank), append(l.prev, at-1), append(l.next, at+1)
}

// index sorts the tickets into their lists.
func (s *search) index() {
	for _, f := range s.arrival {
		if !f.t.open {
			s.union |= f.mask
		}
	}
	s.sortBySkill()
	eachBit(s.union, func(region int) bool {
		s.byName = append(s.byName, region)
		return true
	})
	slices.SortFunc(s.byName, func(a, b int) int { return cmp.Compare(s.m.table.names[a], s.m.table.names[b]) })
	for i := range s.sorted {
		f := &s.sorted[i]
		f.rank = int32(i)
		if s.union == 0 {
			if f.t.open {
				s.put(anywhere, f)
			}
			continue
		}
		for m := f.mask & s.union; m != 0; m &= m - 1 {
			s.put(bits.TrailingZeros64(m), f)
		}
	}
}

// sortBySkill sorts keys and not pointers, which would miss the cache in every comparison.
func (s *search) sortBySkill() {
	type key struct {
		skill int64
		age   int
	}
	keys := make([]key, len(s.arrival))
	for i, f := range s.arrival {
		keys[i] = key{f.skill, i}
	}
	slices.SortFunc(keys, func(a, b key) int {
		if a.skill != b.skill {
			return cmp.Compare(a.skill, b.skill)
		}
		return a.age - b.age
	})
	// Neighbours in skill are read together, so the search works on a copy in that order.
	s.sorted, s.taken = make([]facts, len(keys)), make([]bool, len(keys))
	for i, k := range keys {
		s.sorted[i] = *s.arrival[k.age]
		s.arrival[k.age] = &s.sorted[i]
	}
}

func (s *search) put(region int, f *facts) {
	mixes := noRoles
	if s.m.roles.team != 0 {
		mixes = f.t.mixes
		if s.byRole[region] == nil {
			s.byRole[region] = make([]list, len(s.m.roles.names))
		}
		for set := uint8(f.t.roles); set != 0; set &= set - 1 {
			s.byRole[region][bits.TrailingZeros8(set)].add(f.rank)
		}
	}
	for _, m := range mixes {
		lists, i := s.regions[region], 0
		for i < len(lists) && (lists[i].mix != m || lists[i].size != int(f.size)) {
			i++
		}
		if i == len(lists) {
			s.regions[region] = append(lists, list{size: int(f.size), mix: m})
		}
		s.regions[region][i].add(f.rank)
	}
}

// skipTaken follows a list's prev or next from place i to the first free ticket, or past the end of the list.
func (s *search) skipTaken(l *list, links []int32, i int32) int32 {
	free := i
	for uint(free) < uint(len(l.rank)) && s.taken[l.rank[free]] {
		free = links[free]
	}
	for i != free {
		i, links[i] = links[i], free
	}
	return free
}

// walk goes through a list in both directions from a seed. It yields the free tickets that are within the seed's window
// and accept a combination of choices that is being tried.
type walk struct {
	s        *search
	l        *list
	seed     *facts
	down, up int32 // the next places
}

func (s *search) walk(l *list, seed *facts) walk {
	l = s.narrow(l)
	end := int32(len(l.rank))
	w := walk{s, l, seed, -1, end}
	if !l.drained {
		at, own := l.find(seed.rank)
		w.down, w.up = s.skipTaken(l, l.prev, int32(at-1)), s.skipTaken(l, l.next, int32(at+boolInt(own)))
		l.drained = !own && w.down < 0 && w.up == end
	}
	return w
}

// narrowAfter is how many times its length walks must have passed in a list to pay for a narrower one.
const narrowAfter = 4

// narrow returns the part of a list that accepts the choices being tried, once walking past the rest has cost more than
// building it. Otherwise it returns the list: most choices are never rare enough.
func (s *search) narrow(l *list) *list {
	part := l.byChoices[s.choices]
	if part != nil || l.passed <= narrowAfter*len(l.rank) {
		return cmp.Or(part, l)
	}
	part = &list{size: l.size, mix: l.mix}
	for _, rank := range l.rank {
		if !s.taken[rank] && s.sorted[rank].choices&s.choices != 0 {
			part.add(rank)
		}
	}
	if l.byChoices == nil {
		l.byChoices = map[uint64]*list{}
	}
	l.byChoices[s.choices], l.passed = part, 0
	return part
}

func (w *walk) accepts(f *facts) bool {
	ok := f.choices&w.s.choices != 0
	w.l.passed += boolInt(!ok)
	return ok
}

// below returns the next ticket of a lower rank, or nil.
func (w *walk) below() *facts {
	for {
		w.down = w.s.skipTaken(w.l, w.l.prev, w.down)
		if w.down < 0 {
			return nil
		}
		f := &w.s.sorted[w.l.rank[w.down]]
		if w.seed.skill-f.skill > w.seed.window {
			return nil
		}
		w.down--
		if w.accepts(f) {
			return f
		}
	}
}

// above returns the next ticket of a higher rank, or nil.
func (w *walk) above() *facts {
	for {
		w.up = w.s.skipTaken(w.l, w.l.next, w.up)
		if int(w.up) == len(w.l.rank) {
			return nil
		}
		f := &w.s.sorted[w.l.rank[w.up]]
		if f.skill-w.seed.skill > w.seed.window {
			return nil
		}
		w.up++
		if w.accepts(f) {
			return f
		}
	}
}

// gather fills the pool with the tickets that may play with a seed in a region: of each list the nearest on both sides,
// as many as a match could use. More would change nothing: a match with one that is further away could have a nearer
// one of its list instead. It returns how many players they are.
func (s *search) gather(seed *facts, region, need int) int {
	s.pool = s.pool[:0]
	players := 0
	for i := range s.regions[region] {
		l := &s.regions[region][i]
		most := need / l.size
		if most == 0 {
			continue
		}
		before, w := len(s.pool), s.walk(l, seed)
		for n := 0; n < most && s.take(w.below()); {
			n++
		}
		for n := 0; n < most && s.take(w.above()); {
			n++
		}
		players += l.size * (len(s.pool) - before)
	}
	return players
}

// take adds a ticket to the pool, and reports whether there was one.
func (s *search) take(f *facts) bool {
	if f != nil {
		s.pool = append(s.pool, f)
	}
	return f != nil
}
