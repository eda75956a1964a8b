package predict

import "github.com/overtime-server/overtime/game"

// A Frame is a picture that a client is about to draw.
type Frame struct {
	Time
	Moment float64    // the tick that interpolation shows
	Held   game.Input // the buttons and axes of this instant
	// Resting is the tick that a quiet match has reached, if the server owes no answer. Otherwise it is 0.
	Resting uint32
	Off     bool // releases all rows, to feel the difference
}

// lastFrame is what the screen remembers of a frame.
type lastFrame struct {
	now, moment, ahead float64
	gap                float64 // by how many ticks prediction was last ahead of interpolation
	predicted, off     bool
	scene              int
	texts              uint64 // their revision
	valid              bool   // the predictions and the scene have not changed since
}

// drawing is a frame while it is made.
type drawing struct {
	Frame
	predicts bool
	part     float64 // of the predicted tick
}

// Draw returns what changes with a frame. Call it for each one, also while the match is paused.
func (s *Screen) Draw(f Frame) *Update {
	w, last := &s.world, &s.last
	ahead, ok := s.ahead(f.Time)
	d := &drawing{Frame: f, predicts: ok && !f.Off}
	if f.Resting > w.Tick && f.Resting <= maxTick && w.Tick > 0 { // the newest state holds at that tick too
		if ok {
			s.notePlaces(ahead)
		}
		s.reconcile(f.Resting, f.Time, false)
	}
	if d.predicts {
		s.forecast.held = s.logic.input(f.Held)
		s.followClock(ahead, f.Now)
		d.part = s.reach(ahead)
		s.pairMessages()
		last.gap = max(0, ahead-float64(w.Tick)) + float64(2*s.match.Every) // interpolation is about two frames behind
	}
	scene := w.sceneAt(f.Moment)
	if scene != last.scene || d.predicts != last.predicted || !last.valid {
		last.scene, last.valid = scene, false
		for i := range s.kinds {
			s.kinds[i].scanned = false
		}
	}
	s.update.Rows = s.update.Rows[:0]
	for _, t := range s.tracks {
		if t.resting && last.valid {
			t.aheadAt = f.Now
		} else {
			s.drawTrack(t, d)
		}
	}
	last.now, last.moment, last.ahead, last.texts = f.Now, f.Moment, ahead, w.Revisions.Texts
	last.predicted, last.off, last.valid = d.predicts, f.Off, true
	return s.finish()
}

func (s *Screen) drawTrack(t *track, d *drawing) {
	ahead := d.predicts && t.predicted && t.confirmed == nil // a row can be predicted again after its confirmation
	s.startMix(t, d, ahead)
	t.ahead = ahead
	if ahead {
		t.recent, t.aheadAt = true, d.Now
	} else if d.Now-t.aheadAt > hidePast {
		t.recent = false
	}
	var own, past vector
	o := Override{ID: t.id, Kind: t.kind.number}
	switch {
	case ahead:
		o.Mode, o.Values = Hide, s.predictedRow(&own, t, d)
	case !d.Off && t.recent && t.id < Made && s.world.find(t) == nil:
		o.Mode, t.mix = Hide, nil
	}
	if t.mix != nil {
		o = s.blend(o, t, d, s.interpolate(&past, t, d.Moment))
	}
	t.resting = ahead && t.mix == nil && t.offset == nil && t.kind.foreign == nil && t.lag == [2]float32{} &&
		(len(t.is) != len(t.next) || equal(t.is, t.next))
	s.override(t, o.Mode, o.Behind, o.Values)
}

// predictedRow returns a row as it is drawn ahead, or nil if prediction has removed it.
func (s *Screen) predictedRow(v *vector, t *track, d *drawing) []float64 {
	row := t.place(v, d.part)
	if row == nil {
		return nil
	}
	s.addOffset(row, t, d.Now)
	s.settleRank(row, t)
	for _, i := range t.kind.texts {
		row[i] = 0 // the logic numbers texts in its own way
	}
	if t.kind.foreign != nil {
		var past vector
		if s.interpolate(&past, t, d.Moment) != nil {
			for _, i := range t.kind.foreign {
				row[i] = past[i]
			}
		}
	}
	return row
}

// override tells the client how to draw a row, if that is news: with values if there are any, and else by the mode.
func (s *Screen) override(t *track, mode Mode, behind bool, row []float64) {
	changed := mode != t.mode
	if row != nil {
		s.takeTexts(row, t)
		mode, changed = Move, false
		if t.mode != Show || behind != t.behind || t.kind.texts != nil && s.last.texts != s.world.Revisions.Texts {
			mode, changed = Show, true
		}
		for i := 0; i < len(row) && mode == Move; i++ {
			if row[i] != t.shown[i] {
				changed = true
				if !t.kind.fields[i].Linear {
					mode = Show
				}
			}
		}
	}
	if changed {
		t.mode, t.behind, t.shown = min(mode, Show), behind, append(t.shown[:0], row...)
		s.update.Rows = append(s.update.Rows, Override{t.id, t.kind.number, mode, behind, t.shown})
	}
}

// takeTexts gives a row the texts of the server's newest version of it.
func (s *Screen) takeTexts(row []float64, t *track) {
	for _, i := range t.kind.texts {
		if r := s.world.find(t); r != nil {
			row[i] = float64(r.Values[i])
		}
	}
}
