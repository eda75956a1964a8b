//go:build !wasip1

package structs

import (
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// The rows of a Collection are kept as cache.go describes, with a chunk for each leaf. Pages are immutable, so a chunk
// is found by the address of its page, and nothing is compared. The blocks of the children of a page become a group
// once they have all been repeated. So a tick visits only the paths to the leaves that were written.
//
// The elements may have different audiences, and then a page has a block for each channel.

// keptPages is the part of a list that belongs to a Collection.
type keptPages struct {
	byPage     map[*btree.Page]*keptPage
	used, last []*keptPage // in this tick and the one before, without the parts of groups
	context    []uint32    // what the rows depend on besides the elements; see appendContext
}

// keptPage is the rows of a page. Its ranking "in" is that after its first element.
type keptPage struct {
	keptRows
	page   *btree.Page
	blocks []*game.Block
	parts  []*keptPage // of an inner page
	tick   uint32      // in which it was last used by itself
}

// seating follows the seats of a match, on which audiences depend.
type seating struct {
	now, before []seat
	changes     uint32
}

func (s *seating) update(seats []seat) {
	if !slices.Equal(s.now, seats) {
		s.now, s.before = append(s.before[:0], seats...), s.now
		s.changes++
	}
}

// omits reports whether the rows of a channel are left out of the page at hand, because its player is long gone. Those
// who have just left still get a last frame.
func (w *writer) omits(to game.Channel) bool {
	player, own := to.IsOwn()
	if !own || !w.paging || w.seats == nil {
		return false
	}
	_, is := findSeat(w.seating.now, player)
	_, was := findSeat(w.seating.before, player)
	return !is && !was
}

// dependsOnElements reports whether the rows of a table and of those in it are all that it yields, and depend only on
// its elements and its context.
func (t *table) dependsOnElements() bool {
	ok := !t.past && len(t.viewpoints) == 0
	for _, child := range t.children {
		ok = ok && child.dependsOnElements()
	}
	return ok
}

// appendContext appends what the audiences in a table depend on, apart from the elements at a depth or below.
func (w *writer) appendContext(context []uint32, t *table, depth int) []uint32 {
	for _, p := range t.parts {
		for g := p.guard; g != nil; g = g.outer {
			if context = append(context, w.seating.changes); g.ref.depth < depth {
				context = append(context, w.at.number(&g.ref))
			}
		}
	}
	for _, child := range t.children {
		context = w.appendContext(context, child, depth)
	}
	return context
}

// cachedCollection writes a Collection with the help of its kept pages.
func (w *writer) cachedCollection(c *container) {
	l := w.claim(listID{table: c.table, parent: c.parent})
	if l == nil {
		c.eachRun(0, func(count int) { w.span(c, 0, count) })
		return
	}
	w.seating.update(w.seats)
	w.context = w.appendContext(append(w.context[:0], uint32(w.x), uint32(w.y)), c.table, c.depth)
	if l.byPage == nil || !slices.Equal(l.context, w.context) {
		l.byPage, l.context = map[*btree.Page]*keptPage{}, append(l.context[:0], w.context...)
	}
	outer := w.paging
	l.used, l.last, w.paging = l.last[:0], l.used, true
	w.page(c, &l.keptPages, c.root)
	w.paging = outer
	w.dropPages(&l.keptPages, l.last, w.tick)
	clear(l.last)
}

// page writes a page, and reports whether its rows had been kept.
func (w *writer) page(c *container, l *keptPages, p *btree.Page) (repeated bool) {
	if x := l.byPage[p]; x != nil && w.repeatPage(c, x) {
		x.tick, l.used = w.tick, append(l.used, x)
		return true
	}
	if p.Children == nil {
		w.sealLeaf(c, l, p)
		return false
	}
	mark, first, groups := w.rows.Mark(), len(l.used), true
	for _, child := range p.Children {
		groups = w.page(c, l, child) && groups
	}
	if groups {
		x := &keptPage{page: p, blocks: w.rows.Group(nil, mark), parts: slices.Clone(l.used[first:]), tick: w.tick}
		x.in, x.out, x.kept = x.parts[0].in, c.ranking, true
		l.byPage[p], l.used = x, append(slices.Delete(l.used, first, len(l.used)), x)
	}
	return groups
}

func (w *writer) repeatPage(c *container, x *keptPage) bool {
	// Of the key before the page, only its effect on the first rank matters.
	before, ranked := c.ranking, x.in.lastKey != 0
	if !x.kept || ranked && before.next(x.in.lastKey) != x.in.rank {
		return false
	}
	mark := w.rows.Mark()
	for _, b := range x.blocks {
		if !w.rows.Repeat(b) {
			w.rows.Rewind(mark)
			return false
		}
	}
	c.lastKey, c.rank = x.out.lastKey, x.out.rank
	return true
}

// maxNested is how many elements the collections within an element may have for their rows to be kept with its own.
// Larger ones keep their own pages.
const maxNested = 256

// countNested adds the lengths of the shown collections within an element to n, if they are long enough to keep their
// own pages. It may stop beyond maxNested.
func (t *table) countNested(elem unsafe.Pointer, n int) int {
	for _, child := range t.children {
		if p := unsafe.Add(elem, child.offset); child.of.collection != nil && (*pages)(p).len() >= child.chunk {
			n += (*pages)(p).len()
		}
		if n <= maxNested && child.elem.hasCollection() {
			child.eachIn(elem, func(e entry) { n = child.countNested(e.value, n) })
		}
	}
	return n
}

// sealLeaf writes a leaf, and keeps its rows if it can.
func (w *writer) sealLeaf(c *container, l *keptPages, leaf *btree.Page) {
	if c.first = leaf.First; c.countNested(c.entry(0).value, 0) > maxNested { // such a leaf has one element
		w.span(c, 0, leaf.Len)
		return
	}
	x, mark, contests := &keptPage{page: leaf, tick: w.tick}, w.rows.Mark(), w.contests
	w.sealing = &x.keptRows
	w.span(c, 0, 1)
	x.in = c.ranking
	w.span(c, 1, leaf.Len)
	if w.sealing, x.out = nil, c.ranking; w.contests != contests {
		return
	}
	var ok bool
	if x.blocks, ok = w.rows.SealEach(nil, mark); ok {
		l.byPage[leaf], l.used, w.sealed = x, append(l.used, x), append(w.sealed, &x.keptRows)
	}
}

// dropPages forgets those of some pages that were not last used in a tick.
func (c *cache) dropPages(l *keptPages, pages []*keptPage, tick uint32) {
	for _, x := range pages {
		if x.tick == tick {
			continue
		}
		c.releaseKeys(&x.keptRows)
		for _, b := range x.blocks {
			b.Release()
		}
		if c.dropPages(l, x.parts, tick); l.byPage[x.page] == x {
			delete(l.byPage, x.page)
		}
	}
}
