package cause

// MaxLogRate is how many lines of game.Tick.Log a match prints per second.
const MaxLogRate = 100

// A LogLine is a call of game.Tick.Log.
type LogLine struct {
	Message string
	Args    []any
}
