package develop

import (
	"context"
	"log/slog"
	"os"
)

// LevelChosen says that the program itself was given a log level. Package cluster/server sets it before cluster.Run.
var LevelChosen bool

// Logger returns the node's logger. own is the program's, or nil. Unless the author has chosen a level, the node's
// routine events are left out, because every reload causes a dozen of them.
func (o *Order) Logger(own *slog.Logger) *slog.Logger {
	var level slog.Level
	switch {
	case LevelChosen && own != nil:
		return own
	case level.UnmarshalText([]byte(o.LogLevel)) == nil:
		return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	case own == nil:
		own = slog.Default()
	}
	return slog.New(quiet{own.Handler()})
}

// quiet passes on warnings and errors.
type quiet struct{ slog.Handler }

func (q quiet) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn {
		return nil
	}
	return q.Handler.Handle(ctx, r)
}

func (q quiet) WithAttrs(attrs []slog.Attr) slog.Handler { return quiet{q.Handler.WithAttrs(attrs)} }
func (q quiet) WithGroup(name string) slog.Handler       { return quiet{q.Handler.WithGroup(name)} }

// mute has the command discard what this process prints, in whichever way, until unmute is called.
func (o *Order) mute() (unmute func()) {
	mark := func(text string) {
		_, _ = os.Stdout.WriteString(text)
		_, _ = os.Stderr.WriteString(text)
	}
	mark(o.Mute)
	return func() { mark(o.Unmute) }
}
