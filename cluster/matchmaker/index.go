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
	mix        mix

	passed    int              // tickets that walks have passed for their choices
	byChoices map[uint64]*list // see narrow
}

func (l *list) add(rank int32) {
	at := int32(len(l.rank))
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
	s.sorted = make([]facts, len(keys))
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

// left returns the last place up to i whose ticket is free, -1 if there is none.
func (s *search) left(l *list, i int32) int32 {
	for i >= 0 && s.sorted[l.rank[i]].taken {
		j := l.prev[i]
		if j >= 0 && s.sorted[l.rank[j]].taken {
			l.prev[i] = l.prev[j]
		}
		i = j
	}
	return i
}

// right returns the first place from i on whose ticket is free, len(l.rank) if there is none.
func (s *search) right(l *list, i int32) int32 {
	end := int32(len(l.rank))
	for i < end && s.sorted[l.rank[i]].taken {
		j := l.next[i]
		if j < end && s.sorted[l.rank[j]].taken {
			l.next[i] = l.next[j]
		}
		i = j
	}
	return i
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
	at, own := slices.BinarySearch(l.rank, seed.rank)
	return walk{s, l, seed, int32(at - 1), int32(at + boolInt(own))}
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
		if f := &s.sorted[rank]; !f.taken && f.choices&s.choices != 0 {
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
		w.down = w.s.left(w.l, w.down)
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
		w.up = w.s.right(w.l, w.up)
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
