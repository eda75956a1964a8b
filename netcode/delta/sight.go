package delta

import "github.com/overtime-server/overtime/game"

// Sight puts the rows of the first kinds into v, with their last displacements, and the tick. They are valid until the next Apply.
func (s *State) Sight(v *game.Sight, kinds int) {
	v.Tick, v.Rows = s.Tick(), v.Rows[:0]
	var at [MaxChannels]int
	for from, end := s.earliest(&at); from >= 0; from, end = s.earliest(&at) {
		c, i := s.live[from], at[from]
		for rows := c.cur.rows; i < len(rows) && order(rows[i].id, from) < end; i++ {
			r := &rows[i]
			if int(r.kind) >= kinds {
				continue
			}
			n, all := s.tables.kinds[r.kind].values, c.cur.numbers(r)
			v.Rows = append(v.Rows, game.SightRow{Channel: c.id, ID: r.id, Kind: r.kind, Values: all[:n], Moved: all[n:]})
		}
		at[from] = i
	}
}

// maxSightRows is the size of a channel beyond which AddToSight leaves the resting rows out.
const maxSightRows = 2048

// AddToSight appends the game's rows of a state of the receiver's channel to v, ascending by id. Of a large state, it
// leaves out the chunks that the receiver has, so that they still cost nothing. The rows are valid until Next.
func (r *Reduced) AddToSight(v *game.Sight, now *Snapshot, kinds int) {
	var has *Snapshot
	if now.Len() > maxSightRows {
		has = r.has
	}
	now = now.without(has, &r.flatNow)
	for i := range now.rows {
		if row := &now.rows[i]; int(row.kind) < kinds {
			n, all := now.tables.kinds[row.kind].values, now.numbers(row)
			v.Rows = append(v.Rows,
				game.SightRow{Channel: now.channel, ID: row.id, Kind: row.kind, Values: all[:n], Moved: all[n:]})
		}
	}
}
