package delta

import (
	"cmp"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// A snapshot that Ring.AddAll has built keeps the rows of each game.Block in a chunk, which consecutive snapshots
// share. Building and encoding skip the chunks that two snapshots have in common, so they cost what has changed.
// All other readers see the rows through whole.

// chunk is the rows of one block, or of a run of slots. Its rows do not change while a snapshot refers to it. The
// chunk of a group of blocks has no rows of its own, but a chunk for each part.
type chunk struct {
	Snapshot
	serial uint64  // of the block, or the first id of the run
	slots  []int32 // of the run; frame is the last one for which they were checked
	moving bool    // some rows have a displacement, so the next snapshot cannot share the chunk
	depth  int     // of the block
	refs   int
}

// chunkStore is the memory that the snapshots of one ring share.
type chunkStore struct {
	spare     []*chunk
	picked    []*chunk
	sorted    []row
	base, now Snapshot // results of apart
	flat      Snapshot // result of whole
	flatOf    *Snapshot

	// Memory of findChunks and pick.
	others, moved []*chunk
	unmatched     []*game.Block
	unfilled      []unfilled

	slots      []slot
	since      []uint32 // by slot: the state frame in which it was set
	slotsSet   uint32   // the last state frame in which one was set
	loose, run []int32  // memory of shareSlots
}

// unfilled is a new chunk, and the block whose rows it will have.
type unfilled struct {
	*chunk
	block *game.Block
}

// BuildAll is Build for all rows of the snapshot's channel. The rows of a game.Block cost nothing while it stays the
// same; see Ring.AddAll. Snapshots that are built from each other share memory, so they must have the same owner.
func (s *Snapshot) BuildAll(tick, frame uint32, prev *Snapshot, all *game.Rows) {
	s.BuildFrom(tick, frame, prev, all, s.channel, nil)
}

// BuildFrom is BuildAll with the rows of any channel. edit, if not nil, gets those that are in no block, which it must
// not change, and returns the ones to take instead, ascending by id.
func (s *Snapshot) BuildFrom(tick, frame uint32, prev *Snapshot, all *game.Rows, source game.Channel,
	edit func([]game.Row) []game.Row) {
	loose, blocks := all.Split(source)
	if all.Len() >= MaxRows && len(loose)+countRows(blocks) >= MaxRows {
		loose, blocks = all.Channel(source), nil
	}
	if edit != nil {
		loose = edit(loose)
	}
	if s.store == nil && prev != nil {
		s.store = prev.store
	}
	if s.store == nil && len(blocks) > 0 {
		s.store = new(chunkStore)
	}
	s.build(tick, frame, prev, loose, all, blocks)
}

// build is Build with a chunk for each block. prev must have the same store.
func (s *Snapshot) build(tick, frame uint32, prev *Snapshot, loose []game.Row, all *game.Rows, blocks []*game.Block) {
	if len(blocks) == 0 {
		s.Build(tick, frame, prev, loose, all)
		return
	}
	if s.reset(tick, frame); cap(s.rows) > 8*len(loose)+4096 { // from a frame in which the rows were not in blocks yet
		s.rows, s.vals = nil, nil
	}
	var before []*chunk
	if !s.follows(prev) {
		prev = nil
	} else {
		before = prev.chunks
	}
	st := s.store
	if s.findChunks(before, blocks); prev != nil {
		prev = prev.without(s, &st.base)
	}
	s.add(prev, loose, all)
	for _, c := range st.unfilled { // parts come before their groups
		rows := c.block.Rows()
		c.reserve(rows.Loose())
		c.add(prev, rows.Loose(), rows)
		c.countChunks()
		c.moving = slices.ContainsFunc(c.rows, func(r row) bool { return r.rest == restless }) ||
			slices.ContainsFunc(c.chunks, func(part *chunk) bool { return part.moving })
		s.fresh += c.size()
	}
	clear(st.unfilled)
	s.countChunks()
}

// reserve makes room for the rows of a block. Growing by the row would waste up to half.
func (c *chunk) reserve(rows []game.Row) {
	if len(rows) > 0 && int(rows[0].Kind) < len(c.tables.kinds) {
		c.vals = slices.Grow(c.vals, len(rows)*len(c.tables.kinds[rows[0].Kind].fields))
	}
}

// countChunks adds the hashes and counts of the snapshot's chunks to its own.
func (s *Snapshot) countChunks() {
	for _, c := range s.chunks {
		s.hash, s.dropped, s.shared = s.hash+c.hash, s.dropped+c.dropped, s.shared+c.Len()
	}
}

func countRows(blocks []*game.Block) (n int) {
	for _, b := range blocks {
		n += b.Rows().Len()
	}
	return n
}

// newChunk returns an empty chunk for so many rows in the state frame of a snapshot. It reuses no memory that is far
// too large, or else every chunk would grow to the size of the largest.
func (st *chunkStore) newChunk(of *Snapshot, serial uint64, rows int) (c *chunk) {
	if n := len(st.spare); n > 0 {
		c = st.spare[n-1]
		st.spare = slices.Delete(st.spare, n-1, n)
	}
	if c == nil || cap(c.rows) > 4*rows+128 {
		c = new(chunk)
	}
	c.tables, c.store, c.serial, c.moving, c.depth = of.tables, st, serial, false, 0
	c.reset(of.tick, of.frame)
	return c
}

// share adds a chunk that is complete, behind those that the snapshot has.
func (s *Snapshot) share(c *chunk) {
	c.refs++
	s.chunks, s.hash, s.shared = append(s.chunks, c), s.hash+c.hash, s.shared+c.Len()
}

// lookup is find that also looks into chunks. It returns the snapshot that has the row's numbers too.
func (s *Snapshot) lookup(id uint32) (*Snapshot, *row) {
	in, r := s, s.find(id)
	for i := 0; r == nil && i < len(s.chunks); i++ {
		in, r = s.chunks[i].lookup(id)
	}
	return in, r
}

// index returns how many rows have a lower id.
func (s *Snapshot) index(id uint32) int {
	n := search(s.rows, id)
	for _, c := range s.chunks {
		n += c.index(id)
	}
	return n
}

// releaseChunks lets go of the snapshot's chunks.
func (s *Snapshot) releaseChunks() {
	for _, c := range s.chunks {
		if c.refs--; c.refs == 0 {
			c.releaseChunks()
			s.store.spare = append(s.store.spare, c)
		}
	}
	if s.chunks, s.shared = s.chunks[:0], 0; s.store.flatOf == s {
		s.store.flatOf = nil
	}
}

// whole returns the snapshot with all of its rows in one list. The result is valid until whole is called for another
// snapshot of the same ring.
func (s *Snapshot) whole() *Snapshot {
	if len(s.chunks) == 0 {
		return s
	}
	st := s.store
	if st.flatOf != s {
		st.flatOf = s
		s.without(nil, &st.flat)
	}
	st.flat.tick, st.flat.frame = s.tick, s.frame // Renumber may have changed them
	return &st.flat
}

// apart returns two snapshots without the chunks that they share, each with its other rows in one list. base may be
// nil. The results are valid until the next call for snapshots of the same ring.
func apart(base, now *Snapshot) (_, _ *Snapshot) {
	was := base
	if base != nil && len(base.chunks) > 0 {
		base = base.without(now, &base.store.base)
	}
	if len(now.chunks) > 0 {
		now = now.without(was, &now.store.now)
	}
	return base, now
}

// without returns a snapshot whose own rows are those of s, and those of its chunks that other lacks. That is s itself
// if there are no such chunks, and otherwise to. other may be nil.
func (s *Snapshot) without(other, to *Snapshot) *Snapshot {
	if len(s.chunks) == 0 {
		return s
	}
	st := s.store
	var common []*chunk
	if other != nil {
		common = other.chunks
	}
	st.pick(s.chunks, common)
	if len(st.picked) == 0 && other != nil {
		return s
	}
	slices.SortFunc(st.picked, func(a, b *chunk) int { return cmp.Compare(a.rows[0].id, b.rows[0].id) })
	to.tables, to.channel, to.tick, to.frame, to.hash = s.tables, s.channel, s.tick, s.frame, s.hash
	rows, vals := 0, len(s.vals)
	for _, c := range st.picked {
		rows, vals = rows+len(c.rows), vals+len(c.vals)
	}
	to.vals = append(slices.Grow(to.vals[:0], vals), s.vals...)
	rest, overlap := slices.Grow(st.sorted[:0], rows), false
	for _, c := range st.picked {
		from := len(rest)
		overlap = overlap || from > 0 && rest[from-1].id >= c.rows[0].id
		rest = append(rest, c.rows...)
		for i := from; i < len(rest); i++ {
			rest[i].at += uint32(len(to.vals))
		}
		to.vals = append(to.vals, c.vals...)
	}
	if overlap {
		slices.SortFunc(rest, func(a, b row) int { return cmp.Compare(a.id, b.id) })
	}
	st.sorted, to.rows = rest, slices.Grow(to.rows[:0], rows+len(s.rows))
	for own := s.rows; len(own) > 0; { // in runs, since each kind tends to have a range of ids
		n := search(rest, own[0].id)
		to.rows, rest = append(to.rows, rest[:n]...), rest[n:]
		for n = 1; n < len(own) && (len(rest) == 0 || own[n].id <= rest[0].id); {
			n++
		}
		to.rows, own = append(to.rows, own[:n]...), own[n:]
	}
	to.rows = append(to.rows, rest...)
	return to
}
