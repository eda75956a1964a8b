// Package pending keeps the work that a match has left for its node: calls, grants, transfers, emitted events, saves
// and standings. An entry is match state until the node confirms it, so a node that continues the match does it again.
// The package is pure, and knows neither the players nor the game. Nothing in it is safe for concurrent use.
//
// Each transition of a [State] is a method. One that the node has to hear of returns [Effects].
//
// Invariants of a State:
//   - No call has a number above the last one given, and no number is given twice. The list is not sorted: the outcome
//     of a transfer keeps the number of its last stage, and a restored world has the calls of two states.
//   - The first answer to a call counts. It is taken back only for a refusal that a new owner has to repeat, and for an
//     arrival in a world that has halted.
//   - A call with side effects, and the decision about an offer, return Sync.
//   - A lease has at most one save.
//   - An offer has one receipt, and gets the same answer for as long as that is kept; see arrival.go.
//   - Bytes are replaced, and never changed in place. So methods return copies of entries, which share those bytes.
package pending

import (
	"slices"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/codec"
	"github.com/overtime-server/overtime/game/internal/contest"
	"github.com/overtime-server/overtime/game/journal"
)

// State is the pending part of a match's state. The zero value is that of a new match.
type State struct {
	// With a store.
	rounds []contest.Standings // oldest first
	saves  []Save

	// With journal.Header.Outbox.
	events   []Emitted // oldest first
	calls    []Call
	owner    uint64 // of the last journal.EventOwner
	lastCall uint32 // number
	arrivals arrivals
	timeline uint32 // see Timeline

	// Not saved.
	lastRefusal uint32            // tick; see LastAttempts
	saveCaches  []codec.SaveCache // by index into saves
}

// Facts say in which tick of which match a transition happens. This package changes none of them.
type Facts struct {
	Head *journal.Header
	Tick uint32
}

func (f Facts) has(b behavior.Behavior) bool { return b.In(f.Head.Format) }

// seconds converts to ticks.
func (f Facts) seconds(n int) uint32 { return uint32(n * f.Head.Hz) }

// Effects say what a transition needs of the node. Those of a tick are combined with |.
type Effects uint8

const (
	// Changed says that the events, the unanswered calls or the receipts have, so the node needs a new list. It also
	// decides whether the tick calls AdvanceTransfers, so it is part of the stored result which transitions return it.
	Changed Effects = 1 << iota
	// Sync says that the tick must be stored before its work is done, so that no crash can undo it.
	Sync
)

// Has reports whether some effects include another.
func (e Effects) Has(other Effects) bool { return e&other != 0 }

// Pending is a match's outbox: the work that it has left for its node. An entry is match state until the node confirms
// it, so a node that continues the match does it again. Its contents must not be changed.
type Pending struct {
	// For the store, until loop.Match.Stored.
	Rounds []contest.Standings // oldest first
	Saves  []Save              // at most one for each player

	// With loop.Config.Dispatch; oldest first.
	Events []Emitted // until loop.Match.Spooled
	Calls  []Call    // until loop.Match.Resolve, or their timeout
}

// Empty reports whether nothing waits for the store.
func (p Pending) Empty() bool { return len(p.Rounds)+len(p.Saves) == 0 }

// Idle reports whether there is no entry of any kind.
func (s *State) Idle() bool { return !s.AwaitsStore() && len(s.events)+len(s.calls) == 0 }

// AwaitsNode reports whether the node has anything to do for a world that has halted, which takes no arrivals.
func (s *State) AwaitsNode() bool {
	return s.AwaitsStore() || len(s.events) > 0 || slices.ContainsFunc(s.calls, func(c Call) bool {
		return !c.answered() && StageOf(&c.Call) != StageArrive
	})
}

// Retract removes the events and calls of a tick that has failed. The repeat of a grant is owed nevertheless.
func (s *State) Retract(tick uint32) {
	s.events = slices.DeleteFunc(s.events, func(e Emitted) bool { return e.Tick == tick })
	s.calls = slices.DeleteFunc(s.calls, func(c Call) bool { return c.Tick == tick && c.Repeats == "" })
}
