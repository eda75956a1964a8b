package pending

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
)

// Package structs learns who has paid for a grant only after the handler that has sent it. So it completes the calls of
// its tick through cause.Calls, whose methods the first ones here implement. The node has not seen those calls yet.

// QueueGrant adds a grant beyond the limits of Call, and keeps its bytes. The caller bounds such grants.
func (s *State) QueueGrant(f Facts, call game.Call) Effects { return s.add(f, call) }

// RequestBytes returns the size of all requests.
func (s *State) RequestBytes() (n int) {
	for i := range s.calls {
		n += len(s.calls[i].Request)
	}
	return n
}

// ReplaceRequest changes the last call of a tick that has the request old, if there is one.
func (s *State) ReplaceRequest(tick uint32, old, request []byte) {
	for i := len(s.calls) - 1; i >= 0 && s.calls[i].Tick == tick; i-- {
		if bytes.Equal(s.calls[i].Request, old) {
			s.calls[i].Request = request
			return
		}
	}
}

// SetSender changes the request of the grant at an index, and returns that call. A world needs no payers, since no
// other match can take its saves.
func (s *State) SetSender(f Facts, index int, request []byte, payers []string) game.Call {
	call := &s.calls[index]
	call.Request = request
	if !f.Head.World {
		call.Payers = payers
	}
	return call.Call
}

// MarkPaid sets Call.Paid for the grant at an index.
func (s *State) MarkPaid(index int) { s.calls[index].Paid = true }

// MarkRefund sets Call.Refund and Call.Handled for the last call.
func (s *State) MarkRefund(handled bool) {
	last := &s.calls[len(s.calls)-1]
	last.Refund, last.Handled = true, handled
}

// MarkRepeat sets Call.Repeats for the last call.
func (s *State) MarkRepeat(attempt string) { s.calls[len(s.calls)-1].Repeats = attempt }

// SentGrantFrom reports whether a tick has sent a grant whose sender is unknown, or has one of some ids.
func (s *State) SentGrantFrom(tick uint32, ids []string) bool {
	return slices.ContainsFunc(s.calls, func(c Call) bool {
		g, ok := c.Grant()
		return ok && c.Tick == tick && (g.From == "" || slices.Contains(ids, g.From))
	})
}

// HasPayment reports whether a save may have paid for a grant that has no answer yet.
func (s *State) HasPayment(x Save) bool {
	return slices.ContainsFunc(s.calls, func(c Call) bool {
		g, ok := c.Grant()
		return ok && !c.answered() && !c.Paid && c.Tick <= x.Tick && (g.From == x.ID || slices.Contains(c.Payers, x.ID))
	})
}

// When a match ends, the refused grants that it still has are pending again, so that the store can rescue them. A power
// loss can undo that end. So a match that continues asks the store under the same keys before it acts on them.

func (f Facts) rescuesRefusals() bool {
	return f.has(behavior.RescuedRefusals) && (!f.Head.World || f.has(behavior.WorldGrants))
}

// refusedByStore reports whether a call is a grant whose refusal has a code, and so follows a stored payment.
func (c *Call) refusedByStore() bool {
	return c.Service == game.GrantService && c.status == callRefused && c.code != 0
}

// attempt returns the Repeats of a call that repeats this one.
func (c *Call) attempt() string { return fmt.Sprintf("%x-%d-%d", c.Owner, c.Number, c.Tick) }

// noteRefusal adds to an answer what the game needs to keep a refused grant.
func (s *State) noteRefusal(f Facts, call *Call, a *Answer) Effects {
	err, failed := a.Err.(calls.Error)
	if !failed || !call.refusedByStore() || !f.rescuesRefusals() {
		return 0
	}
	err.Attempt = call.attempt()
	a.Err = err
	s.lastRefusal = f.Tick
	return Sync
}

// UnhandledRefusals returns the grants that the store has refused since the last Step, as during a pause.
func (s *State) UnhandledRefusals() (list []Call) {
	for _, call := range s.calls {
		if call.refusedByStore() {
			call.Paid, call.stored = true, nil
			list = append(list, call)
		}
	}
	return list
}

// NeedsOwner reports whether ChangeOwner would send any grant again.
func (s *State) NeedsOwner(f Facts) bool {
	return f.rescuesRefusals() && len(s.UnhandledRefusals()) > 0
}

// LastAttempts returns the calls for the grants that the game keeps when its match ends. They wait for the sync of
// their refusals, or a power loss could bring back the refused calls besides them.
func (s *State) LastAttempts(tick uint32, kept []calls.KeptGrant) (list []Call) {
	known := map[string]bool{} // after a failed restore, the calls may be older than the game's state
	for i := range s.calls {
		known[s.calls[i].attempt()] = true
	}
	for k, g := range kept {
		if !known[g.Repeats] {
			list = append(list, Call{Call: g.Call, Number: s.lastCall + uint32(k) + 1, Tick: min(s.lastRefusal, tick),
				Paid: true, Refund: g.Refund, Repeats: g.Repeats})
		}
	}
	return list
}
