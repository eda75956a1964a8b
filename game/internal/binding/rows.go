package binding

import "github.com/overtime-server/overtime/game"

// bucket has the local rows of one kind. In a game on rows, whose ids do not ascend by kind, the first has them all.
type bucket struct {
	rows   []game.SightRow
	values []int32
	stale  bool
}

// Search returns the index of the first row whose id is at least id. The rows ascend by id.
func Search(rows []game.SightRow, id uint32) int {
	low, high := 0, len(rows)
	for low < high {
		if middle := (low + high) / 2; rows[middle].ID < id {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low
}

// Find returns the first row with an id and a kind, or nil.
func Find(rows []game.SightRow, id uint32, kind uint8) *game.SightRow {
	for i := Search(rows, id); i < len(rows) && rows[i].ID == id; i++ {
		if rows[i].Kind == kind {
			return &rows[i]
		}
	}
	return nil
}

// ToLocal sets the rows and revisions of local, which is the same in each call, from the server's. Those have a
// revision for each kind, which rises with each change. Tables that have not changed are not translated again.
func (b *Binding) ToLocal(local, server *game.Sight) {
	b.state = server
	if local.Revisions.Kinds == nil {
		local.Revisions.Kinds = make([]uint64, len(b.local))
	}
	for i := range b.local {
		revision, to := uint64(0), &b.buckets[i]
		for _, peer := range b.local[i].peers {
			revision = max(revision, server.Revisions.Kinds[peer.number])
		}
		to.stale = b.keyBits == 0 || revision != local.Revisions.Kinds[i]
		if to.stale {
			to.rows, to.values, local.Revisions.Kinds[i] = to.rows[:0], to.values[:0], revision
		}
	}
	for i := range server.Rows {
		from := &server.Rows[i]
		for _, p := range b.server[from.Kind].peers {
			if p.anchor.number == from.Kind && b.buckets[p.number].stale {
				b.addLocal(p, from)
			}
		}
	}
	local.Rows, local.Revisions.Texts = local.Rows[:0], server.Revisions.Texts
	for i := range b.buckets {
		local.Rows = append(local.Rows, b.buckets[i].rows...)
	}
}

// addLocal adds the row of a local part for a row of its anchor, if the player has the fields for it.
func (b *Binding) addLocal(p *part, anchor *game.SightRow) {
	var values, moved [game.MaxFields]int32
	linear := 0
	for i := range p.columns {
		c, from := &p.columns[i], anchor
		if c.Linear {
			linear++
		}
		if c.peer == nil {
			continue
		}
		if in := c.peer.part; in != p.anchor {
			from = Find(b.state.Rows, b.id(anchor.ID, in), in.number)
		}
		if from == nil && !p.first {
			return
		}
		if from != nil {
			c.take(values[:], from.Values, true)
			if c.Linear && c.peer.Linear {
				moved[c.moved] = from.Moved[c.peer.moved]
			}
		}
	}
	if !p.fitArray(values[:]) {
		return
	}
	to := &b.buckets[p.number]
	if b.keyBits == 0 {
		to = &b.buckets[0]
	}
	start, n := len(to.values), len(p.columns)
	to.values = append(append(to.values, values[:n]...), moved[:linear]...)
	to.rows = append(to.rows, game.SightRow{Channel: anchor.Channel, ID: b.id(anchor.ID, p), Kind: p.number,
		Values: to.values[start : start+n], Moved: to.values[start+n:]})
}

// fitArray adapts a row that was translated into a part to the length of its array. It reports false if the row lies
// beyond that.
func (p *part) fitArray(row []int32) bool {
	if p.length == 0 {
		return true
	}
	if end := p.column("$end"); end != nil {
		perRow := max(1, p.packed, p.peers[0].packed)
		start := int(row[end.index]-1) / perRow * perRow
		row[end.index] = int32(min(start+perRow, p.length))
		return start < p.length
	}
	at := p.column("$at")
	return at == nil || int(row[at.index]) < p.length
}

// ServerRows calls f with each row that the server may have for the element of a local row. It does so only for the
// element's first row, so that each is named once.
func (b *Binding) ServerRows(id uint32, kind uint8, f func(id uint32, kind uint8)) {
	if p := &b.local[kind]; p.first {
		for _, peer := range p.peers {
			f(b.id(id, peer), peer.number)
		}
	}
}

// ToServer returns the values of one of the server's rows, or nil if it does not exist. predicted returns those of a
// local row, or nil. A field keeps the server's exact value if the logic lacks it, cannot hold it or leaves it alone.
func (b *Binding) ToServer(id uint32, kind uint8, predicted func(id uint32) []int32) []int32 {
	p, base := &b.server[kind], Find(b.state.Rows, id, kind)
	if predicted(b.id(id, p.peers[0])) == nil || base == nil && id < provisional {
		return nil
	}
	row := make([]int32, len(p.columns))
	if base != nil {
		copy(row, base.Values)
	}
	bound, found := false, p.first || base != nil
	for i := range p.columns {
		c := &p.columns[i]
		if c.peer == nil {
			continue
		}
		from := predicted(b.id(id, c.peer.part))
		bound, found = true, found || from != nil
		if from != nil && (base == nil || c.peer.changed(from, base.Values)) {
			c.take(row, from, false)
		}
	}
	if bound && !found || !p.fitArray(row) {
		return nil
	}
	return row
}

// changed reports whether a local column could hold the server's value, and has another one in a row.
func (c *column) changed(row, server []int32) bool {
	var was [game.MaxFields]int32
	return c.take(was[:], server, true) && (was[c.index] != row[c.index] || c.wide && was[c.index+1] != row[c.index+1])
}
