package predict

import "github.com/overtime-server/overtime/game"

const (
	// maxAhead is how many ticks are played ahead at most, or a second's if those are more. The player moves on while a
	// match changes its node, and then all stands still.
	maxAhead = 75
	// maxSamples bounds the samples; the oldest give way. Clients stop making them at half as many.
	maxSamples = 256
)

// forecast decides when the logic has to play, and with which input.
type forecast struct {
	samples []Sample   // ascending by number, from the last answered one on
	held    game.Input // in the last frame; a new state is compared with the old one by the same
	played  question
	failed  bool // the logic has panicked since the newest state
	warned  bool
	paired  bool // its messages are
}

// question is all that a prediction from one state depends on.
type question struct {
	to, newest uint32
	next       game.Input
}

// AddSample takes a sample that the client sends. It replaces those with the same or a higher number. While the server
// of a quiet match repeats a sample, add it again with each tick.
func (s *Screen) AddSample(sample Sample) {
	all := s.forecast.samples
	for len(all) > 0 && all[len(all)-1].Seq >= sample.Seq {
		all = all[:len(all)-1]
	}
	if len(all) == maxSamples {
		all = all[1:]
	}
	sample.Input = s.logic.input(sample.Input)
	s.forecast.samples = append(all, sample)
}

// split returns the last answered sample and the others, and drops older ones.
func (f *forecast) split(answered uint32) (done Sample, waiting []Sample) {
	for waiting = f.samples; len(waiting) > 0 && waiting[0].Seq <= answered; waiting = waiting[1:] {
		done, f.samples = waiting[0], waiting
	}
	return done, waiting
}

// holdsSentPress reports whether the held buttons are those of a press that the newest sample has sent by a tick. It
// may be a press of one frame, which must not be predicted a second time.
func (f *forecast) holdsSentPress(tick uint32) bool {
	n := len(f.samples)
	newest, before := f.samples[n-1], uint16(0)
	if n > 1 {
		before = f.samples[n-2].Buttons
	}
	return newest.Tick <= tick && newest.Buttons&^before != 0 && f.held.Buttons&^newest.Buttons == 0
}

// reach brings the tracks' predictions to a tick with a fraction, and returns the fraction.
func (s *Screen) reach(ahead float64) float64 {
	f, state, from := &s.forecast, &s.logic.state, s.world.Tick
	q := question{to: from, next: f.held}
	if ahead > float64(from) {
		q.to += uint32(min(ahead-float64(from), float64(max(maxAhead, s.match.Setup.Hz))))
	}
	state.Done, state.Waiting = f.split(s.world.answered)
	if n := len(state.Waiting); n > 0 && state.Waiting[n-1].Tick > q.to {
		next := state.Done // the input of the next tick has been sent already
		for _, sample := range state.Waiting {
			if sample.Tick <= q.to+1 {
				next = sample
			}
		}
		q.next = next.Input
		q.next.Repeated = next.Tick <= q.to
	} else if n > 0 {
		q.newest, q.next.Repeated = state.Waiting[n-1].Seq, f.holdsSentPress(q.to)
	}
	if !f.failed && (q != f.played || !state.Unchanged) {
		rows, err := s.logic.play(&s.world, q.to, q.next)
		f.played, f.failed, f.paired = q, err != nil, false
		if f.failed && !f.warned {
			f.warned = true
			s.warn("a prediction was skipped: " + err.Error())
		}
		s.setPredictions(rows)
	}
	return max(0, min(ahead-float64(q.to), 1))
}
