// Package cause names what a game handles in a tick, so that package loop can run the tick again without the event
// that made it panic. Package structs tells the loop which handler is running, and skips what only it knows of.
package cause

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Kind is a kind of event. The values are stored. The lower the value, the more it costs to drop such an event.
type Kind uint8

// The comments say which fields of an ID are set.
const (
	Leave    Kind = iota + 1 // Player
	Presence                 // a drop, a return or a rename: Player, and Number is its index in the tick's events
	Join                     // Player
	Arrival                  // Number is that of the call
	Outcome                  // likewise
	Answer                   // likewise
	Refusal                  // of a call or a transfer: Number follows from its place among those of the tick
	Timer                    // Number is its id
	Method                   // Number is its index in the tick's invocations
	Admin                    // Number is its index in the tick's events
	Command                  // Player, and Number likewise
	Input                    // Player

	// The following are no events, but decisions that a record carries along with them.

	Lock     // a join that is skipped locks the match
	Farewell // everybody is removed, and the game gets only their leaves
	Halt     // everybody is removed, and the game does not run
	Step     // the game's handlers run, but not its Step; see also AnswersWait

	Delivery // of a publication, an event again: Number is its index in the tick's publications
)

// AnswersWait is the decision that a tick without Step gets no answers, outcomes or arrivals, since Step reads some.
var AnswersWait = ID{Kind: Step, Number: 1}

// String returns the name that logs use.
func (k Kind) String() string {
	return [...]string{"", "leave", "drop, return or rename", "join", "arrival", "outcome of a transfer", "answer",
		"refused call", "timer", "method", "admin event", "command", "input", "lock", "farewell", "halt", "step",
		"publication"}[k]
}

// ID identifies an event within its tick. The zero ID is none.
type ID struct {
	Kind           Kind
	Player, Number uint32
}

// OfEvent identifies the event at an index of a Step's events. Only a tick's first Step has others than joins and
// leaves.
func OfEvent(e *game.Event, index int) ID {
	switch e.Kind {
	case game.EventJoin:
		return ID{Kind: Join, Player: e.Player}
	case game.EventLeave:
		return ID{Kind: Leave, Player: e.Player}
	case game.EventCommand:
		return ID{Kind: Command, Player: e.Player, Number: uint32(index)}
	case game.EventAdmin:
		return ID{Kind: Admin, Number: uint32(index)}
	}
	return ID{Kind: Presence, Player: e.Player, Number: uint32(index)}
}

// Compare orders events by their kinds, and those of a kind as the game gets them.
func Compare(a, b ID) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Number, b.Number), cmp.Compare(a.Player, b.Player))
}

// maxSize is the most bytes that Append appends.
const maxSize = 1 + 2*binary.MaxVarintLen32

// Append appends the ID as a journal.EventSkip has it.
func (id ID) Append(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(append(b, byte(id.Kind)), uint64(id.Player)), uint64(id.Number))
}

// A List is one of the lists of a game.Tick.
type List uint8

// The lists.
const (
	Events List = iota
	Answers
	Transferred
	Arrivals
	Invocations
)

// Detail is what a log says of a skipped event.
type Detail struct {
	Name string // of the handler, service or transfer
	Lost string // the data that is lost with it, if an operator may have to make up for that
	Many bool   // the game makes any number of such events itself, so not each one is logged

	Waits bool // the event is kept if it is declined
}

// Calls are the pending calls of a match.
type Calls interface {
	// ReplaceRequest changes the last call of this tick that has the request old, if there is one.
	ReplaceRequest(old, request []byte)
	// SharesSaves reports whether another match can take the save of a seated player, which it cannot from a world.
	SharesSaves() bool
	// SetSender changes the request of the grant at an index, and gives it its loop.Call.Payers.
	SetSender(index int, request []byte, payers []string)
	// MarkPaid sets loop.Call.Paid for the grant at an index.
	MarkPaid(index int)
	// MarkRefund sets loop.Call.Refund and loop.Call.Handled for the last call.
	MarkRefund(handled bool)
	// MarkRepeat sets loop.Call.Repeats for the last call, which is paid.
	MarkRepeat(attempt string)
	// QueueGrant adds a grant beyond the limits of calls.Admit, and keeps its bytes. The caller bounds such grants.
	QueueGrant(game.Call)
	// Departs reports whether a player is on their way to another match, or has lost their seat in this tick. Their
	// last commands then run before their leave.
	Departs(player uint32) bool
	// CallCount returns their number.
	CallCount() int
	// RequestBytes returns the size of all their requests.
	RequestBytes() int
}

// A Tracker follows the events of one tick. It belongs to the goroutine that runs the tick. A nil Tracker skips
// nothing and records nothing.
type Tracker struct {
	Skipped map[ID]Detail // the events that the game has not got
	Current ID            // whose handler is running, or has panicked

	// Unanswered has the answers that the next Step does not get, and never will.
	Unanswered []game.Answer

	// With Trace, Seen collects the events that the game has got. It may have duplicates.
	Trace bool
	Seen  []ID

	// If Recover is not nil, it is given the panics of handlers, and the tick continues with the next handler. It is
	// called on the stack of the panic. The state after such a tick is of no use.
	Recover func(id ID, what any)

	// BeforeStep, which may be nil, precedes the game's Step. It may replace the tick's random numbers once it has
	// called flush, which runs the input that a game in another language has queued.
	BeforeStep func(flush func())

	// Spend, which may be nil, is told the CPU time of a player's event in a new record. It may panic to fail the tick.
	Spend func(id ID, nanoseconds int64)
	// Withdrawn, which may be nil, reports whether an event of a new record has had to be stopped in another match.
	Withdrawn func(id ID) bool
	// Tenant is what a game in another language keeps for as long as the match is in this process. It is no state.
	Tenant any

	// The host sets these.
	Format    journal.Format
	New       bool // the record is being made, not replayed
	SaveLimit int  // in bytes; 0 if saves are not stored
	Merges    bool // journal.Header.MergedSaves
	Calls     Calls
	Watched   []uint32 // players whose saves are checked after each handler
	Yielded   []uint32 // players whose saves must not change, because another match may have them
	Leaving   bool     // the leave of a player waits for such a save

	// The tick leaves these for the host.
	Decided []ID // to be added to a new record
	CanWait []ID // events whose handlers have run with Detail.Waits
	Replies bool // the game replies to a command that is declined
	Faults  []SaveFault
	Notices []Notice
	Waiting int // events on the waiting list; it outlasts the tick

	Stepped bool // the game's Step has run
	ForStep bool // an answer, outcome or arrival has had no handler, and so is left to that

	Senderless []string // see NoteSenderless

	Requests Requests

	retries  retries
	declined map[ID]ID
	reason   ID // of the next ID that Read reads
	skip     map[ID]bool
	handed   [Invocations + 1][]ID
}

// Of returns the Tracker of a tick, or nil.
func Of(t *game.Tick) *Tracker {
	tracker, _ := hosting.Of(t.Host).Causes().(*Tracker)
	return tracker
}

// Hidden returns the Tracker of a tick whose host hides it by returning another host from Causes, or nil.
func Hidden(t *game.Tick) *Tracker {
	inner, _ := hosting.Of(t.Host).Causes().(game.Host)
	return Of(&game.Tick{Host: inner})
}

// BeginTick forgets the last tick. Trace, Recover, BeforeStep and Watched stay.
func (t *Tracker) BeginTick(tick uint32, isNew bool) {
	t.retries.begin(tick)
	t.New, t.declined, t.reason = isNew, nil, ID{}
	t.Decided, t.CanWait, t.Faults, t.Notices = nil, t.CanWait[:0], nil, nil
	t.skip, t.Skipped, t.Current, t.Seen = nil, nil, ID{}, nil
	t.Senderless = nil
	t.Replies = false
	t.Stepped = false
	t.ForStep = false
	t.Requests.beginRun()
}

// BeginStep forgets the lists of the last Step. A tick that starts a round may have several.
func (t *Tracker) BeginStep() {
	for i := range t.handed {
		t.handed[i] = t.handed[i][:0]
	}
	t.Unanswered = nil
}

// SkipsAny reports whether the tick skips or declines anything.
func (t *Tracker) SkipsAny() bool { return t != nil && len(t.skip)+len(t.declined) > 0 }

// Skips reports whether the game must not get an event.
func (t *Tracker) Skips(id ID) bool { return t.SkipsAny() && t.skip[id] }

// Halted reports whether the game has failed, so that it handles nothing but leaves.
func (t *Tracker) Halted() bool { return t.Skips(ID{Kind: Farewell}) || t.Skips(ID{Kind: Halt}) }

// NoteSenderless notes the kind of a grant with Refund that Send has sent outside a command.
func (t *Tracker) NoteSenderless(kind string) {
	if t != nil && !slices.Contains(t.Senderless, kind) {
		t.Senderless = append(t.Senderless, kind)
	}
}

// See notes that the game gets an event.
func (t *Tracker) See(id ID) {
	if t.Trace {
		t.Seen = append(t.Seen, id)
	}
}

// Hand is See for the next element of a list.
func (t *Tracker) Hand(l List, id ID) {
	t.See(id)
	t.handed[l] = append(t.handed[l], id)
}

// At returns the ID of an element of a list, or the zero ID if it has none.
func (t *Tracker) At(l List, i int) ID {
	if t == nil || i >= len(t.handed[l]) {
		return ID{}
	}
	return t.handed[l][i]
}

// Run calls the handler of an event, and reports false if it is skipped or declined.
func (t *Tracker) Run(id ID, d Detail, handler func()) bool {
	switch {
	case t == nil || id.Kind == 0:
		handler()
		return true
	case t.Skips(id):
		t.Skipped[id] = d
		return false
	case t.Declined(id) != 0:
		if known, ok := t.Skipped[id]; ok {
			d.Name, d.Lost = known.Name, known.Lost
		}
		t.Skipped[id] = d
		return false
	case d.Waits:
		t.CanWait = append(t.CanWait, id)
	}
	t.See(id)
	if t.Current = id; t.Recover == nil {
		handler()
	} else {
		t.runRecovering(handler)
	}
	t.Current = ID{}
	return true
}

func (t *Tracker) runRecovering(handler func()) {
	defer func() {
		if p := recover(); p != nil {
			t.Recover(t.Current, p)
		}
	}()
	handler()
}
