// Package running declares what a host asks of a match of package structs in order to run it. See hosting.Find for the
// other things that it may ask.
package running

import (
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/prefetch"
)

// Match is a match of package structs. Its methods belong to the goroutine that steps it, and are called between Steps.
type Match interface {
	// A game on rows may implement any of these, so hosts look for each by itself.
	game.Awaiter
	game.DateSleeper
	game.Migrator
	game.Postponer
	game.Scorer
	game.Sleeper

	// UseFormat converts the state after the format of the match has changed.
	UseFormat(f journal.Format)
	// KeptGrants returns the refused grants that the match would send again if it went on.
	KeptGrants() []calls.KeptGrant
	// Unfinished returns the other overdue events that end with the round, or with the match.
	Unfinished(tick uint32, now game.Time, matchEnds bool) []cause.Notice
	// AwaitedSaves returns the saves for which events wait. The list must not be changed or kept.
	AwaitedSaves() []cause.AwaitedSave
	// KeepsLaterFields reports whether the state has fields of a later version, which must outlast the round.
	KeepsLaterFields() bool
	// RolledBackFrom returns the later version that has run the match, or 0.
	RolledBackFrom() uint32
	// LargeMap returns a map of the state that is slow to save, or "".
	LargeMap() (field string, entries int)
	// Waited returns for how long handlers have waited for another process since the last call, without using the CPU.
	Waited() (nanoseconds int64)
	// DoorTime returns the CPU time that an engine has reported for game.Def.Door since the last call.
	DoorTime() (nanoseconds int64)
	// ErrorMessage returns the message that clients report as an error which belongs to no call.
	ErrorMessage(text string) []byte
	// Hears returns the keys of topics that the game lists for its present state. The list must not be changed or kept.
	Hears() []game.TopicKey
	// Scripted reports whether the handlers run in an engine.
	Scripted() bool
	// AddMemory adds what every tick uses.
	AddMemory(s *prefetch.Set)
}

// Of is hosting.Find for a Match. Every tick calls it, and on a server it costs a single type switch.
func Of(m game.Match) (Match, bool) {
	switch typed := m.(type) {
	case Match:
		return typed, true
	case hosting.Wrapper:
		return hosting.Find[Match](m)
	}
	return nil, false
}

// Previous returns game.Setup.Previous for the round that follows m. With services, the state may hold refusals that
// await their handler, and after a rollback the fields of a later version.
func Previous(def *game.Def, m game.Match) []byte {
	typed, ok := Of(m)
	if def.Intermission || len(def.Services) > 0 || ok && typed.KeepsLaterFields() {
		return m.Save(nil)
	}
	return nil
}

// LaterVersion returns the version from which a match has been rolled back, or 0.
func LaterVersion(m game.Match) uint32 {
	if typed, ok := Of(m); ok {
		return typed.RolledBackFrom()
	}
	return 0
}
