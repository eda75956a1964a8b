// Package sandbox runs the rules of a game for programs that outlive them: while a game is developed, and in a replay with a page, rules that
// panic or loop for ever are an everyday thing.
//
// [Run] calls rules, and gives them up. [Match] wraps them without hiding their optional interfaces, as loop.HostProxy
// wraps their host.
package sandbox

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/overtime-server/overtime/game"
)

// ErrStuck says that rules took longer than they may.
var ErrStuck = errors.New("the game logic does not return: is there an infinite loop?")

// Run calls f in a goroutine of its own and returns its error, or one that says where it panicked. After limit it returns ErrStuck: f may then run on
// for ever, and whatever it uses is lost to the caller.
func Run(limit time.Duration, f func() error) error {
	done := make(chan error, 1)
	go func() {
		defer func() {
			if p := recover(); p != nil {
				done <- fmt.Errorf("panic: %v%s", p, where())
			}
		}()
		done <- f()
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(limit):
		return ErrStuck
	}
}

// where lists the lines of the rules that a panic came from, the innermost first, for the function that recovers.
func where() (lines string) {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		switch {
		case strings.HasPrefix(f.Function, "runtime."):
		case !ours(f):
			lines += fmt.Sprintf("\n  %s:%d", f.File, f.Line)
		case lines != "":
			return lines
		}
	}
	return lines
}

// ours reports whether a function is of the server, which calls the rules and is called by them.
func ours(f runtime.Frame) bool {
	const module = "github.com/overtime-server/overtime/"
	if strings.HasSuffix(f.File, "_test.go") { // tests have rules of their own
		return false
	}
	for _, p := range []string{"cluster/", "game/loop.", "game/gametest."} {
		if strings.HasPrefix(f.Function, module+p) {
			return true
		}
	}
	return false
}

// Match passes on whatever a server asks of a match.
type Match struct{ game.Match }

func (m Match) unwrap() game.Match { return m.Match }

// Unwrapped returns a definition whose New returns the game's own matches, for prediction, which Match hides.
func Unwrapped(def game.Def) game.Def {
	create := def.New
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := create(s)
		if wrapper, ok := m.(interface{ unwrap() game.Match }); ok && err == nil {
			m = wrapper.unwrap()
		}
		return m, err
	}
	return def
}

// CanSleep keeps turn-based matches awake. Worlds sleep nevertheless.
func (m Match) CanSleep() bool { return false }

// NextDeadline implements game.Sleeper, for worlds.
func (m Match) NextDeadline() uint32 {
	if x, ok := m.Match.(game.Sleeper); ok {
		return x.NextDeadline()
	}
	return 0
}

// Postpone implements game.Postponer.
func (m Match) Postpone(ticks uint32) {
	if x, ok := m.Match.(game.Postponer); ok {
		x.Postpone(ticks)
	}
}

// Migrate implements game.Migrator.
func (m Match) Migrate(t *game.Tick, change game.Migration) {
	if x, ok := m.Match.(game.Migrator); ok {
		x.Migrate(t, change)
	}
}

// Scores implements game.Scorer.
func (m Match) Scores(s []game.Score) []game.Score {
	if x, ok := m.Match.(game.Scorer); ok {
		return x.Scores(s)
	}
	return s
}

// NextDate implements game.DateSleeper.
func (m Match) NextDate() game.Time {
	if x, ok := m.Match.(game.DateSleeper); ok {
		return x.NextDate()
	}
	return 0
}

// KeepsLaterFields passes on whether the state has fields of a later version, which must outlast the round.
func (m Match) KeepsLaterFields() bool {
	x, ok := m.Match.(interface{ KeepsLaterFields() bool })
	return ok && x.KeepsLaterFields()
}

// FirstSave passes on the save of a new player, or nil.
func (m Match) FirstSave() []byte {
	if x, ok := m.Match.(interface{ FirstSave() []byte }); ok {
		return x.FirstSave()
	}
	return nil
}

// RolledBackFrom passes on which later version has run the match, or 0.
func (m Match) RolledBackFrom() uint32 {
	if x, ok := m.Match.(interface{ RolledBackFrom() uint32 }); ok {
		return x.RolledBackFrom()
	}
	return 0
}

// AwaitedBy implements game.Awaiter.
func (m Match) AwaitedBy(c game.Call) uint32 {
	if x, ok := m.Match.(game.Awaiter); ok {
		return x.AwaitedBy(c)
	}
	return 0
}

// LargeMap passes on which map of the state is slow, or "".
func (m Match) LargeMap() (field string, entries int) {
	if x, ok := m.Match.(interface{ LargeMap() (string, int) }); ok {
		return x.LargeMap()
	}
	return "", 0
}
