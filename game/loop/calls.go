package loop

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/journal"
)

// Call is a game.Tick.Call that waits for its answer. Its bytes must not be changed.
type Call struct {
	game.Call
	Number uint32 // in its match, from 1
	Tick   uint32 // in which it was made
	Owner  uint64 // Config.Owner in that tick; with Number, it identifies the call

	// Inherited is set in Info.Pending if an earlier owner made the call, so that the service may have run already.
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
	// it. Outside worlds, from journal.Format8 on.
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

func (c *Call) answer() game.Answer {
	if c.status == callReplied {
		return game.Answer{Call: c.Call, Reply: c.reply}
	}
	return game.Answer{Call: c.Call, Err: calls.Error{Text: string(c.reply), Kind: errorKinds[c.status], Code: c.code}}
}

func (c *Call) answered() bool { return c.status != callWaiting }

// Resolve gives a match the outcome of a call of Info.Pending; the bytes are copied. The game gets the text of err, and
// can tell whether it wraps game.ErrCallRefused or game.ErrCallUnknown. An answer to a call that is no longer pending
// is ignored. The refusal of a grant needs its code; see journal.RefusalOf.
// Errors are ErrOver and ErrBusy. Any goroutine.
func (m *Match) Resolve(number uint32, reply []byte, err error) error {
	if err == nil {
		err = calls.AdmitReply(reply)
	}
	status := callReplied
	if err != nil {
		flat := calls.Flatten(err)
		status, reply = max(callFailed, callStatus(slices.Index(errorKinds[:], flat.Kind))), []byte(flat.Text)
	}
	data := append([]byte{byte(status)}, reply...)
	return m.put(item{kind: itemCallAnswer, number: number, data: data, code: journal.RefusalOf(err)})
}

// Call implements game.Caller.
func (h host) Call(call game.Call) error {
	c := h.c
	if err := c.admitCall(&call); err != nil {
		c.remark("call refused", "service %s: %v", call.Service, err)
		return fmt.Errorf("%w: %w", game.ErrCallRefused, err)
	}
	call.Request, call.Note = slices.Clone(call.Request), slices.Clone(call.Note)
	c.addCall(call)
	return nil
}

func (c *Core) addCall(call game.Call) {
	c.progress.lastCall++
	c.progress.Calls = append(c.progress.Calls,
		Call{Call: call, Number: c.progress.lastCall, Tick: c.tick, Owner: c.progress.owner})
	c.outboxChanged, c.mustSync = true, c.mustSync || !call.ReadOnly
}

// ReplaceRequest implements cause.Calls.
func (h host) ReplaceRequest(old, request []byte) {
	pending := h.c.progress.Calls
	for i := len(pending) - 1; i >= 0 && pending[i].Tick == h.c.tick; i-- {
		if bytes.Equal(pending[i].Request, old) {
			pending[i].Request = request
			return
		}
	}
}

// SharesSaves implements cause.Calls.
func (h host) SharesSaves() bool { return !h.c.head.World }

// SetSender implements cause.Calls.
func (h host) SetSender(index int, request []byte, payers []string) {
	call := &h.c.progress.Calls[index]
	call.Request = request
	if h.SharesSaves() {
		call.Payers = payers
	}
	if g, _ := call.Grant(); len(call.Note) > 0 { // it has Refund
		h.c.remark("grant "+g.Kind+" names no sender", "use SendFrom to say who pays, and gets a refund")
	}
}

// MarkPaid implements cause.Calls.
func (h host) MarkPaid(index int) { h.c.progress.Calls[index].Paid = true }

// MarkRefund implements cause.Calls.
func (h host) MarkRefund(handled bool) {
	last := &h.c.progress.Calls[len(h.c.progress.Calls)-1]
	last.Refund, last.Handled = true, handled
}

// sentGrant reports whether the last tick has sent a grant.
func (c *Core) sentGrant() bool {
	pending := c.progress.Calls
	for i := len(pending) - 1; i >= 0 && pending[i].Tick == c.tick; i-- {
		if pending[i].Service == game.GrantService {
			return true
		}
	}
	return false
}

// hasPayment reports whether a save may have paid for a grant that has no answer yet.
func (c *Core) hasPayment(x Save) bool {
	return slices.ContainsFunc(c.progress.Calls, func(call Call) bool {
		g, ok := call.Grant()
		return ok && !call.answered() && !call.Paid && call.Tick <= x.Tick &&
			(g.From == x.ID || slices.Contains(call.Payers, x.ID))
	})
}

// CallCount implements cause.Calls.
func (h host) CallCount() int { return len(h.c.progress.Calls) }

// QueueGrant implements cause.Calls.
func (h host) QueueGrant(call game.Call) { h.c.addCall(call) }

// RequestBytes implements cause.Calls.
func (h host) RequestBytes() (n int) {
	for i := range h.c.progress.Calls {
		n += len(h.c.progress.Calls[i].Request)
	}
	return n
}

var errNoOutbox = errors.New("the match began while a node ran an older release of Overtime, or without a server")

func (c *Core) admitCall(call *game.Call) error {
	if !c.head.Outbox {
		return errNoOutbox
	}
	if calls.BuiltIn(call) && !c.head.HasStore() {
		return errors.New("grants and leaderboards require a store on every node")
	}
	return calls.Admit(&c.def, call, func(yield func(*game.Call) bool) {
		for i := range c.progress.Calls {
			if !yield(&c.progress.Calls[i].Call) {
				return
			}
		}
	})
}

// noteAnswer applies a journal.EventAnswer.
func (c *Core) noteAnswer(e *journal.Event) error {
	if len(e.Data) == 0 || callStatus(e.Data[0]) == callWaiting || callStatus(e.Data[0]) > callUnknown {
		return fmt.Errorf("tick %d: malformed answer", c.tick)
	}
	for i := range c.progress.Calls {
		if call := &c.progress.Calls[i]; call.Number == e.Number && !call.answered() {
			call.status, call.reply, c.outboxChanged = callStatus(e.Data[0]), slices.Clone(e.Data[1:]), true
			call.code = e.Refusal
			if call.Service == game.GrantService && !c.head.World { // a long queue may follow
				break
			}
		}
	}
	return nil
}

// expireCalls answers the calls whose timeout has passed.
func (c *Core) expireCalls() {
	for i := range c.progress.Calls {
		if call := &c.progress.Calls[i]; !call.answered() && call.Timeout > 0 && c.tick-call.Tick >= call.Timeout {
			call.status, call.reply, c.outboxChanged = callUnknown, []byte(calls.TimedOut(call.Service)), true
		}
	}
}

// awaitsAnswer reports whether an empty match should go on for the sake of a transfer or, for a minute, of a call.
func (m *Match) awaitsAnswer() bool {
	if m.core.awaitsTransfers() {
		return true
	}
	if len(m.core.progress.Calls) == 0 || m.lingered >= ticks(time.Minute, m.cfg.Hz) {
		return false
	}
	m.lingered++
	return true
}

// fail replaces an answer that the game has panicked on.
func (c *Call) fail() {
	c.status, c.reply = callPanicked, []byte("the game could not handle the answer of "+c.Service)
}

// A retry is the Number of a journal.EventRetry, which only v0.4.0 writes: what a tick leaves out when it is run again
// after a panic. Answers that are left out wait for the next tick.
type retry uint32

const (
	retryNone          retry = iota
	retryNoInvocations       // they fail
	retryOneAnswer           // the game gets only the first answer
	retryFailAnswer          // the first answer is replaced by an error; if it is that error, it is dropped
)

// takeAnswers is handAnswers, unless the record has a retry for answers.
func (c *Core) takeAnswers() []game.Answer {
	pending := &c.progress.Calls
	first := slices.IndexFunc(*pending, func(call Call) bool { return call.answered() })
	if first < 0 {
		return nil
	}
	call := &(*pending)[first]
	switch c.retry {
	case retryOneAnswer:
		answers := []game.Answer{call.answer()}
		*pending = slices.Delete(*pending, first, first+1)
		return answers
	case retryFailAnswer:
		if call.status == callPanicked {
			*pending = slices.Delete(*pending, first, first+1)
		} else {
			call.fail()
		}
		return nil
	}
	return c.handAnswers()
}

// A staller is a game.Match whose Step can fail or be skipped without a panic, as under overtime dev. The answers of
// such a Step are handed to the next one again, and its calls are dropped.
type staller interface {
	// Stalled reports whether the last Step has left the state as it was before.
	Stalled() bool
}

func (c *Core) stalled() bool {
	s, ok := c.world.(staller)
	return ok && s.Stalled()
}

// callsToRestore returns a copy of the pending calls, or nil if the next Step cannot stall.
func (c *Core) callsToRestore() []Call {
	if _, ok := c.world.(staller); !ok {
		return nil
	}
	return append([]Call{}, c.progress.Calls...)
}

// announceOwner makes the next record start a term of this node, in which calls get keys that no other term has. Ticks,
// call numbers and epochs can all repeat after a restore.
func (m *Match) announceOwner() {
	reopens := m.core.tracksRefusals() && len(m.core.unhandledRefusals()) > 0           // see reopenRefusals
	if m.core.head.Outbox && (len(m.cfg.Game.Services) > 0 || m.cfg.World || reopens) { // any world can send grants
		data := binary.LittleEndian.AppendUint64(nil, m.cfg.Owner)
		_ = m.put(item{kind: itemOwner, data: data}) // the inbox is empty
	}
}
