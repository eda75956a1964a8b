package predict

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/binding"
)

const (
	keptScenes  = 32 // as in the clients
	maxIdleRows = 1024
)

// history has the last states as an undo log, so that blending knows where the client interpolates a row.
type history struct{ scenes []*scene }

// scene is a state, with the rows in which the one before it differs.
type scene struct {
	tick   uint32
	before []game.SightRow // ascending by id; without values if the row did not exist
	values []int32
}

// begin adds a scene.
func (h *history) begin(tick uint32) {
	if n := len(h.scenes); n > 0 && h.scenes[n-1].tick >= tick { // the match has gone back
		h.scenes = nil
	}
	next := &scene{tick: tick}
	if len(h.scenes) == keptScenes {
		if old := h.scenes[0]; cap(old.before) <= 4*len(old.before)+maxIdleRows {
			next.before, next.values = old.before[:0], old.values[:0]
		}
		h.scenes = h.scenes[:copy(h.scenes, h.scenes[1:])]
	}
	h.scenes = append(h.scenes, next)
}

// hold repeats the newest scene at a later tick.
func (h *history) hold(tick int64) {
	if n := len(h.scenes); n > 0 && int64(h.scenes[n-1].tick) < tick {
		h.begin(uint32(tick))
	}
}

// remember notes the values that a row had before the newest scene. The first call for a row counts.
func (h *history) remember(r *game.SightRow, was []int32) {
	s := h.scenes[len(h.scenes)-1]
	s.values = append(s.values, was...)
	s.before = append(s.before, game.SightRow{ID: r.ID, Kind: r.Kind, Values: s.values[len(s.values)-len(was):]})
}

// sceneAt returns the index of the scene that is on screen at a moment.
func (h *history) sceneAt(moment float64) int {
	i := len(h.scenes) - 1
	for i > 0 && float64(h.scenes[i].tick) > moment {
		i--
	}
	return i
}

// valuesIn returns a track's row in a scene; it is empty if there is none. -1 is the state before the first scene.
func (w *world) valuesIn(scene int, t *track) []int32 {
	for _, later := range w.scenes[scene+1:] {
		if r := binding.Find(later.before, t.id, t.kind.number); r != nil {
			return r.Values
		}
	}
	if r := w.find(t); r != nil {
		return r.Values
	}
	return nil
}

// interpolate returns a track's row as a client without prediction draws it at a moment, or nil.
func (s *Screen) interpolate(v *vector, t *track, moment float64) []float64 {
	w, every := &s.world, float64(s.match.Every)
	scene := w.sceneAt(moment)
	from := w.valuesIn(scene, t)
	if len(from) == 0 {
		return nil
	}
	row, passed := t.kind.load(v, from), max(0, moment-float64(w.scenes[scene].tick))
	if scene == len(w.scenes)-1 {
		newest := w.find(t)
		limit := float64(max(3, s.match.Setup.Hz/int(every)/10)) // state frames, as in the clients
		for i := range row {
			if t.kind.fields[i].Linear {
				row[i] += t.kind.displacement(newest, i) * min(limit, passed/every)
			}
		}
		return row
	}
	ticks := float64(w.scenes[scene+1].tick - w.scenes[scene].tick)
	for i, to := range w.valuesIn(scene+1, t) {
		f := &t.kind.fields[i]
		if d := shortest(f, to-from[i]); f.Linear && !isTeleport(f, d/max(1, ticks/every), 0) {
			row[i] += d * (passed / ticks)
		}
	}
	return row
}
