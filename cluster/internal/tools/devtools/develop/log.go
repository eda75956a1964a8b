package develop

import (
	"context"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
)

// Logger returns the node's logger. own is the program's, or nil. Unless the author has chosen a level, the node's
// routine events are left out, because every reload causes a dozen of them.
func (o *Order) Logger(own *slog.Logger) *slog.Logger {
	var level slog.Level
	switch {
	case inside.Development != nil && inside.Development.LevelChosen && own != nil:
		return own
	case level.UnmarshalText([]byte(o.LogLevel)) == nil:
		return slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	case own == nil:
		own = slog.Default()
	}
	return slog.New(quiet{own.Handler()})
}

// reloadWarnings begin the messages that only say that each build is a node of its own, with another game version,
// and that the one before has ended.
var reloadWarnings = []string{
	"standby cannot replicate the match", "match not migrated: no other node remains", "peer unreachable",
}

// quiet passes on warnings, errors and the lines of game.Tick.Log.
type quiet struct{ slog.Handler }

func (q quiet) Handle(ctx context.Context, r slog.Record) error {
	ofReload := func(prefix string) bool { return strings.HasPrefix(r.Message, prefix) }
	if !isGameLine(r) && (r.Level < slog.LevelWarn || slices.ContainsFunc(reloadWarnings, ofReload)) {
		return nil
	}
	return q.Handler.Handle(ctx, r)
}

// isGameLine recognises a line of game.Tick.Log by its first attributes.
func isGameLine(r slog.Record) bool {
	want := []string{"match", "game", "tick"}
	for attr := range r.Attrs {
		if len(want) == 0 || attr.Key != want[0] {
			break
		}
		want = want[1:]
	}
	return len(want) == 0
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
