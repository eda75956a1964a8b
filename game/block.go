package game

import (
	"cmp"
	"math"
	"slices"
)

// Block is a group of rows of one channel that have not changed for a while. A [Rows] holds it by reference, so that
// those rows are neither written, sorted nor compared again in each tick. Package structs and Rows.Settle make blocks,
// and a server's fan-out reads them. Game code has no use for them: Rows.All and Rows.Channel include their rows.
//
// A Block does not change until its last reference is released. It belongs to the goroutine of its Rows.
type Block struct {
	serial  uint64
	channel Channel
	rows    Rows    // sorted
	texts   []int32 // the values of the rows' text fields
	owner   *texts
	touched uint32 // texts.now when the texts were last marked as used
	bytes   int    // in a keyframe
	digest  uint64
	refs    int
}

// Serial identifies the block and its content among all that a Rows and its copies have held.
func (b *Block) Serial() uint64 { return b.serial }

// Channel returns the channel of the block's rows.
func (b *Block) Channel() Channel { return b.channel }

// Rows returns the block's rows, sorted. They must not be changed.
func (b *Block) Rows() *Rows { return &b.rows }

// Texts returns the values other than 0 of the text fields in the block, in no order.
func (b *Block) Texts() []int32 { return b.texts }

// Release gives up the reference that Rows.Seal has returned.
func (b *Block) Release() {
	if b.refs--; b.refs == 0 {
		b.owner.spare = append(b.owner.spare, b)
	}
}

func (r *Rows) hasBlocks() bool { return withBlocks && len(r.blocks) > 0 }

// AcceptBlocks lets r hold blocks from now on. Its reader then saves time by using Loose and Blocks instead of All.
func (r *Rows) AcceptBlocks() { r.accepts = withBlocks }

// AcceptsBlocks reports whether a match may put blocks: AcceptBlocks was called, and Collect has not ruled them out.
func (r *Rows) AcceptsBlocks() bool { return r.accepts && !r.wrapped }

// Vouch says that the caller, who makes blocks, has put all rows after a mark.
func (r *Rows) Vouch(from Mark) {
	if from == (Mark{}) {
		r.vouched = r.Mark()
	}
}

// Collect resets r and has a match put its rows. If the match wraps one that puts blocks, and reads the rows or adds
// some, its changes would not reach those in a block. It is then asked again, and gets no blocks from now on.
func (r *Rows) Collect(m Match) {
	r.Reset()
	if m.Rows(r); r.hasBlocks() && (r.read || r.vouched != r.Mark()) {
		r.wrapped = true
		r.Reset()
		m.Rows(r)
	}
}

// Mark is a position in the rows that are being put.
type Mark struct{ rows, vals, blocks int }

// Mark returns the current position. It is valid until Sort or Reset.
func (r *Rows) Mark() Mark { return Mark{len(r.rows), len(r.vals), len(r.blocks)} }

// Rewind removes the rows and blocks that were put after a mark.
func (r *Rows) Rewind(m Mark) {
	for _, b := range r.blocks[m.blocks:] {
		r.held -= len(b.rows.rows)
		b.Release()
	}
	r.rows, r.vals, r.blocks, r.merged = r.rows[:m.rows], r.vals[:m.vals], r.blocks[:m.blocks], r.merged[:0]
}

// Seal turns the rows that were put after a mark into a block, which r then holds. The caller must Release it, make
// sure that none of its other rows has one of those ids while it is held, and call Vouch. Seal returns nil and leaves
// the rows as they are unless they are valid and of one channel that is shared (All, Near or a team's), and no kind of
// theirs is Past.
func (r *Rows) Seal(from Mark) *Block {
	rows := r.rows[from.rows:]
	if !r.AcceptsBlocks() || len(rows) == 0 || len(r.blocks) != from.blocks || r.texts.cut > 0 {
		return nil
	}
	for _, row := range rows {
		if row.Channel != rows[0].Channel || !r.fitsBlock(row) {
			return nil
		}
	}
	b := r.seal(rows)
	r.Rewind(from)
	r.hold(b)
	return b
}

// fitsBlock reports whether a row may be in a block. The ids 0 and above 2^31 are the loop's.
func (r *Rows) fitsBlock(row Row) bool {
	kind := &r.kinds[row.Kind]
	if _, own := row.Channel.IsOwn(); own || row.Channel.IsNear() && row.Channel != Near ||
		kind.Past || row.ID == 0 || row.ID > math.MaxInt32 {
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
	b := r.texts.newBlock(len(rows))
	b.channel, b.rows.kinds, b.rows.texts = rows[0].Channel, r.kinds, r.texts
	b.rows.rows, b.rows.vals = append(b.rows.rows[:0], rows...), b.rows.vals[:0]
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
func (t *texts) newBlock(rows int) (b *Block) {
	if n := len(t.spare); n > 0 {
		b = t.spare[n-1]
		t.spare = slices.Delete(t.spare, n-1, n)
	}
	if b == nil || cap(b.rows.rows) > 4*rows+128 {
		b = new(Block)
	}
	t.blocks++
	*b = Block{serial: t.blocks, rows: b.rows, texts: b.texts[:0], owner: t, touched: t.now, refs: 1}
	return b
}

// Repeat puts the rows of a block again, at most once between two calls of Reset. It reports false, and puts nothing,
// if the block was sealed by unrelated Rows, or so long ago that its texts may have other numbers.
func (r *Rows) Repeat(b *Block) bool {
	age := r.texts.now - b.touched
	if !r.AcceptsBlocks() || b.owner != r.texts || age > textLife {
		return false
	}
	if age > textLife/2 {
		b.touched = r.texts.now
		for _, n := range b.texts {
			r.texts.known[n].used = b.touched
		}
	}
	r.hold(b)
	return true
}

func (r *Rows) hold(b *Block) {
	b.refs++
	r.blocks, r.held, r.merged = append(r.blocks, b), r.held+len(b.rows.rows), r.merged[:0]
	r.placed = r.placed || b.channel == Near
}

// Len returns the number of rows.
func (r *Rows) Len() int { return len(r.rows) + r.held }

// Loose returns the rows that are in no block, in order after Sort. The slice is valid until Reset.
func (r *Rows) Loose() []Row { return r.rows }

// Split returns the rows of one channel after Sort: the loose ones by id, and the blocks by serial. Both slices are
// valid until Reset.
func (r *Rows) Split(c Channel) (loose []Row, blocks []*Block) {
	return inChannel(r.rows, c, func(x Row) Channel { return x.Channel }), inChannel(r.blocks, c, (*Block).Channel)
}

// Blocks returns the blocks, by channel and serial after Sort. The slice is valid until Reset.
func (r *Rows) Blocks() []*Block { return r.blocks }

// inChannel returns the part of a list, which is sorted by channel, that is in c.
func inChannel[T any](list []T, c Channel, of func(T) Channel) []T {
	from, _ := slices.BinarySearchFunc(list, c, func(x T, c Channel) int { return cmp.Compare(of(x), c) })
	count, _ := slices.BinarySearchFunc(list[from:], c, func(x T, c Channel) int {
		if of(x) == c {
			return -1
		}
		return 1
	})
	return list[from : from+count]
}

func (r *Rows) sortBlocks() {
	slices.SortFunc(r.blocks, func(a, b *Block) int {
		return cmp.Or(cmp.Compare(a.channel, b.channel), cmp.Compare(a.serial, b.serial))
	})
}

// whole returns all rows in order. It copies those of the blocks at the first call after a change.
func (r *Rows) whole() []Row {
	if r.read = true; len(r.merged) > 0 {
		return r.merged
	}
	r.merged = append(r.merged, r.rows...)
	for _, b := range r.blocks {
		for _, row := range b.rows.rows {
			row.at += uint32(len(r.vals))
			r.merged = append(r.merged, row)
		}
		r.vals = append(r.vals, b.rows.vals...)
	}
	r.merged = r.sorted(r.merged)
	return r.merged
}

// Digest returns a hash of all rows and their values, to tell whether they have changed. It depends neither on their
// order nor on blocks, and is not stable across releases.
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
