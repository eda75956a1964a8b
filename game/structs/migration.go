package structs

import (
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Migration declares what a match of an earlier version needs in order to continue under the given one, such as a
// converted field or timers for existing objects. It belongs in Rules.Handlers, and must stay there while Def.Loads has
// an earlier version.
//
// It runs once for each match, also if the match goes back to an earlier version and returns, and never for a match
// that began under this version or a later one. Migrations run in the order of their versions, when the match is
// loaded: after Rules.Loaded, and between two ticks. A migration can do what any handler can, except end the round or
// kick a player. If it panics, the match is left as it was, and counts as one that this version cannot load.
//
// from.Hz is the tick rate at which the state was saved. Timers are already converted to the present rate.
func Migration[S any](version uint32, migrate func(s *S, t *Tick, from game.Migration)) Handler[S] {
	if inBrowser {
		return Handler[S]{}
	}
	run := func(s unsafe.Pointer, t *Tick, from game.Migration) { migrate((*S)(s), t, from) }
	name := strconv.FormatUint(uint64(version), 10)
	return Handler[S]{callback: callback{trigger: onMigration, name: name, migration: &migration{version, run}}}
}

type migration struct {
	version uint32
	run     func(s unsafe.Pointer, t *Tick, from game.Migration)
}

// release is what a match remembers of the versions that it has had. Most states lack it; see savesAll.
type release struct {
	Highest uint32 // no migration up to this version is left to run

	// What later versions have stored, while an earlier one runs the match. Timers is the waiting list.
	Fields   []laterField
	IDs      []laterID
	Timers   []timer
	Until    uint32 // the tick by which those timers are due; 0 once it has passed
	NewRound bool   // a round has begun since then
}

// laterField has the values that a field had in all the structs that have it.
type laterField struct {
	Path   string // saved names from the root, each after a dot
	Schema string
	Values string // pairs of sized strings: the keys of the elements on the way to the struct, and the value
}

// laterID says by which field the elements of a list were identified, since versions may differ in their tags.
type laterID struct {
	List  string // its path, and how many lists are around it
	Field string // "": by none
}
