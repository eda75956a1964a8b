package loop

// Manual is a match that has no goroutine and does not wait for the clock: its caller steps it, and may read its Core
// between ticks. Each tick is planned, isolated from panics and logged as on a server. One goroutine may use it at a
// time.
type Manual struct{ *Match }

// ContinueManually is Continue for a Manual. Config must have no Replica and no Record.
func ContinueManually(cfg Config, core *Core) (Manual, error) {
	m, err := continued(cfg, core, noSink{})
	return Manual{m}, err
}

// Step runs the next tick, unless the match is over. It returns why the match has failed, or "".
func (m Manual) Step() (failure string) {
	if !m.core.stopped && m.failure.why == "" {
		m.sched.next++
		m.step(m.sched.at(m.sched.next-1), true)
	}
	return m.failure.why
}

// FailedStep returns why the first Step has failed that the match has gone on without, or "".
func (m Manual) FailedStep() string { return m.faults.steps.first }

type noSink struct{}

func (noSink) Joined(Link, Seat)            {}
func (noSink) Refused(Link, Refusal)        {}
func (noSink) Gone(Link, Departure, string) {}
func (noSink) Frame(*Frame)                 {}
func (noSink) Over(Outcome, string)         {}
