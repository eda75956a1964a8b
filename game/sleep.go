package game

// Limits of seat hold and of Tick.Emit.
const (
	MaxSeatHold  = 90 * 24 * 3600 // seconds
	MaxEventName = 64             // bytes
	MaxEventData = 4 << 10        // bytes
	MaxEmits     = 16             // events in one tick; each of its Events, Answers and Invocations adds as many
)

// Sleeper is a [Match] that can hibernate. On a durable single node, such a match stops ticking while no player is
// connected, and exists only as a file. When it wakes, Tick.N skips the ticks that it slept through, so timeouts that
// compare Tick.N work unchanged. Package gametest checks that skipping equals stepping.
type Sleeper interface {
	// NextDeadline returns the first tick at which Step changes the state although there is no event and no input,
	// or 0 if there is no such tick. It must not change any state.
	NextDeadline() uint32
}

// AsSleeper returns m as a Sleeper if it can hibernate. A type that wraps several games can decline for some of them
// with a method CanSleep() bool.
func AsSleeper(m Match) (Sleeper, bool) {
	if w, ok := m.(interface{ CanSleep() bool }); ok && !w.CanSleep() {
		return nil, false
	}
	s, ok := m.(Sleeper)
	return s, ok
}

// Emitter is a [Host] that knows Tick.Emit.
type Emitter interface {
	Emit(name string, data []byte)
}

// Emit sends an event such as "turn" to the game's backend, through the webhook of a server that runs with
// --webhook-events. data is JSON or nil, and is copied. The event leaves when players see this tick, and is delivered at
// least once. An event beyond MaxEventName, MaxEventData or MaxEmits is not sent, and the server logs that. Events are
// not part of the match's state.
func (t *Tick) Emit(name string, data []byte) {
	if h, ok := t.Host.(Emitter); ok {
		h.Emit(name, data)
	}
}
