package structs

import (
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs/internal/btree"
)

// writer turns a state into rows. It belongs to one match and keeps its memory from tick to tick.
type writer struct {
	rows       *game.Rows
	seats      []seat
	at         cursor
	taken      keySet
	bits       keyBits
	collisions map[channelTable]uint32
	ranks      map[channelTable]ranking // of the filtered slices that are being visited
	visits     uint32                   // counts the containers visited in this tick
	eyes       [][]eye                  // by viewpoint
	x, y       int32                    // of the element that is being visited, in a table that is near
	received   *keySet                  // in prediction, reader.received; nil on the server
	viewer     uint32                   // for whom a table with a function of Sees is being written; else 0
	view       *viewPass                // nil in the writer of the players' rows
	maps       mapVisitor
	look       func(player uint32, x, y float64) // for Rules.Look

	predictedOnly bool // tables with nothing predicted in them are left out
	lagging
	cache
}

// channelTable names the rows of one table, by the kind of its first part, in one channel.
type channelTable struct {
	channel game.Channel
	kind    uint8
}

func (w *writer) begin(l *layout, seats []seat, r *game.Rows) {
	if w.at == nil {
		w.at, w.bits, w.eyes = make(cursor, l.depth), l.bits, make([][]eye, len(l.viewpoints))
		w.look = func(player uint32, x, y float64) { w.rows.Look(player, place(x), place(y)) }
	}
	w.rows, w.seats, w.viewer = r, seats, 0
}

func (w *writer) write(l *layout, state unsafe.Pointer, seats []seat, r *game.Rows) {
	w.begin(l, seats, r)
	if r.AcceptsBlocks() && l.cached {
		w.writeCached(l, state)
	} else {
		w.writeAll(l, state)
	}
	w.flushEyes()
}

func (w *writer) writeAll(l *layout, state unsafe.Pointer) {
	w.taken.reset()
	clear(w.collisions)
	clear(w.ranks)
	for i := range w.eyes {
		w.eyes[i] = w.eyes[i][:0]
	}
	w.visits = 0
	w.table(l.root, state, 0)
}

// siblings is what the elements of one container have in common.
type siblings struct {
	parent uint32 // key
	ranking
}

// ranking orders the elements of a slice: clients sort them by rank, then by key.
type ranking struct {
	visit   uint32 // identifies the slice; see writer.visits
	lastKey uint32
	rank    int32 // how often the keys have stopped ascending; it stays 0 for lists that are only appended to
}

func (r *ranking) next(key uint32) int32 {
	if key <= r.lastKey {
		r.rank++
	}
	r.lastKey = key
	return r.rank
}

// rankInChannel ranks an element of a filtered slice among those that the same channel receives.
func (w *writer) rankInChannel(t *table, s *siblings, to game.Channel, key uint32) int32 {
	if w.ranks == nil {
		w.ranks = map[channelTable]ranking{}
	}
	at := channelTable{to, t.parts[0].kind}
	r := w.ranks[at]
	if r.visit != s.visit {
		r = ranking{visit: s.visit}
	}
	rank := r.next(key)
	w.ranks[at] = r
	return rank
}

func (w *writer) table(t *table, parent unsafe.Pointer, parentKey uint32) {
	if w.predictedOnly && !t.hasPredicted() || !inBrowser && w.view != nil && !w.view.visits(t) {
		return
	}
	w.visits++
	c := &container{table: t, siblings: siblings{parentKey, ranking{visit: w.visits}}}
	var length int
	if t.of.collection != nil {
		p := (*pages)(unsafe.Add(parent, t.offset))
		c.root, length = p.root, p.len()
	} else if t.of.kind == reflect.Map {
		c.entries = w.maps.sorted(t, unsafe.Add(parent, t.offset))
		length = len(c.entries)
	} else {
		c.first, length, c.stride = t.slots(parent)
	}
	switch {
	case !inBrowser && t.sees != nil && w.view != nil:
		w.spanViewed(c, length)
	case !inBrowser && t.sees != nil && w.received == nil: // prediction has only what the player sees
		w.spanSeen(c, length)
	case t.cached && w.viewer == 0 && w.usesCache(t, length):
		w.cachedList(c, length)
	default:
		c.eachRun(length, func(count int) { w.span(c, 0, count) })
	}
}

// container is a slice, array, map, Collection, pointer or struct that is being visited.
type container struct {
	*table
	siblings
	first   unsafe.Pointer
	stride  uintptr
	entries []mapEntry  // of a map, by key; it has no slots
	root    *btree.Page // of a Collection; first is that of the leaf at hand
}

// eachRun makes all elements reachable by index, one run after another. Only a Collection has more than one.
func (c *container) eachRun(length int, visit func(count int)) {
	if c.root == nil {
		visit(length)
		return
	}
	c.root.EachLeaf(func(leaf *btree.Page) {
		c.first = leaf.First
		visit(leaf.Len)
	})
}

// entry returns the element at an index, and its key in a map.
func (c *container) entry(i int) entry {
	if c.root != nil {
		return c.of.collection.at(c.first, i)
	}
	if c.entries != nil {
		e := c.open(c.entries[i])
		return entry{e.key, c.follow(e.value)}
	}
	return entry{value: c.follow(c.slot(i))}
}

func (c *container) slot(i int) unsafe.Pointer { return unsafe.Add(c.first, uintptr(i)*c.stride) }

// span writes the elements of a container from one index up to another. In a packed list, from begins a row.
func (w *writer) span(c *container, from, to int) {
	if c.packed > 0 {
		w.packed(c.table, c.parent, c.first, from, to)
		return
	}
	for i := from; i < to; i++ {
		w.element(c.table, &c.siblings, i, c.entry(i))
	}
}

func (w *writer) element(t *table, s *siblings, index int, e entry) {
	if e.value == nil {
		return
	}
	w.at[t.depth] = e
	to, ok := w.audience(t.parts[0])
	if !ok {
		return
	}
	key := w.key(t, s.parent, index, to)
	x, y, lag := w.x, w.y, w.lag
	if w.predictedOnly {
		w.enter(t, w.at)
	}
	if t.x != nil {
		w.x, w.y = w.at.place(t.x), w.at.place(t.y)
	}
	w.collectEyes(t)
	for i, p := range t.parts {
		if i > 0 {
			if to, ok = w.audience(p); !ok {
				continue
			}
		}
		row := w.put(t, to, w.bits.rowID(p.kind, key), p.kind)
		private := to != game.All || t.near
		if i == 0 && t.depth > 0 {
			w.meta(t, row, s, index, key, private)
		}
		w.fill(row[p.meta:], p.columns, e.value, private)
		if p == t.rankPart {
			row[len(row)-1] = w.rankInChannel(t, s, to, key)
		}
	}
	for _, child := range t.children {
		w.table(child, e.value, key)
	}
	w.x, w.y, w.lag = x, y, lag
}

func (w *writer) meta(t *table, row []int32, s *siblings, index int, key uint32, private bool) {
	if t.hasIn {
		row[0], row = int32(s.parent), row[1:]
	}
	switch {
	case t.mapKey != nil:
		w.fill(row, t.mapKey, w.at[t.depth].key, private)
	case t.of.kind == reflect.Array:
		row[0] = int32(index)
	case t.hasAt:
		row[0] = s.next(key)
	}
}

func (w *writer) fill(row []int32, columns []column, elem unsafe.Pointer, private bool) {
	row = row[:len(columns)]
	for i := range columns {
		switch c := &columns[i]; {
		case c.encoding == asInt32:
			row[i] = *(*int32)(unsafe.Add(elem, c.offset))
		case c.encoding != asText:
			row[i] = c.get(elem)
		case private:
			row[i] = w.rows.PrivateText(*c.text(elem))
		default:
			row[i] = w.rows.Text(*c.text(elem))
		}
	}
}

// packed writes a list of scalars, many to a row.
func (w *writer) packed(t *table, parentKey uint32, first unsafe.Pointer, start, end int) {
	p := t.parts[0]
	to, ok := w.audience(p)
	if !ok {
		return
	}
	width := len(p.columns) / t.packed
	for ; start < end; start += t.packed {
		count, from := min(t.packed, end-start), t.of.index(first, start)
		row := w.put(t, to, w.bits.rowID(p.kind, w.key(t, parentKey, start/t.packed, to)), p.kind)
		if t.hasIn {
			row[0] = int32(parentKey)
		}
		row[p.meta-1] = int32(start + count)
		if p.columns[0].encoding == asInt32 {
			copy(row[p.meta:], unsafe.Slice((*int32)(from), count))
		} else {
			w.fill(row[p.meta:], p.columns[:count*width], from, to != game.All || t.near)
		}
	}
}

func (w *writer) put(t *table, to game.Channel, id uint32, kind uint8) []int32 {
	if v := w.view; !inBrowser && v != nil && to != v.Channel() {
		return v.discard[:]
	}
	if w.lag > 0 {
		w.lags[id] = w.lag
	}
	if t.near {
		if to == game.All {
			return w.rows.PutAt(w.x, w.y, id, kind)
		}
		if team, ok := to.IsTeam(); ok {
			return w.rows.PutTeamAt(team, w.x, w.y, id, kind)
		}
	}
	return w.rows.Put(to, id, kind)
}

// audience returns the channel that a part's guard lets through; ok is false if that is nobody.
func (w *writer) audience(p *part) (to game.Channel, ok bool) {
	switch to, ok = w.guarded(p.guard); {
	case !ok || inBrowser:
	case w.viewer != 0:
		return w.narrow(to)
	case w.view != nil:
		return w.view.audience(p, to)
	}
	return to, ok && (p.guard == nil || !w.omits(to))
}

func (w *writer) guarded(g *guard) (to game.Channel, ok bool) {
	if g == nil {
		return game.All, true
	}
	var player, team uint32
	for ; g != nil; g = g.outer {
		n, isTeam := w.at.number(&g.ref), g.word == wordTeamID
		if g.word == wordTeam && w.teamOf(n) != 0 { // without a team, the owner alone sees it
			n, isTeam = w.teamOf(n), true
		}
		narrowed := &player
		if isTeam {
			narrowed = &team
		}
		if n == 0 || *narrowed != 0 && *narrowed != n {
			return 0, false
		}
		*narrowed = n
	}
	if player == 0 {
		return game.Team(team), true
	}
	return game.Own(player), team == 0 || w.teamOf(player) == team
}

func (w *writer) teamOf(player uint32) uint32 {
	if i, ok := findSeat(w.seats, player); ok && w.seats[i].Team <= maxNumber {
		return w.seats[i].Team
	}
	return 0
}
