package rehearsal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game/loop"
)

// outcome is what the rehearsal of one match or player has found.
type outcome struct {
	err      error    // why the match would fail, or players could not enter
	warnings []string // what would be lost, or go wrong without stopping it
	entered  bool     // a visitor has got a seat
}

func (o *outcome) fail(err error) { o.err = cmp.Or(o.err, err) }

func (o *outcome) warn(lines ...string) {
	for _, line := range lines {
		if !slices.Contains(o.warnings, line) {
			o.warnings = append(o.warnings, line)
		}
	}
}

// collect takes what the last tick, or a migration, has found.
func (s *stage) collect() {
	for _, n := range s.core.Notices() {
		s.notice(n)
	}
	for _, kind := range s.core.Senderless() {
		s.fail(fmt.Errorf("grant %s has Refund, but Send names no sender outside a command: use SendFrom", kind))
	}
}

// notice takes what the operator would be told of. What only waits is left to review, which also finds it before it is
// due, and to errorLog.
func (s *stage) notice(n loop.Notice) {
	switch {
	case n.Kind == loop.NoticeUnfit, n.Kind == loop.NoticeUnsaved && n.What == "join" && len(s.core.Players()) == 0:
		s.fail(fmt.Errorf("the player cannot enter: %s", n.Why))
	case n.Kind == loop.NoticeLost, n.Kind == loop.NoticeUnsaved, n.Kind == loop.NoticeDropped:
		s.warn(strings.TrimSuffix(fmt.Sprintf("%v: %s", n.Kind, n.What), ": "))
	}
}

// errorLog is the log of a stage's match. Its errors about the game's events are findings.
type errorLog struct{ s *stage }

func (errorLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelError }
func (l errorLog) WithAttrs([]slog.Attr) slog.Handler             { return l }
func (l errorLog) WithGroup(string) slog.Handler                  { return l }

func (l errorLog) Handle(_ context.Context, r slog.Record) error {
	if slices.ContainsFunc(l.s.core.Notices(), func(n loop.Notice) bool { return n.Kind.String() == r.Message }) {
		return nil
	}
	attrs := map[string]string{}
	for a := range r.Attrs {
		attrs[a.Key] = a.Value.String()
	}
	event, why := attrs["event"], attrs["err"]
	if at := attrs["at"]; at != "" {
		why += " at " + at
	}
	name, _, _ := strings.Cut(attrs["name"], " for ") // a grant's player is named as an example
	if kind, ok := strings.CutPrefix(name, "grant "); ok {
		event, name = "grant", kind
	}
	switch text := strings.TrimSpace(cmp.Or(event, r.Message)+" "+name) + ": " + why; {
	case event == "door", event == "join" && !l.s.uninvited:
		l.s.fail(errors.New("players cannot enter: " + text))
	case l.s.imminent:
		l.s.fail(errors.New(text))
	default:
		l.s.warn(text)
	}
	return nil
}
