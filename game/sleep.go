package game

// Limits of Def.SeatHold and [Tick.Emit].
const (
	MaxSeatHold  = 90 * 24 * 3600 // seconds
	MaxEventName = 64             // bytes
	MaxEventData = 4 << 10        // bytes
	MaxEmits     = 16             // per tick, and as many again for each of its Events, Answers and Invocations
)

// Sleeper is implemented by a [Match] that can sleep. On a durable single node, or in a cluster with a store, such
// a match stops ticking while no player is connected, and exists only on disk or in the store. When it wakes, Tick.N
// skips the ticks that it slept through, so deadlines expressed in Tick.N still work. Package gametest checks that
// skipping ticks has the same result as running them.
type Sleeper interface {
	// NextDeadline returns the first tick at which Step would change the state without any event or input, or 0 if
	// there is no such tick. It must not change the state.
	NextDeadline() uint32
}

// sleepChooser is a Sleeper that may opt out.
type sleepChooser interface{ CanSleep() bool }

// AsSleeper returns m as a [Sleeper], and reports whether it can sleep. A type that implements Sleeper on behalf of
// several games can opt out with a method CanSleep() bool that returns false.
func AsSleeper(m Match) (Sleeper, bool) {
	if w, ok := m.(sleepChooser); ok && !w.CanSleep() {
		return nil, false
	}
	s, ok := m.(Sleeper)
	return s, ok
}

// Emit sends an event, such as "turn", to the game's backend through the webhook of a server that runs with
// --webhook-events. The data must be JSON or nil, and is copied. The event is sent when this tick becomes visible to
// players, and is delivered at least once. Events are not part of the match's state.
//
// An event that exceeds [MaxEventName], [MaxEventData] or [MaxEmits] is dropped, and the server logs that.
func (t *Tick) Emit(name string, data []byte) { t.Host.Emit(name, data) }
