package fanout

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/delta"
	"github.com/overtime-server/overtime/netcode/internal/blockdiff"
	"github.com/overtime-server/overtime/netcode/internal/interest"
)

// resting gives the rows of a layer's blocks slots, which they keep from frame to frame (see delta.Ring.AddBlocks). A
// square remembers which slots it sees, so those rows are looked at only when their block or the square is new.
//
// In its first frame a block counts as loose rows, because its rows may still have a displacement.
type resting struct {
	tracker  blockdiff.Tracker
	first    map[uint64]int32 // the first slot of each block that has slots, by serial
	fresh    []uint64         // the serials of the blocks that are new in this frame, ascending
	settling []uint64         // and of those that were new in the frame before
	settled  []*game.Block    // all blocks but the new ones; those that are settling are in no group here
	young    *game.Rows       // the loose rows and those of new blocks

	slots       []slot
	free        []int32
	added, gone []int32 // slots, in this frame
	merged      []int32
	seen        []seenRow // memory of lookAtSlots
}

type slot struct {
	id   uint32
	next int32 // of the same block
	used bool
}

const noSlot = -1

// seenRow is a resting row that a square sees.
type seenRow struct {
	id   uint32
	slot int32
}

// next takes in the rows of a state frame. The places of the slots come first, then those of the loose rows.
func (l *layer) next(f *Fanout) {
	r, all := &l.resting, f.now.rows
	loose, blocks := all.Split(l.channel)
	if len(blocks) > 0 && all.Len() > delta.MaxRows {
		if _, most := all.Largest(); most > delta.MaxRows { // which rows are left out depends on all ids
			loose, blocks = all.Channel(l.channel), nil
		}
	}
	if young := r.match(blocks, l.now != nil && l.now.Frame()+1 == f.now.number); len(young) > 0 {
		loose, all = r.withYoung(f, loose, young)
	}
	l.now = l.ring.AddBlocks(f.now.tick, f.now.number, loose, all, r.settled)
	count(f.Stats.RowsDropped, l.now.Dropped())
	l.places = l.places[:len(r.slots)]
	l.assignSlots()
	for i, row := range loose {
		if (i == 0 || loose[i-1].ID != row.ID) && len(l.places)-len(r.slots) < delta.MaxRows { // else it was dropped
			x, y := all.Place(row)
			l.places = append(l.places, interest.Place{X: x, Y: y})
		}
	}
}

// match finds the blocks that the frame before had too, and returns the others. It frees the slots of those that are
// gone.
func (r *resting) match(blocks []*game.Block, follows bool) (young []*game.Block) {
	r.free = append(r.free, r.gone...) // no square has them any more
	r.settled, r.added, r.gone = r.settled[:0], r.added[:0], r.gone[:0]
	if !follows {
		r.track(nil)
	}
	young = r.track(blocks)
	if r.addSettled(blocks); len(r.fresh)+len(r.settling) > 0 {
		blockdiff.Sort(r.settled)
	}
	return young
}

func (r *resting) addSettled(blocks []*game.Block) {
	for _, b := range blocks {
		if b.Depth() > 0 && (mayHaveAny(b, r.fresh) || mayHaveAny(b, r.settling)) {
			r.addSettled(b.Parts())
		} else if !isAmong(b, r.fresh) {
			r.settled = append(r.settled, b)
		}
	}
}

// track passes the blocks of a frame to the tracker, and returns the new ones.
func (r *resting) track(blocks []*game.Block) []*game.Block {
	young, gone := r.tracker.Next(blocks)
	r.settling, r.fresh = r.fresh, r.settling[:0]
	for _, b := range young {
		r.fresh = append(r.fresh, b.Serial())
	}
	for _, serial := range gone {
		for i, ok := r.first[serial]; ok && i != noSlot; i = r.slots[i].next {
			r.slots[i].used, r.gone = false, append(r.gone, i)
		}
		delete(r.first, serial)
	}
	return young
}

// mayHaveAny reports whether a block may have a part with one of some ascending serials. Parts are older than it.
func mayHaveAny(b *game.Block, serials []uint64) bool {
	return len(serials) > 0 && serials[0] < b.Serial()
}

func isAmong(b *game.Block, serials []uint64) bool {
	_, found := slices.BinarySearch(serials, b.Serial())
	return found
}

// withYoung returns the loose rows and those of the new blocks, and the Rows that has their values.
func (r *resting) withYoung(f *Fanout, loose []game.Row, blocks []*game.Block) ([]game.Row, *game.Rows) {
	if r.young == nil {
		r.young = game.NewRows(f.Tables.Kinds())
	}
	add := func(from *game.Rows, rows []game.Row) {
		for _, row := range rows {
			x, y := from.Place(row)
			copy(r.young.PutAt(x, y, row.ID, row.Kind), from.Values(row))
		}
	}
	r.young.Reset()
	add(f.now.rows, loose)
	for _, b := range blocks {
		add(b.Rows(), b.Rows().All())
	}
	r.young.Sort()
	return r.young.All(), r.young
}

// assignSlots gives slots to the rows of the blocks that have just settled.
func (l *layer) assignSlots() {
	r := &l.resting
	for n := 0; n < len(r.settled) && len(r.settling) > 0; n++ {
		b, first := r.settled[n], int32(noSlot)
		if !isAmong(b, r.settling) {
			continue
		}
		for j, row := range b.Rows().All() {
			at := l.freeSlot()
			r.slots[at], first, r.added = slot{row.ID, first, true}, at, append(r.added, at)
			l.places[at].X, l.places[at].Y = b.Rows().Place(row)
			l.ring.SetSlot(at, n, j)
		}
		if r.first == nil {
			r.first = map[uint64]int32{}
		}
		r.first[b.Serial()] = first
	}
}

func (l *layer) freeSlot() (at int32) {
	r := &l.resting
	if n := len(r.free); n > 0 {
		at, r.free = r.free[n-1], r.free[:n-1]
		return at
	}
	r.slots, l.places = append(r.slots, slot{}), append(l.places, interest.Place{})
	return int32(len(r.slots) - 1)
}

// see is interest.Map.SeeAll for loose and resting rows together. A square's rows are in the order of their ids.
func (l *layer) see() (squares, dropped []*square) {
	r := &l.resting
	squares, dropped = l.squares.SeeAll(l.places[len(r.slots):])
	for _, s := range squares {
		if l.lookAtSlots(s); len(r.slots) > 0 {
			l.mergeSlots(s)
		}
	}
	return squares, dropped
}

// lookAtSlots brings the resting rows that a square sees up to date.
func (l *layer) lookAtSlots(s *square) {
	r, v := &l.resting, &s.Data
	if len(r.gone) > 0 {
		v.resting = slices.DeleteFunc(v.resting, func(x seenRow) bool { return !r.slots[x.slot].used })
	}
	sight, seen := l.squares.Sight(s), r.seen[:0]
	if v.looked {
		for _, i := range r.added {
			if sight.Has(l.places[i]) {
				seen = append(seen, seenRow{r.slots[i].id, i})
			}
		}
	} else {
		for i, p := range l.places[:len(r.slots)] {
			if sight.Has(p) && r.slots[i].used {
				seen = append(seen, seenRow{r.slots[i].id, int32(i)})
			}
		}
	}
	slices.SortFunc(seen, func(a, b seenRow) int { return cmp.Compare(a.id, b.id) })
	v.resting, v.looked = mergeSeen(v.resting, seen), true
	r.seen = seen
}

// mergeSeen inserts more rows into a list. Both ascend by id.
func mergeSeen(list, more []seenRow) []seenRow {
	i := len(list)
	list = append(list, more...)
	for j := len(more); j > 0; {
		if i > 0 && list[i-1].id > more[j-1].id {
			i--
			list[i+j] = list[i]
		} else {
			j--
			list[i+j] = more[j]
		}
	}
	return list
}

// mergeSlots adds a square's resting rows to the loose ones that it sees.
func (l *layer) mergeSlots(s *square) {
	r := &l.resting
	for i := range s.Rows {
		s.Rows[i] += int32(len(r.slots))
	}
	loose, rest, merged := delta.Pick{Of: l.now, Rows: s.Rows}, s.Data.resting, r.merged[:0]
	for ; len(loose.Rows) > 0; loose.Rows = loose.Rows[1:] {
		for id := loose.ID(); len(rest) > 0 && rest[0].id < id; rest = rest[1:] {
			merged = append(merged, rest[0].slot)
		}
		merged = append(merged, loose.Rows[0])
	}
	for _, x := range rest {
		merged = append(merged, x.slot)
	}
	s.Rows, r.merged = append(s.Rows[:0], merged...), merged
}
