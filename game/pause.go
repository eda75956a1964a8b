package game

// Postponer is implemented by a [Match] whose deadlines stand still while an operator has paused it. Step is not called
// during a pause, but Tick.N counts on, because clients and standbys follow it.
type Postponer interface {
	// Postpone adds a number of paused ticks to every deadline that the state holds as a value of Tick.N. It is called
	// repeatedly during a pause, on the goroutine of Step, and must be as deterministic as Step.
	Postpone(ticks uint32)
}
