package structs

import (
	"math"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// writer turns a state into rows. It belongs to one match and keeps its memory from tick to tick.
type writer struct {
	rows       *game.Rows
	seats      []seat
	at         cursor
	taken      keySet
	collisions map[uint64]uint32
	x, y       int32 // of the element that is being visited, in a table that is near
	predicting bool  // ids from predict.Made on are provisional
}

func (w *writer) write(l *layout, state unsafe.Pointer, seats []seat, r *game.Rows) {
	if w.at == nil {
		w.at = make(cursor, l.depth)
	}
	w.rows, w.seats = r, seats
	w.taken.reset()
	clear(w.collisions)
	w.table(l.root, state, 0)
}

// siblings is what the elements of one container have in common.
type siblings struct {
	parent  uint32 // key
	lastKey uint32
	rank    int32 // how often the keys have stopped ascending; it stays 0 for lists that are only appended to
}

func (w *writer) table(t *table, parent unsafe.Pointer, parentKey uint32) {
	s := siblings{parent: parentKey}
	if t.of.kind == reflect.Map {
		entries := t.of.entries(unsafe.Add(parent, t.offset))
		sortEntries(entries, t.of.key.kind)
		for i, e := range entries {
			w.element(t, &s, i, entry{e.key, t.follow(e.value)})
		}
		return
	}
	first, length, stride := t.slots(parent)
	if t.packed > 0 {
		w.packed(t, parentKey, first, length)
		return
	}
	for i := range length {
		w.element(t, &s, i, entry{value: t.follow(unsafe.Add(first, uintptr(i)*stride))})
	}
}

func sortEntries(entries []entry, kind reflect.Kind) {
	heapSort(len(entries), func(i, j int) bool {
		a, b := entries[i].key, entries[j].key
		if kind == reflect.String {
			return *(*string)(a) < *(*string)(b)
		}
		return loadBits(kind, a) < loadBits(kind, b)
	}, func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
}

func (w *writer) element(t *table, s *siblings, index int, e entry) {
	if e.value == nil {
		return
	}
	w.at[t.depth] = e
	to, ok := w.audience(t.parts[0].guard)
	if !ok {
		return
	}
	key := w.key(t, s.parent, index, to)
	x, y := w.x, w.y
	if t.x != nil {
		w.locate(t)
	}
	for i, p := range t.parts {
		if i > 0 {
			if to, ok = w.audience(p.guard); !ok {
				continue
			}
		}
		row := w.put(t, to, rowID(p.kind, key), p.kind)
		private := to != game.All || t.near
		if i == 0 && t.depth > 0 {
			w.meta(t, row, s, index, key, private)
		}
		w.fill(row[p.meta:], p.columns, e.value, private)
	}
	for _, child := range t.children {
		w.table(child, e.value, key)
	}
	w.x, w.y = x, y
}

// locate takes the position of an element. Players look from the element that stands for them.
func (w *writer) locate(t *table) {
	w.x = place(loadFloat(t.x.kind, w.at.pointer(t.x)))
	w.y = place(loadFloat(t.y.kind, w.at.pointer(t.y)))
	if t.owner != nil && t.owner.depth == t.depth && (t.owner.inKey || t.key != nil && !t.keyIsID) {
		if player := w.at.number(t.owner); player != 0 {
			w.rows.Look(player, w.x, w.y)
		}
	}
}

// place rounds a coordinate for interest management.
func place(v float64) int32 {
	if v != v {
		return 0
	}
	return int32(min(max(math.RoundToEven(v), math.MinInt32), math.MaxInt32))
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
		if key <= s.lastKey {
			s.rank++
		}
		row[0], s.lastKey = s.rank, key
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
func (w *writer) packed(t *table, parentKey uint32, first unsafe.Pointer, length int) {
	p := t.parts[0]
	to, ok := w.audience(p.guard)
	if !ok {
		return
	}
	width := len(p.columns) / t.packed
	for start := 0; start < length; start += t.packed {
		count, from := min(t.packed, length-start), t.of.index(first, start)
		row := w.put(t, to, rowID(p.kind, w.key(t, parentKey, start/t.packed, to)), p.kind)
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

// key returns the key of the element that is being visited. It is stable while the element keeps its id, map key or
// index. It depends only on what the same channel receives, so it tells nothing about hidden elements.
func (w *writer) key(t *table, parent uint32, index int, to game.Channel) uint32 {
	local := uint32(index) + 1
	switch {
	case t.key != nil:
		local = localKey(t.key.kind, w.at.pointer(t.key))
	case t.mapKey != nil:
		local = localKey(t.of.key.kind, w.at[t.depth].key)
	case !t.hasIn:
		return local
	}
	made := parent & madeBit
	if t.keyIsID && w.predicting {
		made |= local & madeBit
	}
	if t.hasIn && !t.past { // Saw does not know the parent
		local += parent * childStride
	}
	// Duplicate ids, and keys that are equal by chance, move to a free key. 0 is never used. The step grows with the
	// collisions so far, so that a long list of equal ids is not probed from its start each time.
	key := local & keyMask
	for key == 0 || !w.taken.add(uint64(to)<<32|uint64(rowID(t.parts[0].kind, key|made))) {
		key = (key + collisionStep*w.collide(to, t)) & keyMask
	}
	return key | made
}

// collide counts a collision of keys in one table and channel, and returns the count.
func (w *writer) collide(to game.Channel, t *table) uint32 {
	if w.collisions == nil {
		w.collisions = map[uint64]uint32{}
	}
	at := uint64(to)<<32 | uint64(t.parts[0].kind)
	w.collisions[at]++
	return w.collisions[at]
}

// audience returns the channel that a guard lets through; ok is false if that is nobody.
func (w *writer) audience(g *guard) (to game.Channel, ok bool) {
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

// keySet is a hash set of numbers other than 0. Unlike a map, it costs nothing to fill again in every tick.
type keySet struct {
	slots []uint64 // a power of two, at most half full
	count int
}

func (s *keySet) reset() {
	clear(s.slots)
	s.count = 0
}

// add reports whether k is new.
func (s *keySet) add(k uint64) bool {
	if 2*s.count >= len(s.slots) {
		old := s.slots
		s.slots, s.count = make([]uint64, max(16, 2*len(old))), 0
		for _, k := range old {
			if k != 0 {
				s.add(k)
			}
		}
	}
	mask := uint64(len(s.slots) - 1)
	for i := k * 0x9e3779b97f4a7c15 >> 36 & mask; s.slots[i] != k; i = (i + 1) & mask {
		if s.slots[i] == 0 {
			s.slots[i] = k
			s.count++
			return true
		}
	}
	return false
}
