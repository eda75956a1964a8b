package game

// Time is a date and time in milliseconds since 1970-01-01 00:00 UTC, as in JavaScript's Date. It is a plain number, so
// it can be part of a state, a save or a message. The difference of two Times is a duration.
//
// For a calendar, use time.UnixMilli(int64(t)).UTC(). Game logic must not use time.Local or time.LoadLocation, whose
// results depend on the machine.
type Time int64

// Durations, for calculating with a [Time].
const (
	Second = 1000
	Minute = 60 * Second
	Hour   = 60 * Minute
	Day    = 24 * Hour
	Week   = 7 * Day
)

// Offsets within a [Week], for [Time.Next]. Each is the start of that day in UTC.
const (
	Thursday = iota * Day // 1970-01-01 was one
	Friday
	Saturday
	Sunday
	Monday
	Tuesday
	Wednesday
)

// Next returns the first time after t that is at an offset within a period, which must be positive:
//
//	t.Next(game.Day, 0)                         // midnight UTC
//	t.Next(game.Week, game.Sunday+18*game.Hour) // Sunday at 18:00 UTC
func (t Time) Next(period, offset Time) Time {
	return t + period - ((t-offset)%period+period)%period
}

// A Clock converts ticks to times. Its zero value is that of a game without Def.Clock.
type Clock struct {
	Tick uint32
	Time Time // of that tick
	Hz   int  // ticks per second
}

// At returns the time of a tick. It panics if Hz is 0.
func (c Clock) At(tick uint32) Time {
	if c.Hz == 0 {
		panic("the game has no clock: set Def.Clock")
	}
	return c.Time + (Time(tick)-Time(c.Tick))*Second/Time(c.Hz)
}

// Now returns the date and time of this tick. It is the same on the standby, in a replay and in prediction, and follows
// the servers' clocks to within about 100 ms, also after sleep, downtime or overload. Within a match it never goes
// back. Now panics unless the game sets Def.Clock.
func (t *Tick) Now() Time { return t.Clock.At(t.N) }

// DateSleeper is implemented by a [Sleeper] or a world that has something to do at a date.
type DateSleeper interface {
	// NextDate returns the first time at which Step would change the state without any event or input, or 0 if there is
	// none. It must not change the state.
	NextDate() Time
}
