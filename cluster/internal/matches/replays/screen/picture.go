package screen

// picture returns the rows on a screen that is so far behind the newest frame, the predicted ones first.
func (h *history) picture(lag uint32) (rows []*row) {
	newest := len(h.frames) - 1
	now, i := &h.frames[newest], newest
	moment := max(now.moment-int64(lag), h.frames[0].moment)
	for h.frames[i].moment > moment {
		i--
	}
	from, to := &h.frames[i], &h.frames[min(i+1, newest)]
	interpolated := func(r *row) *row {
		return h.between(r, to.find(r), moment-from.moment, to.moment-from.moment, true)
	}

	// A game may predict a row in part, by its distance. The nearer end then says whether it exists.
	const whole = 1 << 24
	for _, r := range now.rows {
		if !r.isAhead() {
			continue
		}
		if past := from.find(r); past != nil && r.lag > 0 {
			r = h.between(r, interpolated(past), int64(r.lag*whole), whole, false)
		}
		rows = append(rows, r)
	}
	for _, past := range from.rows {
		switch r := now.find(past); {
		case r == nil && !past.isAhead():
			rows = append(rows, interpolated(past))
		case r != nil && !r.isAhead():
			rows = append(rows, h.between(interpolated(past), r, int64((1-r.lag)*whole), whole, false))
		}
	}
	return rows
}

func (r *row) isAhead() bool { return r.lag <= 0.5 }

// between returns a row with its linear fields part/whole on their way to another, which may be nil. It rounds as
// game.Tick.Saw does. oneFrame says that a step beyond a field's jump is a teleport.
func (h *history) between(from, to *row, part, whole int64, oneFrame bool) *row {
	if to == nil || to == from || part == 0 {
		return from
	}
	r := from.clone()
	for i, f := range h.kinds[r.kind].Fields {
		d := to.values[i] - from.values[i]
		if f.Wrap {
			d = d << (32 - f.Bits) >> (32 - f.Bits)
		}
		if teleports := oneFrame && f.Jump != 0 && (d > f.Jump || d < -f.Jump); f.Linear && !teleports {
			r.values[i] += int32(int64(d) * part / whole) // a snapshot wraps it
		}
	}
	return r
}
