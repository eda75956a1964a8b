package pending

import (
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// Call is a game.Tick.Call that waits for its answer. Its bytes must not be changed.
type Call struct {
	game.Call
	Number uint32 // in its match, from 1
	Tick   uint32 // in which it was made
	Owner  uint64 // loop.Config.Owner in that tick; with Number, it identifies the call

	// Inherited is set in loop.Info.Pending if an earlier owner made the call, so the service may have run already.
	Inherited bool

	// Payers are the ids of the players whose saves may have paid for a grant, besides its From. The grant must
	// fail unless what its tick has changed in those saves is stored. From journal.Format8 on.
	Payers []string
	// Paid says that a grant repeats or refunds one whose payment is stored, and so depends on no save. From
	// journal.Format8 on.
	Paid bool
	// Refund says that a refused grant may go to its From instead. With Handled, the game decides on that for as long
	// as its match runs. From journal.Format8 on.
	Refund, Handled bool
	// Repeats identifies the refused call of a Paid grant that its match has kept for another attempt. It replaces
	// Number, Tick and Owner in the key, so that the attempt is the same whether a tick or the end of the match makes
	// it. From journal.Format8 on, and in a world from journal.Format13 on.
	Repeats string

	status callStatus
	reply  []byte          // or the text of an error
	code   journal.Refusal // of that error
	stored *storedRequest  // derived from Request; never changed in place
}

// callStatus is stored, and is the first byte of a journal.EventAnswer.
type callStatus uint8

const (
	callWaiting callStatus = iota
	callReplied
	callFailed
	callRefused
	callUnknown
	callPanicked // the game panicked on its first answer
)

// errorKinds are the calls.Error.Kind of each status.
var errorKinds = [...]error{
	callRefused: game.ErrCallRefused, callUnknown: game.ErrCallUnknown, callPanicked: game.ErrCallUnknown,
}

func (c *Call) answered() bool { return c.status != callWaiting }

// ErrNoOutbox is why a match without journal.Header.Outbox has neither calls nor transfers.
var ErrNoOutbox = errors.New("the match began while a node ran an older release of Overtime, or without a server")

// Call adds a call of the game, and copies its bytes. The error says why the game cannot make it now.
func (s *State) Call(f Facts, def *game.Def, call game.Call) (Effects, error) {
	if !f.Head.Outbox {
		return 0, ErrNoOutbox
	}
	if calls.BuiltIn(&call) && !f.Head.HasStore() {
		return 0, errors.New("grants and leaderboards require a store on every node")
	}
	err := calls.Admit(def, &call, func(yield func(*game.Call) bool) {
		for i := range s.calls {
			if !yield(&s.calls[i].Call) {
				return
			}
		}
	})
	if err != nil {
		return 0, err
	}
	call.Request, call.Note = slices.Clone(call.Request), slices.Clone(call.Note)
	return s.add(f, call), nil
}

func (s *State) add(f Facts, call game.Call) Effects {
	s.lastCall++
	s.calls = append(s.calls, Call{Call: call, Number: s.lastCall, Tick: f.Tick, Owner: s.owner})
	if call.ReadOnly {
		return Changed
	}
	return Changed | Sync
}

// EncodeAnswer returns the data of the journal.EventAnswer for the outcome of a call.
func EncodeAnswer(reply []byte, err error) []byte {
	if err == nil {
		err = calls.AdmitReply(reply)
	}
	if err == nil {
		return append([]byte{byte(callReplied)}, reply...)
	}
	flat := calls.Flatten(err)
	status := callFailed
	if flat.Kind != nil {
		status = callStatus(slices.Index(errorKinds[:], flat.Kind))
	}
	return append([]byte{byte(status)}, flat.Text...)
}

// Answer applies a journal.EventAnswer. It ignores one to a call that does not wait. The error is about a malformed
// event.
func (s *State) Answer(f Facts, e *journal.Event) (effects Effects, err error) {
	if len(e.Data) == 0 || callStatus(e.Data[0]) == callWaiting || callStatus(e.Data[0]) > callUnknown {
		return 0, fmt.Errorf("tick %d: malformed answer", f.Tick)
	}
	for i := range s.calls {
		if call := &s.calls[i]; call.Number == e.Number && !call.answered() {
			call.status, call.code = callStatus(e.Data[0]), e.Refusal
			call.reply = slices.Clone(e.Data[1:])
			effects = Changed
			if call.Service == game.GrantService && !f.Head.World { // a long queue may follow
				break
			}
		}
	}
	return effects, nil
}

// Expire answers the calls whose timeout has passed.
func (s *State) Expire(tick uint32) (effects Effects) {
	for i := range s.calls {
		if call := &s.calls[i]; !call.answered() && call.Timeout > 0 && tick-call.Tick >= call.Timeout {
			call.status, call.reply = callUnknown, []byte(calls.TimedOut(call.Service))
			effects = Changed
		}
	}
	return effects
}

// ChangeOwner applies a journal.EventOwner. The new owner sends the UnhandledRefusals again.
func (s *State) ChangeOwner(f Facts, owner uint64) (effects Effects) {
	s.owner = owner
	for i := range s.calls {
		if call := &s.calls[i]; call.refusedByStore() && f.rescuesRefusals() {
			call.reopen()
			call.code = 0
			call.Paid, call.Payers = true, nil
			effects = Changed
		}
	}
	return effects
}

func (c *Call) reopen() { c.status, c.reply = callWaiting, nil }

// CallCount returns the number of calls, answered or not.
func (s *State) CallCount() int { return len(s.calls) }

// Calls returns those calls.
func (s *State) Calls() []Call { return slices.Clone(s.calls) }

// Unanswered returns the calls that the node with some loop.Config.Owner has to make, or nil.
func (s *State) Unanswered(owner uint64) (list []Call) {
	for _, call := range s.calls {
		if call.answered() {
			continue
		}
		if list == nil {
			list = make([]Call, 0, len(s.calls))
		}
		call.Inherited, call.stored = call.Owner != owner, nil
		list = append(list, call)
	}
	return list
}

// Waits reports whether the call with a number has no answer yet.
func (s *State) Waits(number uint32) bool {
	return slices.ContainsFunc(s.calls, func(c Call) bool { return c.Number == number && !c.answered() })
}

// Recent yields the calls to services that can still keep a player's seat, if their numbers are below a limit.
// purchase is as for calls.KeepsSeat.
func (s *State) Recent(f Facts, below, purchase uint32) iter.Seq[game.Call] {
	return func(yield func(game.Call) bool) {
		for i := range s.calls {
			c := &s.calls[i]
			recent := c.Number < below && calls.KeepsSeat(&c.Call, f.Tick-c.Tick, purchase, f.Head.Hz)
			if recent && StageOf(&c.Call) == 0 && !yield(c.Call) {
				return
			}
		}
	}
}

// A Snapshot has the calls of a State at some moment.
type Snapshot struct{ calls []Call }

// Snapshot precedes a Step that may stall.
func (s *State) Snapshot() Snapshot { return Snapshot{s.Calls()} }

// Revert follows a Step that has stalled: its answers wait again, and its calls are dropped. Their numbers stay used.
// A Snapshot is good for one call.
func (s *State) Revert(to Snapshot) { s.calls = to.calls }
