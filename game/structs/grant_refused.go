//go:build !wasip1

package structs

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// This file is what becomes of a refused grant in a game without a GrantOutcome for it.

// resendSeconds is how long a grant waits whose player has too many.
const resendSeconds = 60

// refundNote is the Note of the call of a grant with Refund, or whose payer SendFrom names.
const refundNote = "r"

// Grant is [game.Tick.Grant].
func (t *Tick) Grant(g game.Grant) error {
	t.match.noteSent(g)
	return t.Tick.Grant(g)
}

func (m *match) grantCall(g game.Grant, refund bool) game.Call {
	c := g.Call()
	if refund && m.amended(behavior.Refunds) {
		c.Note = []byte(refundNote)
	}
	return c
}

// sendGrant makes the call of a grant, or queues it while too many are pending.
func (m *match) sendGrant(g game.Grant, refund bool) {
	c := m.grantCall(g, refund)
	err := m.tick.Tick.Call(c)
	if err == nil {
		m.markRefund(c)
		return
	}
	waits := errors.Is(err, calls.ErrCrowded) && m.handler(onGrantOutcome, g.Kind) == nil &&
		m.amended(behavior.QueuedGrants)
	if !waits || !m.queueGrant(c) {
		m.tick.refuse(c, err)
	}
}

// markRefund follows the call of a grant. It lets the store make the refund, which then needs no running match.
func (m *match) markRefund(c game.Call) {
	if string(c.Note) != refundNote || !m.has(behavior.StoreRefunds) || m.recorder() == nil {
		return
	}
	g, _ := c.Grant()
	m.recorder().Calls.MarkRefund(m.handler(onGrantOutcome, g.Kind) != nil)
}

// handlerError returns an error as a handler gets it. A GrantOutcome that a new version of the game has added must not
// repeat a refund of the store.
func handlerError(err error) error {
	if journal.RefusalOf(err) == journal.RefusedRefunded {
		return errors.New(err.Error())
	}
	return err
}

// queueGrant reports false if the queue is full.
func (m *match) queueGrant(c game.Call) bool {
	b := &m.backlog
	if host := m.hostQueue(); host != nil {
		if b.requests == 0 {
			b.requests = host.RequestBytes()
		}
		if host.CallCount() >= game.MaxPendingWrites+maxTimers ||
			b.requests+len(c.Request) > calls.MaxPendingWriteData+maxWaitingBytes {
			return false
		}
		host.QueueGrant(c)
		m.markRefund(c)
		b.requests += len(c.Request)
		return true
	}
	if len(m.deferred.Refused) >= maxTimers || b.grants+len(c.Request) > maxWaitingBytes {
		return false
	}
	m.deferred.Refused = append(m.deferred.Refused, m.newRefusal(grantQueued, c, ""))
	b.grants += len(c.Request)
	return true
}

// hostQueue returns the host if it queues grants. Its node then has them when the match ends, and sees each from the
// tick of its payment on, to keep the paying saves. Without behavior.WorldGrants, that is only where a payment can
// fail. It returns nil while grants that were queued in an earlier format have to go first.
func (m *match) hostQueue() cause.Calls {
	r := m.recorder()
	if r == nil || !m.has(behavior.GrantPayments) || m.backlog.grants > 0 ||
		!m.has(behavior.WorldGrants) && (!m.rules.Def.Saves || !r.Calls.SharesSaves()) {
		return nil
	}
	return r.Calls
}

// sendQueuedGrants begins a Step, so that they go before its own.
func (m *match) sendQueuedGrants() {
	var rest []refusal
	for _, r := range m.deferred.Refused {
		if r.isQueued() {
			if m.backlog.grants == 0 && m.tick.Tick.Call(r.call()) == nil {
				m.markRefund(r.call())
				continue
			}
			m.backlog.grants += len(r.Request)
		}
		rest = append(rest, r)
	}
	m.deferred.Refused = rest
}

// rescueGrant refunds a refused grant, or keeps it until the store may take it. It reports whether it has.
func (m *match) rescueGrant(u *unhandled) bool {
	g, _ := u.Answer.Grant()
	why := m.refusalOf(u.err)
	refund := string(u.Answer.Note) == refundNote
	refundable := refund && g.From != "" && g.From != g.To
	crowded := why == journal.RefusedTooMany && !refundable
	switch {
	case !u.refused():
		return false
	case crowded, why == journal.RefusedNoKind:
		stepMayRefund := m.rules.Step != nil && !refund && !u.waited // it finds the refusal in Tick.Answers
		if stepMayRefund || !m.amended(behavior.RetriedGrants) {
			return false
		}
		if u.waited {
			m.resendGrant(g, refund, why, u.Attempt)
			break
		}
		refused, _ := errors.AsType[calls.Error](u.err)
		u.Attempt = refused.Attempt
		m.setAside(u, u.err)
		if crowded {
			m.recorder().RetryIn(m.tick.ticks(resendSeconds))
		}
	case refundable && m.amended(behavior.Refunds):
		m.tick.Log("grant returned to its sender", "grant", g.Kind, "from", g.From, "to", g.To, "err", u.err.Error())
		if why == journal.RefusedRefunded {
			break
		}
		g.To = g.From
		if why == journal.RefusedNoPlayer {
			g.From = "" // the node has stored the save that lacks the value
		}
		m.resendGrant(g, refund, why, "")
	default:
		return false
	}
	return true
}

// withoutRefunded hides the refusals that rescueGrant deals with from Rules.Step, which might refund them again.
func (m *match) withoutRefunded(answers []game.Answer) []game.Answer {
	refunded := func(a game.Answer) bool {
		g, ok := a.Grant()
		return ok && string(a.Note) == refundNote && g.From != "" && errors.Is(a.Err, game.ErrCallRefused) &&
			m.handler(onGrantOutcome, g.Kind) == nil
	}
	if !slices.ContainsFunc(answers, refunded) || !m.has(behavior.RefundedPayers) {
		return answers
	}
	return slices.DeleteFunc(slices.Clone(answers), refunded)
}

// resendGrant repeats or refunds a grant. Only the store's refusals have a code, and they follow a stored payment.
func (m *match) resendGrant(g game.Grant, refund bool, why journal.Refusal, attempt string) {
	if why == 0 || !m.has(behavior.GrantPayments) || m.recorder() == nil {
		m.sendGrant(g, refund)
		return
	}
	pending := m.recorder().Calls
	call := pending.CallCount()
	if attempt != "" { // the list in which it has waited is bounded
		c := m.grantCall(g, refund)
		pending.QueueGrant(c)
		m.markRefund(c)
	} else {
		m.sendGrant(g, refund)
	}
	if pending.CallCount() > call {
		pending.MarkPaid(call)
		pending.MarkRepeat(attempt)
	}
}

// KeptGrants tells package loop which grants rescueGrant would repeat if the match went on.
func (m *match) KeptGrants() (list []calls.KeptGrant) {
	for _, u := range m.allUnhandled() {
		if g, ok := u.Answer.Grant(); ok && u.Attempt != "" {
			refund := string(u.Answer.Note) == refundNote
			list = append(list, calls.KeptGrant{Call: g.Call(), Repeats: u.Attempt, Refund: refund})
		}
	}
	return list
}

// declineInvocation fails a method, or leaves a grant in the store.
func (m *match) declineInvocation(in *game.Invocation, why error) {
	in.Err = why
	if g, player, ok := in.Grant(); ok {
		m.notify(cause.Notice{Kind: cause.Waits, What: "grant " + g.Kind, Why: why.Error(), Player: player})
	}
}
