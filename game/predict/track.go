package predict

// hidePast is for how long a predicted row stays hidden after its end, in ms. Interpolation would show it again.
const hidePast = 2000

// track follows a row from its first prediction until it is simply interpolated again.
type track struct {
	id   uint32
	kind *kind

	// The last prediction, as in Row. A row that does not exist is empty.
	predicted, other bool
	is, next         []int32
	lag              [2]float32

	was       []float64 // where it was predicted before a correction; empty if nowhere
	offset    *vector   // how far it is drawn from its prediction, as of Screen.movedAt; nil if not at all
	confirmed *track    // of a provisional row: the server's, while that exists
	mix       *mix      // nil if it is simply predicted or interpolated

	// What the client has drawn.
	ahead   bool    // it was predicted in the last frame
	recent  bool    // or within hidePast
	aheadAt float64 // when that was
	resting bool    // nothing but a new prediction or scene changes it
	mode    Mode    // never Move
	behind  bool
	shown   []float64
}

func trackKey(id uint32, kind uint8) uint64 { return uint64(id)<<8 | uint64(kind) }

func (t *track) key() uint64 { return trackKey(t.id, t.kind.number) }

// findTrack returns nil if a row has none.
func (s *Screen) findTrack(id uint32, kind uint8) *track {
	key := trackKey(id, kind)
	i := firstIndex(len(s.tracks), func(i int) bool { return s.tracks[i].key() >= key })
	if i == len(s.tracks) || s.tracks[i].key() != key {
		return nil
	}
	return s.tracks[i]
}

// setPredictions replaces the predictions of all tracks, and drops those that are no longer needed.
func (s *Screen) setPredictions(rows []Row) {
	old, merged := s.tracks, s.spare[:0]
	for len(old) > 0 || len(rows) > 0 {
		var t *track
		if len(rows) == 0 || len(old) > 0 && old[0].key() <= trackKey(rows[0].ID, rows[0].Kind) {
			t, old = old[0], old[1:]
		} else {
			t = &track{id: rows[0].ID, kind: &s.kinds[rows[0].Kind]}
		}
		t.is, t.next = t.is[:0], t.next[:0]
		t.predicted = len(rows) > 0 && t.key() == trackKey(rows[0].ID, rows[0].Kind)
		if t.predicted {
			r := &rows[0]
			t.is, t.next, t.other, t.lag = append(t.is, r.Is...), append(t.next, r.Next...), r.Other, r.Lag
			rows = rows[1:]
		}
		if t.predicted || t.recent || t.mode != Release || t.mix != nil || t.confirmed != nil || len(t.was) > 0 {
			merged = append(merged, t)
		}
	}
	s.tracks, s.spare, s.last.valid = merged, s.tracks, false
}

// place returns the predicted row at a fraction of a tick, or nil. Linear fields are on their way to the next tick, and
// the others are as they are then.
func (t *track) place(v *vector, part float64) []float64 {
	if len(t.next) == 0 {
		if len(t.is) == 0 {
			return nil
		}
		return t.kind.load(v, t.is)
	}
	row := t.kind.load(v, t.next)
	for _, i := range t.kind.linear {
		if d := t.step(i); d != 0 {
			row[i] = number(&t.kind.fields[i], t.is[i]) + d*part
		}
	}
	return row
}

// step returns how far a field is predicted to move in the next tick. A teleport is no movement.
func (t *track) step(field int) float64 {
	if len(t.is) == 0 || len(t.next) == 0 {
		return 0
	}
	f := &t.kind.fields[field]
	d := shortest(f, t.next[field]-t.is[field])
	if isTeleport(f, d, 0) {
		return 0
	}
	return d
}
