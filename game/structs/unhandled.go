//go:build !wasip1

package structs

import (
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// Answers, outcomes and arrivals may carry gold. This file takes each of them to its handler, to the default for a game
// without one, or to the waiting list, where it is due at once.

// unhandled has the event of one trigger.
type unhandled struct {
	Trigger  trigger
	Name     string
	Answer   game.Answer   `json:",omitzero"` // without its error
	Transfer game.Transfer `json:",omitzero"`
	Arrival  game.Arrival  `json:",omitzero"`

	// Attempt is the calls.Error.Attempt of a grant that waits to be repeated. From journal.Format8 on.
	Attempt string `json:",omitempty"`

	err    error
	waited bool
}

type storedError struct {
	Text             string
	Refused, Unknown bool

	code journal.Refusal
}

func storeError(err error) *storedError {
	if err == nil {
		return nil
	}
	return &storedError{
		Text: err.Error(), Refused: errors.Is(err, game.ErrCallRefused), Unknown: errors.Is(err, game.ErrCallUnknown),
	}
}

func (e *storedError) RefusalCode() journal.Refusal { return e.code }

func (e *storedError) Error() string { return e.Text }

func (e *storedError) Is(target error) bool {
	return target == game.ErrCallRefused && e.Refused || target == game.ErrCallUnknown && e.Unknown
}

func answerEvent(a game.Answer) *unhandled {
	u := &unhandled{Trigger: onService, Name: a.Service, Answer: a, err: a.Err}
	if g, ok := a.Grant(); ok {
		u.Trigger, u.Name = onGrantOutcome, g.Kind
	}
	u.Answer.Err = nil
	return u
}

func outcomeEvent(r game.TransferResult) *unhandled {
	return &unhandled{Trigger: onOutcome, Name: r.Kind, Transfer: r.Transfer, err: r.Err}
}

func (m *match) timerFor(u unhandled) timer {
	if u.Trigger != onGrantOutcome || string(u.Answer.Note) != refundNote || !m.amended(behavior.Refunds) {
		u.Answer.Note = nil // a player who waits is told now
	}
	m.deferred.LastTimer++
	return m.newWaiting(m.tick.N, m.deferred.LastTimer, u)
}

func (u *unhandled) refused() bool { return errors.Is(u.err, game.ErrCallRefused) }

// mayFail reports whether an event is a reply that is better replaced by an error than late: that of a call without an
// effect, or with a timeout.
func (u *unhandled) mayFail() bool {
	return u.err == nil && (u.Answer.ReadOnly || u.Answer.Timeout > 0)
}

// data returns the value that the game has sent, or gets with an arrival.
func (u *unhandled) data() []byte {
	field, at := u.value()
	return (*field)[at:]
}

// value returns the field that ends with the data, and the index at which that begins.
func (u *unhandled) value() (field *[]byte, at int) {
	switch u.Trigger {
	case onArrival:
		return &u.Arrival.Data, 0
	case onOutcome:
		return &u.Transfer.Data, 0
	}
	return &u.Answer.Request, calls.ValueAt(u.Answer.Service, u.Answer.Request)
}

func (u *unhandled) notice() cause.Notice {
	n := cause.Notice{What: fmt.Sprint(u.Trigger, " ", u.Name), Data: string(u.data())}
	if g, ok := u.Answer.Grant(); ok {
		n.Data = describeGrant(g)
	}
	return n
}

// describeGrant returns the value and the players of a grant, for the log.
func describeGrant(g game.Grant) string {
	text := string(g.Data) + " for " + g.To
	if g.From != "" {
		text += " from " + g.From
	}
	return text
}

// obstacle returns why this version cannot handle an event, or nil.
func (m *match) obstacle(u *unhandled) error {
	h := m.handler(u.Trigger, u.Name)
	if h == nil {
		if m.needsHandler(u) {
			return errNoHandler
		}
		return nil
	}
	if data := u.data(); len(data) > 0 {
		if err := m.readable(data, h.argument); err != nil {
			return err
		}
	}
	switch {
	case u.Trigger != onService || u.err != nil || u.mayFail():
		return nil
	case u.waited:
		return m.readable(u.Answer.Reply, h.reply)
	}
	return decodeStored(u.Answer.Reply, newOf(h.reply)) // this program has replied, perhaps with more than the game needs
}

// needsHandler reports whether something would be lost if an event had no handler.
func (m *match) needsHandler(u *unhandled) bool {
	switch def := &m.rules.Def; u.Trigger {
	case onEnd:
		return false
	case onService:
		return !slices.Contains(def.Services, u.Name)
	case onArrival, onOutcome:
		settled := u.Trigger == onOutcome && !u.refused() && !m.rolledBack()
		return !settled && !slices.Contains(def.Arrivals, u.Name) && calls.HasData(u.data())
	case onGrantOutcome: // a later version's value must not be sent on as one of this version
		h := m.handler(onGrant, u.Name)
		return u.err != nil && m.rolledBack() && (h == nil || m.readable(u.data(), h.argument) != nil)
	}
	return true
}

// deliver handles an event of this tick, or has it wait.
func (m *match) deliver(id cause.ID, d cause.Detail, u *unhandled) {
	d.Waits = m.handler(u.Trigger, u.Name) != nil && !u.mayFail()
	why := m.run(id, d, func() {
		if err := m.obstacle(u); err != nil && m.amended(behavior.WaitingEvents) {
			m.setAside(u, err)
		} else {
			m.handle(u)
		}
	})
	if m.waitsForSave(why) { // and so does a player who awaits it
		m.deferred.LastTimer++
		m.awaitSave(m.newWaiting(m.tick.N, m.deferred.LastTimer, *u), m.causes.DeclinedFor(id))
	} else if why != 0 {
		m.setAside(u, why)
	} else if m.causes.Skips(id) {
		m.replyAwaited(&u.Answer, nil, serviceFailed(u.Name))
	}
}

func (m *match) setAside(u *unhandled, why error) {
	if m.wait(m.timerFor(*u), u.notice(), why); !isUnsaved(why) {
		why = serviceFailed(u.Name)
	}
	m.replyAwaited(&u.Answer, nil, why)
	m.tellTravelers(u)
}

// handle runs the handler of an event.
func (m *match) handle(u *unhandled) {
	m.saves.event = u
	switch h := m.handler(u.Trigger, u.Name); {
	case u.Trigger == onEnd:
		m.tick.endNow(ending(u.Name), u.data())
	case h == nil:
		if m.causes != nil {
			m.causes.ForStep = true
		}
		m.handleByDefault(u)
		m.replyAwaited(&u.Answer, nil, serviceFailed(u.Name))
	case u.Trigger == onArrival:
		h.transfer(m.state, &m.tick, u.data(), u.Arrival)
	case u.Trigger == onOutcome:
		h.transfer(m.state, &m.tick, u.data(), game.TransferResult{Transfer: u.Transfer, Err: u.err})
	default:
		a := u.Answer
		a.Err, m.subject = handlerError(u.err), m.AwaitedBy(a.Call)
		reply, err := h.answer(m.state, &m.tick, &a)
		m.replyAwaited(&a, reply, err)
	}
}

// handleByDefault takes the place of a handler. Step may read the event too.
func (m *match) handleByDefault(u *unhandled) {
	def := &m.rules.Def
	listed := u.Trigger == onService && slices.Contains(def.Services, u.Name) ||
		(u.Trigger == onArrival || u.Trigger == onOutcome) && slices.Contains(def.Arrivals, u.Name)
	switch {
	case u.err == nil && (listed || u.Trigger == onGrantOutcome):
	case u.Trigger == onGrantOutcome && m.rescueGrant(u):
	case !listed && !u.waited && m.seemsRolledBack() && !m.amended(behavior.WaitingEvents):
		if len(m.release.Timers) < maxTimers {
			m.setWaiting(append(m.release.Timers, m.timerFor(*u)))
		}
	case u.Trigger == onGrantOutcome:
		g, _ := u.Answer.Grant()
		m.tick.Log("grant failed", "grant", g.Kind, "to", g.To, "err", u.err, "lost", string(g.Data), "from", g.From)
	case u.err != nil:
		m.tick.Log("call or transfer failed", "name", u.Name, "err", u.err)
		m.tellTravelers(u)
	}
}

// resume handles an event that has waited.
func (m *match) resume(u *unhandled) {
	if u.Attempt != "" && m.rescueGrant(u) { // even with a new handler: the store may have rescued it already
		return
	}
	left := func(player uint32) bool { return !m.seated(player) }
	if slices.ContainsFunc(u.Arrival.Players, left) || u.err != nil && slices.ContainsFunc(u.Transfer.Players, left) {
		n := u.notice()
		n.Kind, n.Why = cause.Lost, "transfer ended after one of its players had left"
		m.notify(n)
	}
	u.Arrival.Players = slices.DeleteFunc(u.Arrival.Players, left)
	m.handle(u)
}

// onlyUnhandled removes the game's own timers. Those end with their round, but answers and transfers do not.
func onlyUnhandled(timers []timer) []timer {
	return append([]timer(nil), slices.DeleteFunc(timers, func(x timer) bool { return !x.isUnhandled() })...)
}
