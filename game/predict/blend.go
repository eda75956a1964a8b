package predict

import "math"

// blendDuration is how many times as long as prediction is ahead of interpolation a row takes at least to change from
// one to the other. It then keeps between a third and five thirds of its speed.
const blendDuration = 1.5

// mix is the place of a row between interpolation and prediction. A row that changes from one to the other has one, and
// so does one that the game predicts only near the player.
type mix struct {
	weight float64 // from 0, interpolated, to 1, predicted
	way    vector  // from the interpolated row to the predicted one, when it last had both
	apart  bool    // way is neither zero nor a teleport
}

// goal returns the weight that the game asks for at a fraction of a tick.
func (t *track) goal(part float64) float64 {
	return 1 - float64(t.lag[0]) - float64(t.lag[1]-t.lag[0])*part
}

// startMix gives a track a mix if it needs one. ahead is whether it is predicted in this frame.
func (s *Screen) startMix(t *track, d *drawing, ahead bool) {
	first := d.predicts && !s.last.predicted
	if first || d.Off { // a new round does not continue the last one
		t.mix, t.ahead = nil, false
	}
	var v vector
	switch {
	case t.mix != nil:
	case ahead:
		weight := t.goal(d.part) // when prediction starts, what the player controls is ahead at once
		if t.ahead {
			weight = 1
		} else if first && t.other || !first && t.mode != Hide && s.interpolate(&v, t, s.last.moment) != nil {
			weight = 0
		}
		if weight < 1 || t.goal(d.part) < 1 {
			t.mix = &mix{weight: weight}
		}
	case t.ahead && t.mode == Show:
		if past := s.interpolate(&v, t, s.last.moment); past != nil {
			t.mix = &mix{weight: 1}
			s.measureWay(t, past, t.shown)
		}
	}
}

// blend moves a track's mix towards its goal, and applies it to the override that the track would have without it. past
// is the interpolated row, or nil. It overwrites that or the override's values.
func (s *Screen) blend(o Override, t *track, d *drawing, past []float64) Override {
	m, goal := t.mix, 0.0
	if t.ahead {
		goal = t.goal(d.part)
	}
	switch {
	case past == nil && t.ahead && max(goal, m.weight) >= 0.5:
		m.weight = 1
	case past == nil:
		m.weight = 0
	case d.predicts && !s.last.predicted:
	case d.Moment >= float64(s.world.scenes[0].tick): // the client may still show states from before the setup
		step := s.ticks(max(0, d.Now-s.last.now)) / (blendDuration * s.last.gap)
		m.weight = max(m.weight-step, min(goal, m.weight+step))
	}
	if t.ahead && m.weight == 1 && goal == 1 || !t.ahead && m.weight <= 0 {
		t.mix = nil
		return o
	}
	if o.Values != nil && past != nil {
		s.measureWay(t, past, o.Values)
	}
	if !t.ahead || m.weight < 0.5 {
		if !m.apart || m.weight == 0 {
			return Override{Mode: Release}
		}
		o.Values, o.Behind = past, true
	}
	if m.apart && o.Values != nil && past != nil {
		for _, i := range t.kind.linear {
			o.Values[i] = past[i] + m.weight*m.way[i]
		}
	}
	return o
}

// measureWay sets the way of a track's mix. An angle takes the one that is most like the last.
func (s *Screen) measureWay(t *track, from, to []float64) {
	m := t.mix
	m.apart = false
	for _, i := range t.kind.linear {
		f, d := &t.kind.fields[i], to[i]-from[i]
		change := math.Floor(d - m.way[i] + 0.5)
		m.way[i] = d + (rounded(f, change) - change)
		if isTeleport(f, m.way[i], s.speed(t, i)*s.last.gap) {
			m.way, m.apart = vector{}, false
			return
		}
		m.apart = m.apart || m.way[i] != 0
	}
}

// speed returns how far a field moves in a tick.
func (s *Screen) speed(t *track, field int) float64 {
	if len(t.is) > 0 && len(t.next) > 0 {
		return math.Abs(t.step(field))
	}
	if r := s.world.find(t); r != nil {
		return math.Abs(t.kind.displacement(r, field)) / float64(s.match.Every)
	}
	return 0
}
