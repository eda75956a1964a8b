package loop

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/overtime-server/overtime/game/internal/cause"
)

// gameLog limits the lines of game.Tick.Log for the owner of a match. It is not match state.
type gameLog struct {
	on      bool
	second  uint32 // of game time
	printed int    // in that second
}

// Log implements game.Host.
func (h host) Log(message string, args ...any) {
	l := &h.c.log
	if !l.on {
		return
	}
	if second := h.c.tick / uint32(h.c.head.Hz); second != l.second {
		l.second, l.printed = second, 0
	}
	if l.printed+len(h.c.cur.logLines) >= cause.MaxLogRate {
		h.c.remark("game log lines dropped", "the maximum is %d per second", cause.MaxLogRate)
		return
	}
	h.c.cur.logLines = append(h.c.cur.logLines, newLogLine(message, args))
}

// newLogLine formats those arguments at once that the rest of the tick may change.
func newLogLine(message string, args []any) cause.LogLine {
	args = slices.Clone(args)
	for i, arg := range args {
		if _, isAttr := arg.(slog.Attr); !isAttr && slog.AnyValue(arg).Kind() == slog.KindAny {
			args[i] = fmt.Sprintf("%+v", arg)
		}
	}
	return cause.LogLine{Message: message, Args: args}
}

// PrintLog prints the lines that the game has logged since the last call. Those of a migration are kept for it, and
// those of ticks only in a core that a Match runs.
func (c *Core) PrintLog(log *slog.Logger) {
	for _, line := range c.cur.logLines {
		attrs := []any{"match", c.head.Match, "game", c.def.Name, "tick", c.tick}
		log.Info(line.Message, append(attrs, line.Args...)...)
	}
	c.log.printed += len(c.cur.logLines)
	c.cur.logLines = nil
}
