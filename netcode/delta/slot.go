package delta

import (
	"slices"

	"github.com/overtime-server/overtime/game"
)

// The rows of blocks can be picked by slots, which the caller numbers. A Part cuts the slots that it is given into
// runs, and keeps each run in a chunk. The next Part shares that chunk if it has the same run.

// slot refers to a row of a block.
type slot struct {
	chunk *chunk
	row   int32
}

// runBits makes one slot in 32 end a run. That depends on the slot alone, so a change moves no other boundary.
const runBits = 5

func endsRun(slot int32) bool { return uint32(slot+1)*0x9e3779b1>>(32-runBits) == 0 }

// AddBlocks is AddAll for loose rows, whose values all has, and for blocks, which ascend by serial. Together they must
// not have more than MaxRows rows, unless there are no blocks.
//
// In a Pick of the snapshot, an index below the ring's number of slots is a slot. The loose rows follow.
func (r *Ring) AddBlocks(tick, frame uint32, loose []game.Row, all *game.Rows, blocks []*game.Block) *Snapshot {
	s := r.slot(frame)
	s.build(tick, frame, r.last, loose, all, blocks)
	r.last = s
	return s
}

// SetSlot makes a slot refer to a row of a block of the last AddBlocks, both by index. The slot must exist, or be the
// next one. The row must have been the same in the frame before. The slot may be picked for as long as the block is in
// every following frame.
func (r *Ring) SetSlot(at int32, block, row int) {
	st := &r.store
	if int(at) == len(st.slots) {
		st.slots, st.since = append(st.slots, slot{}), append(st.since, 0)
	}
	st.slots[at] = slot{r.last.chunks[block], int32(row)}
	st.since[at], st.slotsSet = r.last.frame, r.last.frame
}

// picked returns the row that an index of a Pick stands for, and the snapshot that has its numbers.
func (s *Snapshot) picked(i int32) (*Snapshot, *row) {
	if s.store == nil {
		return s, &s.rows[i]
	}
	if n := int32(len(s.store.slots)); i >= n {
		return s, &s.rows[i-n]
	}
	x := &s.store.slots[i]
	return &x.chunk.Snapshot, &x.chunk.rows[x.row]
}

// shareSlots puts the slots of a pick into chunks, those of was where possible, and returns the other rows. They are
// valid until the next call. was may be nil.
func (s *Snapshot) shareSlots(was *Snapshot, p Pick) (loose []int32) {
	st := p.Of.store
	var before []*chunk
	if s.store = st; was != nil && was.store == st {
		before = was.chunks
	}
	prefetchRuns(before)
	loose, run, slots := st.loose[:0], st.run[:0], int32(len(st.slots))
	for _, i := range p.Rows {
		if i >= slots {
			loose = append(loose, i)
		} else if run = append(run, i); endsRun(i) {
			before, run = s.shareRun(before, p.Of, run), run[:0]
		}
	}
	if len(run) > 0 {
		s.shareRun(before, p.Of, run)
	}
	st.loose, st.run = loose, run
	return loose
}

// shareRun adds a chunk for a run of slots. It returns those of the earlier chunks that later runs may still match.
func (s *Snapshot) shareRun(before []*chunk, of *Snapshot, run []int32) []*chunk {
	st := s.store
	var c *chunk
	if len(before) > 0 && st.isCurrent(before[0], run, s.frame) {
		c, before = before[0], before[1:]
	} else {
		_, first := of.picked(run[0])
		for len(before) > 0 && before[0].serial < uint64(first.id) {
			before = before[1:]
		}
		if len(before) > 0 && st.isCurrent(before[0], run, s.frame) {
			c, before = before[0], before[1:]
		} else {
			c = st.newChunk(s, uint64(first.id), len(run))
			c.fill(of, run)
		}
	}
	s.share(c)
	return before
}

// isCurrent reports whether a chunk has the rows that a run of slots refers to in a state frame.
func (st *chunkStore) isCurrent(c *chunk, run []int32, frame uint32) bool {
	if !slices.Equal(c.slots, run) ||
		st.slotsSet > c.frame && slices.ContainsFunc(run, func(i int32) bool { return st.since[i] > c.frame }) {
		return false
	}
	c.frame = frame
	return true
}

// fill copies the rows of a run of slots into an empty chunk. They are scattered over many blocks, so it takes all rows
// first and then all numbers: in short loops, the processor waits for many cache misses at once.
func (c *chunk) fill(of *Snapshot, run []int32) {
	slots := of.store.slots
	c.slots, c.rows = append(c.slots[:0], run...), slices.Grow(c.rows, len(run))[:len(run)]
	for n, i := range run {
		c.rows[n] = slots[i].chunk.rows[slots[i].row]
	}
	for n, i := range run {
		r := &c.rows[n]
		numbers := slots[i].chunk.numbers(r)
		r.at, c.hash = uint32(len(c.vals)), c.hash+r.hash
		copy(c.grow(len(numbers)), numbers)
	}
}

// EachBeyond calls f for every row, in no order, but may leave out rows that base has with the same values. base may be
// nil. The values are valid during the call only.
func (s *Snapshot) EachBeyond(base *Snapshot, f func(kind uint8, row []int32)) {
	s.eachOwn(f)
	if len(s.chunks) == 0 {
		return
	}
	var common []*chunk
	if base != nil {
		common = base.chunks
	}
	s.store.pick(s.chunks, common)
	for _, c := range s.store.picked {
		c.eachOwn(f)
	}
}

// eachOwn calls f for the rows that are in no chunk.
func (s *Snapshot) eachOwn(f func(kind uint8, row []int32)) {
	for i := range s.rows {
		f(s.rows[i].kind, s.values(&s.rows[i]))
	}
}
