package loop

import (
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// Errors of a Reply, besides those of the game.
var (
	// ErrNotInvoked is wrapped if the game has not handled the invocation, which has had no effect.
	ErrNotInvoked = errors.New("the game did not handle the invocation")
	// ErrUnreleased means that the match left this node before the tick of the invocation was released. Another node
	// may continue with that tick.
	ErrUnreleased = errors.New("the match left this node before the invocation was confirmed")
)

// Reply is the outcome of Match.Invoke.
type Reply struct {
	Data []byte
	Err  error
	Tick uint32 // in which the match has handled the request; 0 if it has not
}

// heldReply is a Reply that waits for the release of its tick.
type heldReply struct {
	Reply
	to chan<- Reply
}

// Invoke hands the game a game.Invocation in the next tick, or in a later one behind many undone refusals; the bytes
// are copied. The channel gets one Reply, once that tick is released or the match has left. Its error is ErrOver if the
// match left before that tick. Errors are ErrSize, ErrOver and ErrBusy. Any goroutine.
func (m *Match) Invoke(method string, argument []byte) (<-chan Reply, error) {
	if len(method) > journal.MaxString || len(argument) > game.MaxCallData {
		return nil, ErrSize
	}
	reply := make(chan Reply, 1)
	if method == game.GrantService {
		reply <- Reply{Err: fmt.Errorf("%w: it has no method %s", ErrNotInvoked, method)}
		return reply, nil
	}
	data := append([]byte(method), argument...)
	return reply, m.put(item{kind: itemInvoke, number: uint32(len(method)), data: data, reply: reply})
}

// maxWaitingCalls bounds the invocations and grants that wait behind refusals. One that would have to wait as well is
// not handled, and Stats.InboxFull counts it.
const maxWaitingCalls = 1024

// method returns the name of an invocation's method.
func (it *item) method() string {
	if it.kind == itemGrant {
		return game.GrantService
	}
	return string(it.data[:it.number])
}

// hasMethod reports whether one of some invocations has the method of another.
func hasMethod(calls []item, it *item) bool {
	name := it.method()
	return slices.ContainsFunc(calls, func(other item) bool { return other.method() == name })
}

// call takes an invocation or a grant from the inbox. Those of one method keep their order.
func (p *planner) call(it *item) {
	switch {
	case !hasMethod(p.waitingCalls, it):
		p.takeCall(it)
	case len(p.waitingCalls) < maxWaitingCalls:
		p.waitingCalls = append(p.waitingCalls, *it)
	default:
		p.stats.InboxFull.Add(1)
		it.reply <- Reply{Err: fmt.Errorf("%w: %d calls wait behind refusals of %s that had to be undone",
			ErrNotInvoked, len(p.waitingCalls), p.waitingCalls[0].method())}
	}
}

// takeWaitingCalls takes them up to the first that the record has no room for.
func (p *planner) takeWaitingCalls() {
	p.waitingCalls = slices.DeleteFunc(p.waitingCalls, func(it item) bool {
		room := p.commandRoom()
		if len(it.data) > room.delayedBytes {
			room.delayed = 0
		}
		if room.delayed <= 0 {
			return false
		}
		p.takeCall(&it)
		room.delayed, room.delayedBytes = room.delayed-1, room.delayedBytes-len(it.data)
		return true
	})
}

func (p *planner) takeCall(it *item) {
	if it.kind == itemGrant {
		p.grant(it)
	} else {
		p.invoke(it, it.number, it.data)
	}
}

// withCalls returns the record's events with only the first n invocations, or all if n is 0. See holdReplies for the
// others.
func (p *planner) withCalls(events []journal.Event, n int) []journal.Event {
	if n == 0 || n >= len(p.invokers) {
		return events
	}
	return slices.DeleteFunc(slices.Clone(events), func(e journal.Event) bool {
		if e.Kind == journal.EventInvoke {
			n--
		}
		return e.Kind == journal.EventInvoke && n < 0
	})
}

// invoke adds the event for a call. Its data begins with so many bytes of the method's name.
func (p *planner) invoke(it *item, name uint32, data []byte) {
	if !p.core.head.Outbox {
		it.reply <- Reply{Err: fmt.Errorf("%w: the match began while a node ran an older release", ErrNotInvoked)}
		return
	}
	p.invokers = append(p.invokers, *it)
	p.event(journal.Event{Kind: journal.EventInvoke, Number: name, Data: data})
}

// noteInvocation applies a journal.EventInvoke.
func (c *Core) noteInvocation(e *journal.Event) error {
	if int64(e.Number) > int64(len(e.Data)) {
		return fmt.Errorf("tick %d: malformed invocation", c.tick)
	}
	c.cur.invocations = append(c.cur.invocations,
		game.Invocation{Method: string(e.Data[:e.Number]), Argument: e.Data[e.Number:]})
	return nil
}

// collectReplies keeps what a Step has replied. Errors are reduced to their texts: their methods are game logic, which
// may panic only in a tick.
func (c *Core) collectReplies() {
	for i, in := range c.cur.step.Invocations {
		if in.Err != nil {
			in.Err = errors.New(calls.Flatten(in.Err).Text)
		}
		c.cur.invocations[c.causes.At(cause.Invocations, i).Number] = in
		if !c.stalled() {
			c.cur.effects |= c.saves.KeepReceipt(c.savesTick(), &in)
		}
	}
}

// replyTo returns the outcome of an invocation of the last tick.
func (c *Core) replyTo(index int) Reply {
	in := &c.cur.invocations[index]
	why := "it has no method " + in.Method
	switch {
	case c.causes.Skips(methodID(index)):
		why = "it panicked, or its state grew too large"
	case c.stalled() || c.causes.Halted():
		why = "its game logic has failed, and the match waits for a fix"
	case !c.cur.stepped && c.paused:
		why = "the match is paused"
	case !c.cur.stepped && c.phase == Waiting:
		why = "the match waits for its first player"
	case !c.cur.stepped, c.cur.drained:
		why = "the round is over"
	case in.Err != nil:
		return Reply{Err: in.Err}
	case len(in.Reply) > game.MaxCallData:
		return Reply{Err: calls.LargeInvocationReply()}
	case in.Reply != nil:
		return Reply{Data: slices.Clone(in.Reply)}
	}
	return Reply{Err: fmt.Errorf("%w: %s", ErrNotInvoked, why)}
}

// holdReplies keeps the replies of the tick that was just applied until it is released. The calls that its record has
// been left without go back to wait.
func (m *Match) holdReplies() {
	taken := len(m.core.cur.invocations)
	m.plan.waitingCalls = slices.Insert(m.plan.waitingCalls, 0, m.plan.invokers[taken:]...)
	for i, it := range m.plan.invokers[:taken] {
		r := m.core.replyTo(i)
		r.Tick = m.core.tick
		m.replies = append(m.replies, heldReply{r, it.reply})
	}
	for key, i := range m.plan.offers {
		if refusal := m.core.pending.Refusal(key); refusal != "" { // see refuseOffers
			m.plan.decided[i].Err = calls.Error{Text: refusal, Kind: game.ErrCallRefused}
		}
	}
	m.replies, m.plan.invokers, m.plan.decided = append(m.replies, m.plan.decided...), nil, nil
}

// sendReplies sends the replies whose ticks have been released.
func (m *Match) sendReplies(released uint32) {
	if len(m.replies) == 0 {
		return
	}
	m.replies = slices.DeleteFunc(m.replies, func(r heldReply) bool {
		if r.Tick <= released {
			r.to <- r.Reply
		}
		return r.Tick <= released
	})
}

// failReplies answers all who still wait when the match leaves.
func (m *Match) failReplies() {
	m.sendReplies(m.released())
	for _, r := range m.replies {
		r.to <- Reply{Err: ErrUnreleased}
	}
	for _, it := range append(m.plan.invokers, m.plan.waitingCalls...) { // the former are of a tick that has failed
		it.reply <- Reply{Err: ErrOver}
	}
	m.plan.waitingCalls = nil
	for _, r := range m.plan.decided {
		r.to <- Reply{Err: ErrOver}
	}
	m.replies, m.plan.invokers, m.plan.decided = nil, nil, nil
}
