package predict

import (
	"errors"
	"math"

	"github.com/overtime-server/overtime/game"
)

const (
	faded     = 0.001 // what is left of a correction when it is dropped, in steps of its field
	leastJump = 0.99  // of the clock, in ticks
	maxTick   = math.MaxUint32 - 1024
	maxRows   = 17 * game.MaxRows // of all channels of a player
)

// Receive takes a new state. Rows that it moves are drawn on from where they were. The update has no rows. A state that
// no server sends is an error, and changes nothing.
func (s *Screen) Receive(c *Change) (*Update, error) {
	w := &s.world
	if c.Tick > maxTick || len(c.Rows) > maxRows || !c.Whole && len(w.Rows) > maxRows {
		return nil, errors.New("the state's tick or number of rows is out of range")
	}
	if ahead, ok := s.ahead(c.Time); ok {
		s.notePlaces(ahead)
	}
	if c.AfterQuiet {
		w.hold(int64(c.Tick) - int64(s.match.Every))
	}
	w.begin(c.Tick)
	wanted := s.WantedTexts(c)
	w.apply(c, s.match.Kinds)
	w.applyTexts(c, wanted, s.kinds)
	s.logic.state.Me, s.logic.state.Players = s.match.Player, append(s.logic.state.Players[:0], c.Players...)
	s.reconcile(c.Tick, c.Time, true)
	s.update.Rows = s.update.Rows[:0]
	return s.finish(), nil
}

// notePlaces notes where the rows are predicted, before that changes.
func (s *Screen) notePlaces(ahead float64) {
	var v vector
	part := s.reach(ahead)
	for _, t := range s.tracks {
		t.was = append(t.was[:0], t.place(&v, part)...)
	}
}

// reconcile predicts from the world as the state of a tick, and corrects the noted places.
func (s *Screen) reconcile(tick uint32, now Time, received bool) {
	s.world.Tick, s.logic.state.Unchanged, s.forecast.failed = tick, false, false
	part := 0.0
	if ahead, ok := s.ahead(now); ok {
		part = s.reach(ahead)
	} else {
		s.setPredictions(nil)
	}
	if received {
		s.confirmRows(part)
	}
	if s.shift(part, now.Now, true) {
		s.update.Corrections++
	}
	s.advanceMessages(tick)
}

// followClock lets a jump of the clock fade like a correction. Another node may have another clock.
func (s *Screen) followClock(ahead, now float64) {
	due := s.last.ahead + s.ticks(now-s.last.now)
	if s.last.predicted && math.Abs(due-ahead) >= leastJump {
		s.notePlaces(due)
		s.shift(s.reach(ahead), now, false)
	}
}

// shift lets the rows be drawn on from their noted places. It reports whether any has moved.
func (s *Screen) shift(part, now float64, counted bool) (moved bool) {
	var v vector
	for _, t := range s.tracks {
		was, is := t.was, t.place(&v, part)
		t.was = t.was[:0]
		if len(was) == 0 || is == nil {
			t.offset = nil
			continue
		}
		var off vector
		teleport := false
		for _, i := range t.kind.linear {
			off[i] = rounded(&t.kind.fields[i], was[i]-is[i])
			moved, teleport = moved || off[i] != 0, teleport || isTeleport(&t.kind.fields[i], off[i], 0)
		}
		if counted {
			s.figures.count(t, was, is, t.kind.length(&off), teleport, now)
		}
		s.addOffset(off[:], t, now)
		t.offset = nil
		if !teleport && t.kind.fades(&off) {
			t.offset = new(vector)
			*t.offset = off
		}
	}
	s.movedAt, s.last.valid = now, false
	return moved
}

// fades reports whether an offset is neither too small to see nor so large that the row snaps.
func (k *kind) fades(offset *vector) bool {
	for _, i := range k.linear {
		if math.Abs(offset[i]) > faded {
			return k.snap == 0 || k.length(offset) <= k.snap
		}
	}
	return false
}

// addOffset adds what is left of a track's corrections to a row.
func (s *Screen) addOffset(row []float64, t *track, now float64) {
	if t.offset == nil {
		return
	}
	left := math.Exp(min(0, s.movedAt-now) / t.kind.fade)
	for _, i := range t.kind.linear {
		row[i] += t.offset[i] * left
	}
}
