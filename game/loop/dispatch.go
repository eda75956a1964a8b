package loop

import (
	"encoding/binary"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
)

// This file has the entries of Pending that journal.Header.Outbox adds: how they are saved, and when the node sees
// them.

// outboxEvent applies an event that only a match with an outbox has.
func (c *Core) outboxEvent(e *journal.Event) error {
	switch e.Kind {
	case journal.EventAnswer:
		return c.noteAnswer(e)
	case journal.EventInvoke:
		return c.noteInvocation(e)
	case journal.EventOwner:
		r := reader{b: e.Data}
		c.progress.owner = r.u64()
		c.reopenRefusals()
	case journal.EventSpooled:
		c.progress.Events = slices.DeleteFunc(c.progress.Events, func(x Emitted) bool { return x.Tick <= e.Number })
		c.outboxChanged = true
	case journal.EventRetry:
		c.retry = retry(e.Number)
	case journal.EventOffer:
		return c.noteOffer(e)
	case journal.EventSettle:
		c.noteSettled(e)
	case journal.EventSync:
		c.mustSync = true
	case journal.EventRevived:
		c.revived = true
	}
	return nil
}

// NeedsSync reports whether the last tick has made a call with side effects, or has emitted an event on a node that
// delivers events. A node that keeps the match on its disk should then sync it.
func (c *Core) NeedsSync(deliversEvents bool) bool {
	return c.mustSync ||
		deliversEvents && len(c.EmittedAfter(c.tick-1))+len(eventsAfter(c.progress.Events, c.tick-1)) > 0
}

// Sync makes the next tick one for which NeedsSync is true, and after which there is a new Info. Errors are ErrOver
// and ErrBusy. Any goroutine.
func (m *Match) Sync() error { return m.put(item{kind: itemSync}) }

// Spooled confirms that the events of Info.Pending up to a tick are safe. Errors are ErrOver and ErrBusy. Any
// goroutine.
func (m *Match) Spooled(tick uint32) error { return m.put(item{kind: itemSpooled, number: tick}) }

// withOutbox returns p with the events and the unanswered calls after the last tick.
func (m *Match) withOutbox(p Pending) Pending {
	all := &m.core.progress
	p.Events, p.Calls, m.infos.delayed = append([]Emitted(nil), all.Events...), nil, false
	for _, call := range all.Calls {
		if m.core.delays(&call) {
			m.infos.delayed = true
		} else if !call.answered() {
			call.Inherited, call.stored = call.Owner != m.cfg.Owner, nil
			if p.Calls == nil {
				p.Calls = make([]Call, 0, len(all.Calls))
			}
			p.Calls = append(p.Calls, call)
		}
	}
	return p
}

// withArrivals is set in the saved number of events if the state of arrival.go follows it.
const withArrivals = 1 << 31

func (c *Core) appendOutbox(b []byte) []byte {
	le, p := binary.LittleEndian, &c.progress
	b = le.AppendUint32(le.AppendUint64(b, p.owner), p.lastCall)
	if c.arrivals.serial == 0 {
		b = le.AppendUint32(b, uint32(len(p.Events)))
	} else {
		b = c.arrivals.append(le.AppendUint32(b, uint32(len(p.Events))|withArrivals))
	}
	for _, e := range p.Events {
		b = append(le.AppendUint32(b, e.Tick), byte(e.Index))
		b = appendBytes(appendText(b, e.Name), e.Data)
	}
	b = le.AppendUint32(b, uint32(len(p.Calls)))
	var payers []string
	for i := range p.Calls {
		call := &p.Calls[i]
		b = le.AppendUint32(le.AppendUint32(le.AppendUint32(b, call.Number), call.Tick), call.Timeout)
		b = append(le.AppendUint64(b, call.Owner), flags(call.ReadOnly, call.Refund, call.Handled), byte(call.status))
		b = c.appendCallData(appendText(b, call.Service), call, &payers)
	}
	return b
}

// How a saved call has its Payers. The grants of a tick share theirs, which may be all players.
const (
	noPayers    = iota
	samePayers  // as the last call that has any
	ownPayers   // they follow
	alreadyPaid // it has none, and is Paid
	paidRepeat  // likewise, and its Repeats follows
)

// appendCallData keeps the last Payers that it has written in payers.
func (c *Core) appendCallData(b []byte, call *Call, payers *[]string) []byte {
	if !c.has(journal.Format8) {
		return appendBytes(appendBytes(appendBytes(b, call.Request), call.Note), call.reply)
	}
	request := call.storedRequest()
	reply, marks := journal.SplitMarks(call.reply)
	b = appendBytes(appendBytes(appendBytes(b, request.plain), call.Note), reply)
	b = append(marks.Append(request.marks.Append(b)), byte(call.code))
	switch {
	case call.Repeats != "":
		return appendText(append(b, paidRepeat), call.Repeats)
	case call.Paid:
		return append(b, alreadyPaid)
	case len(call.Payers) == 0:
		return append(b, noPayers)
	case slices.Equal(call.Payers, *payers):
		return append(b, samePayers)
	}
	*payers = call.Payers
	b = binary.LittleEndian.AppendUint32(append(b, ownPayers), uint32(len(call.Payers)))
	for _, id := range call.Payers {
		b = appendText(b, id)
	}
	return b
}

func (c *Core) loadCallData(r *reader, call *Call, payers *[]string) {
	call.Request, call.Note, call.reply = slices.Clone(r.bytes()), slices.Clone(r.bytes()), slices.Clone(r.bytes())
	if !c.has(journal.Format8) {
		return
	}
	call.Request = attachRequest(call.Service, call.Request, r.marks())
	call.reply, call.code = r.marks().Attach(call.reply), journal.Refusal(r.u8())
	switch r.u8() {
	case noPayers:
	case alreadyPaid:
		call.Paid = true
	case paidRepeat:
		call.Paid, call.Repeats = true, string(r.bytes())
	case samePayers:
		call.Payers = *payers
	case ownPayers:
		for n := r.count(4); n > 0; n-- {
			call.Payers = append(call.Payers, string(r.bytes()))
		}
		*payers = call.Payers
	default:
		r.bad = true
	}
}

func (c *Core) loadOutbox(r *reader) {
	p := &c.progress
	p.owner, p.lastCall, p.Events, p.Calls = r.u64(), r.u32(), nil, nil
	n := r.u32()
	if c.arrivals = (arrivals{}); n&withArrivals != 0 {
		c.arrivals = r.arrivals()
	}
	for n &^= withArrivals; n > 0 && !r.bad; n-- {
		e := Emitted{r.u32(), int(r.u8()), string(r.bytes()), slices.Clone(r.bytes()), c.arrivals.timeline()}
		if last := len(p.Events) - 1; last >= 0 && p.Events[last].Tick == e.Tick {
			e.Index = p.Events[last].Index + 1 // only its low byte is stored
		}
		p.Events = append(p.Events, e)
	}
	var payers []string
	for n := r.count(38); n > 0; n-- {
		call := Call{Number: r.u32(), Tick: r.u32(), Call: game.Call{Timeout: r.u32()}, Owner: r.u64()}
		set := r.u8()
		call.ReadOnly, call.Refund, call.Handled = set&1 != 0, set&2 != 0, set&4 != 0
		call.status, call.Service = callStatus(r.u8()), string(r.bytes())
		c.loadCallData(r, &call, &payers)
		r.bad = r.bad || call.status > callPanicked || call.Number > p.lastCall
		p.Calls = append(p.Calls, call)
	}
	r.bad = r.bad || len(p.Events) > maxOutboxEvents
}
