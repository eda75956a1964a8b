// Package sandbox runs the rules of a game for programs that outlive them: while a game is developed, and in a replay with a page, rules that
// panic or loop for ever are an everyday thing.
//
// [Run] calls rules, and gives them up. [Host] and [Match] stand between a match and its rules, for whoever wants to know what passes there, and
// hide nothing that only some hosts or rules can do.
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

// Host passes what rules ask of their match on to the host that To returns at that moment.
type Host struct{ To func() game.Host }

func (h Host) tick() *game.Tick { return &game.Tick{Host: h.To()} }

// Inputs implements game.Host.
func (h Host) Inputs(player uint32) []game.Input { return h.To().Inputs(player) }

// NewID implements game.Host.
func (h Host) NewID() uint32 { return h.To().NewID() }

// Send implements game.Host.
func (h Host) Send(to game.Channel, msg []byte) { h.To().Send(to, msg) }

// SetTeam implements game.Host.
func (h Host) SetTeam(player, team uint32) { h.To().SetTeam(player, team) }

// Kick implements game.Host.
func (h Host) Kick(player uint32, why string) { h.To().Kick(player, why) }

// End implements game.Host.
func (h Host) End(result []byte) { h.To().End(result) }

// Finish implements game.Finisher.
func (h Host) Finish(result []byte) { h.tick().Finish(result) }

// Lock implements game.Locker.
func (h Host) Lock(on bool) { h.tick().Lock(on) }

// Saved implements game.Saver.
func (h Host) Saved(player uint32) []byte { return h.tick().Saved(player) }

// Save implements game.Saver.
func (h Host) Save(player uint32, data []byte) { h.tick().Save(player, data) }

// FinalScore implements game.Finalizer.
func (h Host) FinalScore(player uint32, points int32) { h.tick().FinalScore(player, points) }

// Emit implements game.Emitter.
func (h Host) Emit(name string, data []byte) { h.tick().Emit(name, data) }

// Call implements game.Caller.
func (h Host) Call(c game.Call) error { return h.tick().Call(c) }

// Transfer implements game.Transferer.
func (h Host) Transfer(x game.Transfer) error { return h.tick().Transfer(x) }

// Log implements game.Logger.
func (h Host) Log(message string, args ...any) { h.tick().Log(message, args...) }

// Saw implements game.Rewinder.
func (h Host) Saw(player, row uint32) []int32 { return h.tick().Saw(player, row) }

// SawAt passes on a call of structs.Saw.
func (h Host) SawAt(player, row, tick uint32) []int32 {
	if to, ok := h.To().(interface{ SawAt(_, _, _ uint32) []int32 }); ok {
		return to.SawAt(player, row, tick)
	}
	return nil
}

// SawByKeyOnly passes on a call of structs.Saw.
func (h Host) SawByKeyOnly() bool {
	to, ok := h.To().(interface{ SawByKeyOnly() bool })
	return ok && to.SawByKeyOnly()
}

// SaveIsLater passes on a question of package structs about a save.
func (h Host) SaveIsLater(player uint32) bool {
	to, ok := h.To().(interface{ SaveIsLater(uint32) bool })
	return ok && to.SaveIsLater(player)
}

// Leaver passes on a question of package structs about the sender of a command.
func (h Host) Leaver(player uint32) game.Player {
	if to, ok := h.To().(interface{ Leaver(uint32) game.Player }); ok {
		return to.Leaver(player)
	}
	return game.Player{}
}

// Match passes on whatever a server asks of a match.
type Match struct{ game.Match }

// CanSleep keeps turn-based matches awake. Worlds sleep nevertheless.
func (m Match) CanSleep() bool { return false }

// NextDeadline implements game.Sleeper, for worlds.
func (m Match) NextDeadline() uint32 {
	if x, ok := m.Match.(game.Sleeper); ok {
		return x.NextDeadline()
	}
	return 0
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

// AwaitedBy implements game.Awaiter.
func (m Match) AwaitedBy(c game.Call) uint32 {
	if x, ok := m.Match.(game.Awaiter); ok {
		return x.AwaitedBy(c)
	}
	return 0
}
