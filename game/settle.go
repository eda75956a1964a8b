package game

import "slices"

const (
	minSettled   = 256 // loose rows from which blocks are worth looking for
	settledRows  = 64  // in a block; fewer than a quarter of that stay loose
	sampleEvery  = 16  // calls of Settle between two samples, while blocks pay off
	sampleRarely = 256 // and at most while they do not
	sealCost     = 24  // how often a row must be held in a block for that to pay off
)

// settler is what Settle keeps from one call to the next. Now and then it takes a sample of the loose rows. Those that
// are the same in two samples become blocks, which last until one of their rows differs.
type settler struct {
	groups      []settledGroup
	index, next []settledRow // the rows of the groups, in order
	sample      []Row
	values      []int32 // of the sample
	picked      []Row

	calls, every int // since the last sample, and from that to the next
	sealed, held int // rows, since the last sample
}

type settledGroup struct {
	block *Block // nil once a row has differed
	found int    // rows that are the same in this call
}

// settledRow is a row of a group's block.
type settledRow struct {
	Row
	group int32
}

// Settle moves rows that have not changed recently into blocks, at the cost of one comparison per row. It is meant for
// matches that write every row in every tick. Call it once per tick, after Sort. It has no effect unless
// [Rows.AcceptBlocks] was called.
func (r *Rows) Settle() {
	s := &r.settler
	if !withBlocks || !r.accepts || len(s.index) == 0 && len(r.rows) < minSettled {
		return
	}
	if len(s.index) > 0 {
		r.holdSettled(r.unsettled())
	}
	if s.calls++; s.calls >= max(s.every, sampleEvery) {
		r.takeSample()
	}
}

// numbers returns the values of a row, and its place if it has one.
func numbers(values []int32, row *Row) []int32 {
	end := int(row.at) + int(row.n)
	if row.Channel.IsNear() {
		end += 2
	}
	return values[row.at:end]
}

// repeatsID reports whether the row after one has the same channel and id.
func repeatsID(rows []Row, i int) bool { return i+1 < len(rows) && rows[i+1].key() == rows[i].key() }

// unsettled returns the rows that no group has, and counts the others.
func (r *Rows) unsettled() []Row {
	loose, index := r.spare[:0], r.settler.index
	for i := range r.rows {
		row := &r.rows[i]
		key := row.key()
		for len(index) > 0 && index[0].key() < key {
			index = index[1:]
		}
		if len(index) > 0 && index[0].key() == key {
			was, g := &index[0].Row, &r.settler.groups[index[0].group]
			index = index[1:]
			if g.block != nil && was.Kind == row.Kind && !repeatsID(r.rows, i) &&
				slices.Equal(numbers(g.block.rows.vals, was), numbers(r.vals, row)) {
				g.found++
				continue
			}
		}
		loose = append(loose, *row)
	}
	return loose
}

// holdSettled holds the blocks of which all rows were found, and ends the others.
func (r *Rows) holdSettled(loose []Row) {
	differing := len(loose)
	for i := range r.settler.groups {
		switch g := &r.settler.groups[i]; {
		case g.block == nil:
		case g.found == len(g.block.rows.rows) && g.block.owner == r.texts:
			r.hold(g.block)
			r.settler.held += g.found
			g.found = 0
		default:
			for j := 0; g.found > 0; j++ {
				key := g.block.rows.rows[j].key()
				if at, ok := findRow(r.rows, key); ok {
					if _, differs := findRow(loose[:differing], key); !differs {
						loose, g.found = append(loose, r.rows[at]), g.found-1
					}
				}
			}
			g.block.Release()
			g.block = nil
		}
	}
	r.rows, r.spare = loose, r.rows
	r.Sort()
}

// findRow returns the index of the first of some sorted rows that has a key.
func findRow(rows []Row, key uint64) (at int, found bool) {
	for end := len(rows); at < end; {
		if middle := (at + end) / 2; rows[middle].key() < key {
			at = middle + 1
		} else {
			end = middle
		}
	}
	return at, at < len(rows) && rows[at].key() == key
}

// takeSample makes groups of the loose rows that the last sample has too. They are held from the next call on.
func (r *Rows) takeSample() {
	s := &r.settler
	if s.every = min(2*s.every, sampleRarely); s.held >= sealCost*s.sealed {
		s.every = sampleEvery
	}
	s.calls, s.held, s.sealed = 0, 0, 0
	s.index = slices.DeleteFunc(s.index, func(x settledRow) bool { return s.groups[x.group].block == nil })
	old, free := len(s.index), 0
	for rest := r.resting(); len(rest) > 0; {
		n := 1
		for n < min(len(rest), settledRows) && rest[n].Channel == rest[0].Channel {
			n++
		}
		if n >= settledRows/4 {
			free = s.addGroup(r.seal(rest[:n]), free)
		}
		rest = rest[n:]
	}
	s.mergeIndex(old)
	s.sample, s.values = append(s.sample[:0], r.rows...), s.values[:0]
	for i := range s.sample {
		row, at := &s.sample[i], len(s.values)
		s.values = append(s.values, numbers(r.vals, row)...)
		row.at = uint32(at)
	}
}

// resting returns the loose rows that are as in the sample, and may be in a block.
func (r *Rows) resting() []Row {
	s := &r.settler
	s.picked = s.picked[:0]
	sample := s.sample
	for i := range r.rows {
		row := &r.rows[i]
		for len(sample) > 0 && sample[0].key() < row.key() {
			sample = sample[1:]
		}
		if len(sample) > 0 && sample[0].key() == row.key() && sample[0].Kind == row.Kind &&
			slices.Equal(numbers(s.values, &sample[0]), numbers(r.vals, row)) &&
			!repeatsID(r.rows, i) && (i == 0 || !repeatsID(r.rows, i-1)) && !row.isOwn() && r.fitsBlock(*row) {
			s.picked = append(s.picked, *row)
		}
	}
	return s.picked
}

// addGroup puts a block into the first free group from an index on, and returns that group's index.
func (s *settler) addGroup(b *Block, at int) int {
	for at < len(s.groups) && s.groups[at].block != nil {
		at++
	}
	if at == len(s.groups) {
		s.groups = append(s.groups, settledGroup{})
	}
	s.groups[at].block, s.sealed = b, s.sealed+len(b.rows.rows)
	for _, row := range b.rows.rows {
		s.index = append(s.index, settledRow{row, int32(at)})
	}
	return at
}

// mergeIndex restores the order of the index, which is sorted before and after a position.
func (s *settler) mergeIndex(middle int) {
	s.next = append(s.next[:0], s.index[middle:]...)
	for i, j := middle-1, len(s.next)-1; j >= 0; {
		if i >= 0 && s.index[i].key() > s.next[j].key() {
			s.index[i+j+1], i = s.index[i], i-1
		} else {
			s.index[i+j+1], j = s.next[j], j-1
		}
	}
}
