package delta

import (
	"bytes"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A channel is sparse if it has more than fewRows rows, and at most a quarter of them move. For other channels it is
// faster to decode all rows anew than to find those that change.
const (
	fewRows     = 128
	reviewEvery = 32 // state frames after which a channel may become sparse
)

// channel is what a State has of one channel. A frame is decoded into next, and reaches cur once it has passed its
// checks. In a sparse channel, a delta costs only the rows that it mentions and those that move.
type channel struct {
	id     game.Channel
	live   bool // it is in State.live: it has had a keyframe
	fresh  bool // cur is a keyframe that no frame of All has followed
	broken bool // takes nothing but a keyframe

	cur  *Snapshot // the state
	next *Snapshot // after a frame: all rows or, if partial, those that edits refer to. Its hash is that of all

	sparse  bool    // the following are in use, and the numbers of cur are in no order
	partial bool    // the frame at hand was decoded as edits
	edits   []edit  // ascending by id
	kinds   []uint8 // of the rows of cur, where a kind is found quickly
	moving  []int32 // indexes of the rows of cur that have a displacement, ascending
	unused  int     // numbers in cur that belong to no row any more
}

// edit is what a frame does to one id.
type edit struct {
	at  int32 // where its row is in cur, or belongs
	had bool  // cur has a row
	has bool  // next has a row
}

// decode reads the frame in r into next, which has been reset. frames counts the state frames since cur, and is 0 for a
// keyframe. It reports whether the frame was well formed.
func (c *channel) decode(frames uint32, r *reader) bool {
	c.partial = c.sparse && frames != 0
	switch {
	case c.partial:
		return c.decodeEdits(frames, r)
	case frames == 0:
		return c.next.decode(nil, 0, r)
	}
	return c.next.decode(c.cur, frames, r)
}

// decodeEdits is decode for a delta of a sparse channel. The work is bounded by the moving rows and the bytes of the
// frame, the memory by MaxRows.
func (c *channel) decodeEdits(frames uint32, r *reader) bool {
	cur, next := c.cur, c.next
	rows, moving, hash := cur.rows, c.moving, cur.hash
	edits, count, at := c.edits[:0], len(rows), 0
	for !r.bad {
		id := r.next()
		for ; len(moving) > 0 && uint64(rows[moving[0]].id) < id; moving = moving[1:] {
			was := &rows[moving[0]]
			next.carry(was, cur.numbers(was), int32(frames))
			edits, hash, at = append(edits, edit{moving[0], true, true}), hash-was.hash, int(moving[0])+1
		}
		if id == none {
			break
		}
		if at < len(rows) && uint64(rows[at].id) < id {
			at += search(rows[at:], uint32(id))
		}
		e, before := edit{at: int32(at)}, len(next.rows)
		var was *row
		if at < len(rows) && uint64(rows[at].id) == id {
			if len(moving) > 0 && moving[0] == e.at {
				moving = moving[1:]
			}
			was, e.had = &rows[at], true
			hash, count, at = hash-was.hash, count-1, at+1
		}
		next.change(uint32(id), cur, was, frames, r)
		if e.has = len(next.rows) > before; e.has {
			count++
		}
		edits = append(edits, e)
	}
	c.edits = edits
	next.hash += hash
	return r.finished() && count <= MaxRows
}

// commit makes the decoded frame the state.
func (c *channel) commit(keyframe bool) {
	if c.partial {
		c.applyEdits()
		c.sparse = c.isSparse()
		return
	}
	c.cur, c.next, c.sparse = c.next, c.cur, false
	if len(c.cur.rows) > fewRows && (keyframe || c.cur.frame/reviewEvery != c.next.frame/reviewEvery) {
		c.index()
		c.sparse = c.isSparse()
	}
}

// index fills kinds and moving for rows that were decoded anew.
func (c *channel) index() {
	rows := c.cur.rows
	c.kinds, c.moving, c.unused = c.kinds[:0], c.moving[:0], 0
	for i := range rows {
		if c.kinds = append(c.kinds, rows[i].kind); c.cur.moves(&rows[i]) {
			c.moving = append(c.moving, int32(i))
		}
	}
}

func (c *channel) isSparse() bool { return len(c.kinds) > fewRows && len(c.moving) <= len(c.kinds)/4 }

func (c *channel) applyEdits() {
	cur, next := c.cur, c.next
	cur.tick, cur.frame, cur.hash = next.tick, next.frame, next.hash
	moving, n := c.moving[:0], 0
	var added, removed int32
	for _, e := range c.edits {
		if !e.has {
			c.unused += len(cur.numbers(&cur.rows[e.at]))
			removed++
			continue
		}
		r := &next.rows[n]
		numbers := next.numbers(r)
		if n++; next.moves(r) {
			moving = append(moving, e.at+added-removed)
		}
		if !e.had {
			r.at, cur.vals = uint32(len(cur.vals)), append(cur.vals, numbers...)
			added++
			continue
		}
		old := &cur.rows[e.at]
		if old.kind == r.kind {
			copy(cur.vals[old.at:], numbers)
		} else {
			c.unused += len(cur.numbers(old))
			old.at, cur.vals = uint32(len(cur.vals)), append(cur.vals, numbers...)
			old.kind, c.kinds[e.at] = r.kind, r.kind
		}
		old.born, old.hash = r.born, r.hash
	}
	c.moving = moving
	if added+removed > 0 {
		cur.rows = splice(cur.rows, c.edits, int(added), len(next.rows), func(i int) row { return next.rows[i] })
		c.kinds = splice(c.kinds, c.edits, int(added), len(next.rows), func(i int) uint8 { return next.rows[i].kind })
	}
	if c.unused > len(cur.vals)/2 {
		c.compact()
	}
}

// splice removes and inserts the items of the rows that edits remove and add, in place. Of the edits, has many have a
// row in next, and added many have none in cur. item returns the item for a row of next.
func splice[T any](list []T, edits []edit, added, has int, item func(i int) T) []T {
	from, to := 0, 0
	for _, e := range edits {
		if !e.has {
			to, from = to+shift(list, to, from, int(e.at)), int(e.at)+1
		}
	}
	end := to + shift(list, to, from, len(list))
	removed := len(list) - end
	list = slices.Grow(list[:end], added)[:end+added]
	for i := len(edits) - 1; added > 0; i-- {
		e := edits[i]
		if !e.has {
			removed--
			continue
		}
		if has--; !e.had {
			at := int(e.at) - removed
			shift(list, at+added, at, end)
			added, end = added-1, at
			list[at+added] = item(has)
		}
	}
	return list
}

// shift moves list[from:end] to an index, and returns its length.
func shift[T any](list []T, to, from, end int) int {
	if to != from {
		copy(list[to:], list[from:end])
	}
	return end - from
}

// compact drops the numbers that belong to no row.
func (c *channel) compact() {
	vals := c.next.vals[:0]
	for i := range c.cur.rows {
		r := &c.cur.rows[i]
		numbers := c.cur.numbers(r)
		r.at, vals = uint32(len(vals)), append(vals, numbers...)
	}
	c.cur.vals, c.next.vals, c.unused = append(c.cur.vals[:0], vals...), vals, 0
}

// seek returns the index of the first row of a kind from an index on, or the number of rows.
func (c *channel) seek(kind uint8, from int) int {
	rows := c.cur.rows
	for ; from < len(rows) && rows[from].kind != kind; from++ {
		if c.sparse {
			return c.jump(kind, from)
		}
	}
	return from
}

func (c *channel) jump(kind uint8, from int) int {
	if i := bytes.IndexByte(c.kinds[from:], kind); i >= 0 {
		return from + i
	}
	return len(c.kinds)
}

// moves reports whether a row has a displacement.
func (s *Snapshot) moves(r *row) bool {
	for _, d := range s.numbers(r)[s.tables.kinds[r.kind].values:] {
		if d != 0 {
			return true
		}
	}
	return false
}
