package lobby

import (
	"cmp"
	"container/heap"
	"slices"
	"sort"
)

// openIndex finds places among World.open without a walk through all. It is derived from them.
type openIndex struct {
	games   map[string]*gameIndex
	byMatch map[string]*place // those that are made
	added   uint64            // places so far
}

// gameIndex has the places of one game.
type gameIndex struct {
	places   int
	joinable placeHeap         // those that newcomers are sent to
	byPlayer map[string]*place // where each is promised a seat
	given    []given           // oldest first; of the promises of one promiseFor
}

// given says when a promise began to count. It may have been kept or given up since.
type given struct {
	tick  uint32
	place *place
}

// indexOf makes the index of places that were loaded.
func indexOf(places []*place) openIndex {
	x := openIndex{games: map[string]*gameIndex{}, byMatch: map[string]*place{}}
	for _, p := range places {
		x.add(p)
	}
	for _, g := range x.games {
		slices.SortFunc(g.given, func(a, b given) int { return cmp.Compare(a.tick, b.tick) })
	}
	return x
}

// add takes in a place that came after all others.
func (x *openIndex) add(p *place) {
	g := x.games[p.Game]
	if g == nil {
		g = &gameIndex{byPlayer: map[string]*place{}}
		x.games[p.Game] = g
	}
	g.places++
	x.added++
	p.game, p.order, p.heapAt = g, x.added, -1
	if p.Match != "" {
		x.byMatch[p.Match] = p
	}
	for _, v := range p.promised {
		g.byPlayer[v.player] = p
		g.given = append(g.given, given{v.tick, p})
	}
	p.rank()
}

// remove forgets a place, with its promises.
func (x *openIndex) remove(p *place) {
	p.removed = true
	p.revoke(func(promise) bool { return true })
	delete(x.byMatch, p.Match)
	if p.game.places--; p.game.places == 0 {
		delete(x.games, p.Game)
	}
}

// note takes in a promise of the place.
func (p *place) note(v promise) {
	g := p.game
	g.byPlayer[v.player] = p
	i := sort.Search(len(g.given), func(i int) bool { return g.given[i].tick > v.tick })
	g.given = slices.Insert(g.given, i, given{v.tick, p})
}

// expire revokes the promises that were not kept within hold ticks.
func (g *gameIndex) expire(tick, hold uint32) {
	for ; len(g.given) > 0 && tick-g.given[0].tick >= hold; g.given = g.given[1:] {
		if p := g.given[0].place; p.Match != "" {
			p.revoke(func(v promise) bool { return tick-v.tick >= hold })
		}
	}
}

// rank puts a place that has changed where it belongs among the joinable ones.
func (p *place) rank() {
	h := &p.game.joinable
	switch joinable := !p.removed && p.hasRoom() && (!p.Fading || len(p.promised) > 0); {
	case joinable && p.heapAt < 0:
		heap.Push(h, p)
	case joinable:
		heap.Fix(h, p.heapAt)
	case p.heapAt >= 0:
		heap.Remove(h, p.heapAt)
	}
}

// placeHeap is a heap.Interface with the place that is filled first on top.
type placeHeap []*place

func (h placeHeap) Len() int           { return len(h) }
func (h placeHeap) Less(i, k int) bool { return h[i].before(h[k]) }

func (h placeHeap) Swap(i, k int) {
	h[i], h[k] = h[k], h[i]
	h[i].heapAt, h[k].heapAt = i, k
}

func (h *placeHeap) Push(v any) {
	p := v.(*place)
	p.heapAt, *h = len(*h), append(*h, p)
}

func (h *placeHeap) Pop() any {
	last := len(*h) - 1
	p := (*h)[last]
	p.heapAt, *h = -1, slices.Delete(*h, last, last+1)
	return p
}
