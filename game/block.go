package game

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// A Block is a group of rows in one channel that have not changed recently. A [Rows] holds blocks by reference, so
// their rows are not written, sorted or compared again in every tick. Package structs and [Rows.Settle] create blocks,
// and the server reads them when it encodes state frames. Game logic does not need them: [Rows.All] and [Rows.Channel]
// include their rows.
//
// A Block is immutable until its last reference is released. It may be used only by the goroutine that uses its Rows.
type Block struct {
	serial  uint64
	channel Channel
	rows    Rows    // sorted; a group has only blocks
	texts   []int32 // the values of the rows' text fields
	owner   *texts
	touched uint32 // texts.now when the texts were last marked as used
	bytes   int    // in a keyframe
	digest  uint64
	refs    int
	depth   int
}

// Serial returns a number that identifies the block and its content among all blocks of a [Rows] and its copies.
func (b *Block) Serial() uint64 { return b.serial }

// Channel returns the channel of the block's rows.
func (b *Block) Channel() Channel { return b.channel }

// Rows returns the block's rows, sorted. The caller must not modify them.
func (b *Block) Rows() *Rows { return &b.rows }

// Texts returns the nonzero values of the block's text fields, in no particular order. Those of a group are in its
// [Block.Parts].
func (b *Block) Texts() []int32 { return b.texts }

// Release releases the reference that [Rows.Seal] returned.
func (b *Block) Release() {
	if b.refs--; b.refs == 0 {
		b.rows.Rewind(Mark{})
		b.owner.spare = append(b.owner.spare, b)
	}
}

func (r *Rows) hasBlocks() bool { return withBlocks && len(r.blocks) > 0 }

// AcceptBlocks allows r to hold blocks. To benefit from them, read r with [Rows.Loose] and [Rows.Blocks] instead of
// [Rows.All].
func (r *Rows) AcceptBlocks() { r.accepts = withBlocks }

// AcceptsBlocks reports whether a match may add blocks to r: [Rows.AcceptBlocks] was called, and [Rows.Collect] has not
// disabled them.
func (r *Rows) AcceptsBlocks() bool { return r.accepts && !r.wrapped }

// Vouch declares that the caller, which creates blocks, added all rows from the mark on. [Rows.Collect] uses this to
// detect a match that wraps another.
func (r *Rows) Vouch(from Mark) {
	if from == (Mark{}) {
		r.vouched = r.Mark()
	}
}

// Collect resets r and calls m.Rows to fill it.
//
// If m wraps a match that adds blocks, and also reads or adds rows itself, its changes would miss the rows in those
// blocks. Collect then disables blocks for r permanently, and calls m.Rows again.
func (r *Rows) Collect(m Match) {
	r.Reset()
	if m.Rows(r); r.hasBlocks() && (r.read || r.vouched != r.Mark()) {
		r.wrapped = true
		r.Reset()
		m.Rows(r)
	}
}

// A Mark is a position in a [Rows] that is being filled. The zero Mark is the beginning.
type Mark struct{ rows, vals, blocks, cuts int }

// Mark returns the current position. It is valid until Sort or Reset.
func (r *Rows) Mark() Mark { return Mark{len(r.rows), len(r.vals), len(r.blocks), r.texts.cuts} }

// Rewind removes the rows and blocks that were added after m.
func (r *Rows) Rewind(m Mark) {
	for _, b := range r.blocks[m.blocks:] {
		r.held -= b.rows.Len()
		b.Release()
	}
	r.rows, r.vals, r.blocks, r.merged = r.rows[:m.rows], r.vals[:m.vals], r.blocks[:m.blocks], r.merged[:0]
}

// Seal replaces the rows that were added after from with a block, and returns the block. The caller must release it
// with [Block.Release], must not use its row ids for other rows while r holds it, and must call [Rows.Vouch].
//
// Seal returns nil and changes nothing unless r accepts blocks and the rows are valid, are all in the same shared
// channel ([All], [Near] or a [Team]), and have no kind with Past set.
func (r *Rows) Seal(from Mark) *Block {
	rows := r.rows[from.rows:]
	if slices.ContainsFunc(rows, func(row Row) bool { return row.Channel != rows[0].Channel || row.isOwn() }) {
		return nil
	}
	var one [1]*Block
	r.SealEach(one[:0], from)
	return one[0]
}

// SealEach is like [Rows.Seal] for rows of any number of channels, also [Own]. It appends one block for each channel to
// list, or changes nothing and reports false.
func (r *Rows) SealEach(list []*Block, from Mark) (_ []*Block, ok bool) {
	rows, first, mixed := r.rows[from.rows:], len(list), false
	if !r.AcceptsBlocks() || len(r.blocks) != from.blocks || r.texts.cuts != from.cuts {
		return list, false
	}
	for _, row := range rows {
		if mixed = mixed || row.Channel != rows[0].Channel; !r.fitsBlock(row) {
			return list, false
		}
	}
	if mixed {
		slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(a.Channel, b.Channel) })
	}
	for len(rows) > 0 {
		same := rowsIn(rows, rows[0].Channel)
		list, rows = append(list, r.seal(same)), rows[len(same):]
	}
	r.replace(from, list[first:])
	return list, true
}

func (r *Row) isOwn() bool {
	_, own := r.Channel.IsOwn()
	return own
}

// fitsBlock reports whether a row may be in a block. The ids 0 and above 2^31 are the loop's.
func (r *Rows) fitsBlock(row Row) bool {
	kind := &r.kinds[row.Kind]
	if row.Channel.IsNear() && row.Channel != Near || kind.Past || row.ID == 0 || row.ID > math.MaxInt32 {
		return false
	}
	for i, v := range r.Values(row) {
		if f := &kind.Fields[i]; !f.holds(v) || f.Text && v != 0 && r.texts.known[v] == nil {
			return false
		}
	}
	return true
}

// seal returns a block with copies of some rows of one channel.
func (r *Rows) seal(rows []Row) *Block {
	b := r.newBlock(rows[0].Channel, len(rows))
	b.rows.rows = append(b.rows.rows, rows...)
	b.rows.vals = slices.Grow(b.rows.vals, len(rows)*len(numbers(r.vals, &rows[0])))
	for i := range rows {
		row, values := &b.rows.rows[i], r.Values(rows[i])
		row.at, b.rows.vals = uint32(len(b.rows.vals)), append(b.rows.vals, numbers(r.vals, &rows[i])...)
		for f := 0; len(r.texts.known) > 0 && f < len(values); f++ {
			if values[f] != 0 && r.kinds[row.Kind].Fields[f].Text {
				b.texts = append(b.texts, values[f])
			}
		}
		b.bytes += keyframeBytes(values)
		b.digest += digest(*row, values)
	}
	b.rows.Sort()
	return b
}

// newBlock returns an empty block with one reference, for so many rows. It reuses no memory that is far too large, or
// else every block would grow to the size of the largest.
func (r *Rows) newBlock(c Channel, rows int) (b *Block) {
	t := r.texts
	if n := len(t.spare); n > 0 {
		b = t.spare[n-1]
		t.spare = slices.Delete(t.spare, n-1, n)
	}
	if b == nil || cap(b.rows.rows) > 4*rows+128 {
		b = new(Block)
	}
	t.blocks++
	*b = Block{serial: t.blocks, channel: c, rows: b.rows, texts: b.texts[:0], owner: t, touched: t.now, refs: 1}
	b.rows.kinds, b.rows.texts = r.kinds, t
	return b
}

// Repeat adds the rows of b again, and reports whether it did. It fails if r does not accept blocks, if b was sealed by
// an unrelated Rows, or if b has been unused for so long that its texts may have been renumbered. A block may be
// repeated at most once between two calls of Reset.
func (r *Rows) Repeat(b *Block) bool {
	if !r.AcceptsBlocks() || b.owner != r.texts || b.age() > textLife {
		return false
	}
	if b.age() > textLife/2 {
		b.touch()
	}
	r.hold(b)
	return true
}

// age returns how often the rows were reset since the block's texts were marked as used.
func (b *Block) age() uint32 { return b.owner.now - b.touched }

// touch marks them as used.
func (b *Block) touch() {
	b.touched = b.owner.now
	for _, n := range b.texts {
		b.owner.known[n].used = b.touched
	}
	for _, part := range b.Parts() {
		part.touch()
	}
}

func (r *Rows) hold(b *Block) {
	b.refs++
	r.blocks, r.held, r.merged = append(r.blocks, b), r.held+b.rows.Len(), r.merged[:0]
	r.placed = r.placed || b.channel == Near
}

// Len returns the number of rows, including those in blocks.
func (r *Rows) Len() int { return len(r.rows) + r.held }

// Largest returns the channel that has the most rows, and their number. Call Sort first.
func (r *Rows) Largest() (largest Channel, most int) {
	count := func(c Channel) (loose, blocks int) {
		rows, held := r.Split(c)
		n := len(rows)
		for _, b := range held {
			n += b.rows.Len()
		}
		if n > most {
			largest, most = c, n
		}
		return max(1, len(rows)), max(1, len(held))
	}
	for i, n := 0, 0; i < len(r.rows); i += n {
		n, _ = count(r.rows[i].Channel)
	}
	for i, n := 0, 0; i < len(r.blocks); i += n {
		_, n = count(r.blocks[i].channel)
	}
	return largest, most
}

// Loose returns the rows that are not in a block. They are in order after Sort. The slice is valid until Reset.
func (r *Rows) Loose() []Row { return r.rows }

// Split returns the contents of channel c: the rows that are not in a block, ordered by id, and the blocks, ordered by
// serial number. Call Sort first. Both slices are valid until Reset.
func (r *Rows) Split(c Channel) (loose []Row, blocks []*Block) {
	if r.hasBlocks() {
		from := sort.Search(len(r.blocks), func(i int) bool { return r.blocks[i].channel >= c })
		blocks = r.blocks[from:]
		blocks = blocks[:sort.Search(len(blocks), func(i int) bool { return blocks[i].channel > c })]
	}
	return rowsIn(r.rows, c), blocks
}

// Blocks returns the blocks. After Sort, they are ordered by channel and serial number. The slice is valid until Reset.
func (r *Rows) Blocks() []*Block { return r.blocks }

// rowsIn returns those of some rows, which are sorted by channel, that are in c.
func rowsIn(rows []Row, c Channel) []Row {
	rows = rows[sort.Search(len(rows), func(i int) bool { return rows[i].Channel >= c }):]
	return rows[:sort.Search(len(rows), func(i int) bool { return rows[i].Channel > c })]
}

// whole returns all rows in order. It copies those of the blocks at the first call after a change.
func (r *Rows) whole() []Row {
	if r.read = true; len(r.merged) > 0 {
		return r.merged
	}
	r.merged = append(r.merged, r.rows...)
	r.mergeBlocks(r.blocks)
	r.merged = r.sorted(r.merged)
	return r.merged
}

func (r *Rows) mergeBlocks(blocks []*Block) {
	for _, b := range blocks {
		for _, row := range b.rows.rows {
			row.at += uint32(len(r.vals))
			r.merged = append(r.merged, row)
		}
		r.vals = append(r.vals, b.rows.vals...)
		r.mergeBlocks(b.Parts())
	}
}

// Digest returns a hash of all rows and their values, for detecting changes. The hash does not depend on the order of
// the rows or on which of them are in blocks. It is not stable across releases.
func (r *Rows) Digest() (sum uint64) {
	for _, row := range r.rows {
		sum += digest(row, r.Values(row))
	}
	for _, b := range r.blocks {
		sum += b.digest
	}
	return sum
}

func digest(row Row, values []int32) uint64 {
	const odd = 0x9e3779b97f4a7c15
	h := row.key()*odd + uint64(row.Kind)
	for _, v := range values {
		h = (h ^ h>>29 ^ uint64(uint32(v))) * odd
	}
	return (h ^ h>>32) * odd
}
