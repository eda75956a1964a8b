package structs

import (
	"math"
	"reflect"
	"unsafe"
)

// viewpoint is a position in the state from which a player looks, for interest management.
type viewpoint struct {
	table  *table // whose elements have the position
	player *playerRef
	x, y   *ref
	source viewSource
	index  int // in layout.viewpoints
}

// viewSource says where a viewpoint is. A higher one takes priority.
type viewSource uint8

const (
	ownPointer  viewSource = iota // behind a pointer in the player's element
	ownElement                    // in the player's element
	nearElement                   // in the player's element of a list that is tagged near
)

// addViewpoint lets a player look from the position of a value. If the value has none, it returns player, so that the
// pointers in the value can be searched.
func (c *compiler) addViewpoint(n *node, player *playerRef, at location, source viewSource) (unplaced *playerRef) {
	x, y := coordinate(n, wordX, "X", at), coordinate(n, wordY, "Y", at)
	if x == nil || y == nil {
		return player
	}
	if source == ownElement && at.table.x != nil && at.name == "" {
		source = nearElement
	}
	c.candidates = append(c.candidates, &viewpoint{table: at.table, player: player, x: x, y: y, source: source})
	return nil
}

// orderViewpoints sorts the viewpoints by priority. Among near lists the last field wins, and otherwise the first.
func (c *compiler) orderViewpoints() {
	for source := ownPointer; source <= nearElement && (c.near || c.predictsNearby); source++ {
		for i, v := range c.candidates {
			if source != nearElement {
				v = c.candidates[len(c.candidates)-1-i]
			}
			if v.source == source {
				v.index = len(c.viewpoints)
				c.viewpoints = append(c.viewpoints, v)
			}
		}
	}
	for i := 0; i < len(c.viewpoints) && c.near; i++ {
		v := c.viewpoints[i]
		v.table.viewpoints = append(v.table.viewpoints, v)
	}
}

// coordinate finds X, Y or Z of a position in a struct or the structs in it: the shown number with a word or that name,
// or a component of a vector. Of a vector in three dimensions, the map's Y is its Z, and the height comes last.
func coordinate(n *node, word words, name string, at location) *ref {
	anyVector := findCoordinate(n, wordX, "X", at, false) == nil
	return findCoordinate(n, word, name, at, anyVector)
}

func findCoordinate(n *node, word words, name string, at location, anyVector bool) *ref {
	list, _ := members(n, at.path) // errors are reported where the members are laid out
	var found *ref
	for _, m := range list {
		if (m.isInteger() || m.isFloat()) && (m.show.has(word) || m.name == name && found == nil) {
			found = &ref{depth: at.table.depth, offset: at.offset + m.offset, kind: m.kind}
		}
	}
	if axes, i := positionVector(list, anyVector), int(name[0]-'X'); found == nil && i < len(axes) {
		axis := axes[(len(axes)-i)%len(axes)]
		return &ref{depth: at.table.depth, offset: at.offset + axis.offset, kind: axis.kind}
	}
	for _, m := range list {
		if found == nil && m.kind == reflect.Struct && !m.show.has(wordInput|spatialWords) {
			found = findCoordinate(m.node, word, name, at.member("", "", m.offset), anyVector)
		}
	}
	return found
}

// eye is where a player looks from in one tick.
type eye struct {
	player uint32
	x, y   int32
}

// collectEyes notes the viewpoints in the element that is being visited.
func (w *writer) collectEyes(t *table) {
	for _, v := range t.viewpoints {
		if player := w.at.player(v.player); player != 0 {
			w.eyes[v.index] = append(w.eyes[v.index], eye{player, w.at.place(v.x), w.at.place(v.y)})
		}
	}
}

// flushEyes passes on the collected viewpoints. The last one of a player counts.
func (w *writer) flushEyes() {
	for _, eyes := range w.eyes {
		for _, e := range eyes {
			w.rows.Look(e.player, e.x, e.y)
		}
	}
}

// point is a position in the game's units.
type point struct {
	x, y  float64
	known bool
}

// viewpointOf returns where a player looks from now, without rounding.
func (m *match) viewpointOf(player uint32) (p point) {
	at := make(cursor, m.layout.depth)
	at[0].value = m.state
	for _, v := range m.layout.viewpoints {
		var first point // by position, because maps have no order
		v.table.each(at, func() {
			q := point{at.float(v.x), at.float(v.y), true}
			if at.player(v.player) == player && (!first.known || q.x < first.x || q.x == first.x && q.y < first.y) {
				first = q
			}
		})
		if first.known {
			p = first
		}
	}
	if look := m.rules.Look; look != nil {
		look(m.state, func(looker uint32, x, y float64) {
			if looker == player {
				p = point{x, y, true}
			}
		})
	}
	return p
}

// each visits all elements of a table. The cursor must have the root.
func (t *table) each(at cursor, visit func()) {
	if t.outer == nil {
		visit()
		return
	}
	t.outer.each(at, func() {
		t.eachIn(at[t.depth-1].value, func(e entry) {
			at[t.depth] = e
			visit()
		})
	})
}

// eachIn visits the elements that a table has in one parent.
func (t *table) eachIn(parent unsafe.Pointer, visit func(entry)) {
	one := func(e entry) {
		if e.value = t.follow(e.value); e.value != nil {
			visit(e)
		}
	}
	switch p := unsafe.Add(parent, t.offset); {
	case t.of.collection != nil:
		t.of.collection.each((*pages)(p).root, one)
	case t.of.kind == reflect.Map:
		for _, e := range t.of.entries(p) {
			one(e)
		}
	default:
		first, length, stride := t.slots(parent)
		for i := range uintptr(length) {
			one(entry{value: unsafe.Add(first, i*stride)})
		}
	}
}

func (c cursor) float(r *ref) float64 { return loadFloat(r.kind, c.pointer(r)) }

func (c cursor) place(r *ref) int32 { return place(c.float(r)) }

// place rounds a coordinate for interest management.
func place(v float64) int32 {
	if v != v {
		return 0
	}
	return int32(min(max(math.RoundToEven(v), math.MinInt32), math.MaxInt32))
}
