package cause

import (
	"fmt"
	"log/slog"
	"slices"
)

// MaxLogRate is how many lines of game.Tick.Log a match prints per second.
const MaxLogRate = 100

// A LogLine is a call of game.Tick.Log.
type LogLine struct {
	Message string
	Args    []any
}

// NewLogLine formats those arguments at once that the rest of the tick may change.
func NewLogLine(message string, args []any) LogLine {
	args = slices.Clone(args)
	for i, arg := range args {
		if _, isAttr := arg.(slog.Attr); !isAttr && slog.AnyValue(arg).Kind() == slog.KindAny {
			args[i] = fmt.Sprintf("%+v", arg)
		}
	}
	return LogLine{message, args}
}
