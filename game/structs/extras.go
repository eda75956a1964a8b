//go:build !wasip1

package structs

import (
	"encoding/binary"
	"encoding/json"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/journal"
)

// The extras are saved straight from memory in every tick, so they are kept in the layout of the match's format. This
// file is all that knows the two layouts. Its accessors read either, and its constructors write the match's.
//
// From journal.Format8 on, everything has a field. Earlier formats lack the fields that are tagged since:"8". They have
// marked values (see journal.Marks), "@" and the date after the Type of a timer, and these:
const (
	unhandledType   = "$unhandled"                  // timer.Type of an event that waits
	refusedTransfer = "$transfer"                   // refusal.Service of a transfer
	queuedGrant     = "too many grants are pending" // refusal.Reason of a queued grant

	// noMigration is a release.Highest that means the same as 0, since migrations begin with version 2. But it has all
	// extras saved.
	noMigration = 1
)

// beforeFormat8 removes the fields that came with journal.Format8 from the node of an extra.
func (n *node) beforeFormat8() {
	n.fields = slices.DeleteFunc(n.fields, func(f field) bool { return f.tag.Get("since") == "8" })
	for _, f := range n.fields {
		f.beforeFormat8()
	}
	if n.kind == reflect.Slice {
		n.elem.beforeFormat8()
	}
}

// followHost begins a Step or a migration. A user's wrapper of the match hides UseFormat from its host.
func (m *match) followHost(t *game.Tick) {
	tracker := cause.Of(t)
	if tracker == nil {
		tracker = cause.Hidden(t)
	}
	if tracker != nil {
		m.UseFormat(tracker.Format)
	}
}

// UseFormat converts the extras. Package loop calls it when it changes the format of the match.
func (m *match) UseFormat(f journal.Format) {
	m.hostFormat = f
	d := &m.deferred
	if d.Format8 == (f >= journal.Format8) {
		return
	}
	d.Format8, m.census = !d.Format8, census{}
	for _, list := range [...][]timer{d.Timers, m.release.Timers} {
		for i, x := range list {
			if x.isUnhandled() {
				list[i] = m.newWaiting(x.Due, x.ID, *x.unhandled())
			} else {
				list[i] = m.newTimer(x.Due, x.ID, x.name(), x.data(), timerDetail{date: x.date()})
			}
		}
	}
	for i, r := range d.Refused {
		if r.kind() == transferRefused {
			d.Refused[i] = m.newTransferRefusal(r.transfer(), r.Reason)
		} else {
			d.Refused[i] = m.newRefusal(r.kind(), r.call(), r.Reason)
		}
	}
	if m.release.Highest == noMigration {
		m.release.Highest = 0
	}
	m.dropUnsaved()
}

// has reports whether the match has a behavior of journal.Format8 or a later one. Outside of a Step or a migration, it
// knows only the layout of the state, and so no later format.
func (m *match) has(b behavior.Behavior) bool {
	return m.deferred.Format8 && b.In(max(m.hostFormat, journal.Format8))
}

func (d *deferred) useLayoutOf(other *deferred) { d.Format8 = other.Format8 }

// savesAll reports whether the state needs the extras that a game without migrations or timers usually does without.
func (m *match) savesAll() bool {
	return m.release.Highest != 0 || m.deferred.Format8 && m.holdsEvents()
}

func (m *match) holdsEvents() bool {
	return len(m.release.Timers) > 0 || !m.defers && len(m.deferred.Timers)+len(m.deferred.Refused) > 0
}

// dropUnsaved forgets what Save would not write, and has it write all that waits.
func (m *match) dropUnsaved() {
	switch {
	case m.savesAll():
	case m.holdsEvents():
		m.release.Highest = noMigration
	case !m.defers:
		m.deferred = deferred{Format8: m.deferred.Format8}
	}
}

// timerDetail has the optional fields of a timer. A match may save 100,000 timers in a tick, so timer.Detail has them
// encoded: nothing if all are zero, and else a byte of flags, varints for date and player, and the marks.
type timerDetail struct {
	unhandled bool      // this is no timer of the game, but an event that waits its turn among them
	date      game.Time // 0 for a timer that counts ticks
	awaits    bool      // it waits for a yielded save; see saved_yielded.go
	player    uint32    // with awaits, whose save that is; else whose event has started the timer, or 0
	marks     journal.Marks
}

const (
	flagUnhandled = 1 << iota
	flagAwaits
)

func (d timerDetail) encode() string {
	if d == (timerDetail{}) {
		return ""
	}
	b := make([]byte, 1, 32)
	if d.unhandled {
		b[0] |= flagUnhandled
	}
	if d.awaits {
		b[0] |= flagAwaits
	}
	return string(d.marks.Append(binary.AppendUvarint(binary.AppendVarint(b, int64(d.date)), uint64(d.player))))
}

// detail returns zero for the fields that are damaged.
func (x timer) detail() timerDetail {
	if x.Detail == "" {
		return timerDetail{}
	}
	b := []byte(x.Detail[1:])
	date, n := binary.Varint(b)
	b = b[max(n, 0):]
	player, n := binary.Uvarint(b)
	marks := decodeMarks(x.Detail[len(x.Detail)-len(b)+max(n, 0):])
	return timerDetail{x.isUnhandled(), game.Time(date), x.awaitsSave(), uint32(player), marks}
}

func decodeMarks(encoded string) (marks journal.Marks) {
	if encoded != "" && encoded[0] != 0 {
		marks, _, _ = journal.CutMarks([]byte(encoded))
	}
	return marks
}

// newTimer returns a timer of the game, for a marked value.
func (m *match) newTimer(due, id uint32, name string, data []byte, d timerDetail) timer {
	x := timer{Due: due, ID: id, Type: name, Event: string(data)}
	if m.deferred.Format8 {
		x.Event, d.marks = journal.SplitMarks(x.Event)
		x.Detail = d.encode()
	} else if d.date != 0 {
		x.Type += "@" + strconv.FormatInt(int64(d.date), 10)
	}
	return x
}

func (x timer) isUnhandled() bool {
	return x.Type == unhandledType || x.Detail != "" && x.Detail[0]&flagUnhandled != 0
}

func (x timer) awaitsSave() bool { return x.Detail != "" && x.Detail[0]&flagAwaits != 0 }

// awaiting returns a timer that waits for a player's save, or does so no longer.
func (x timer) awaiting(awaits bool, player uint32) timer {
	if awaits || x.awaitsSave() {
		d := x.detail()
		d.awaits, d.player = awaits, player
		x.Detail = d.encode()
	}
	return x
}

// name returns the name of the type of a timer's event.
func (x timer) name() string {
	name, _, _ := strings.Cut(x.Type, "@")
	return name
}

// date returns 0 for a timer that counts ticks.
func (x timer) date() game.Time {
	if x.Due != noTick {
		return 0
	}
	if x.Detail != "" {
		return x.detail().date
	}
	_, text, _ := strings.Cut(x.Type, "@")
	date, _ := strconv.ParseInt(text, 10, 64)
	return game.Time(date)
}

// data returns the marked value of a timer's event.
func (x timer) data() []byte { return x.detail().marks.Attach([]byte(x.Event)) }

// waitingEvent is the JSON in the Event of a timer that isUnhandled.
type waitingEvent struct {
	unhandled
	Err *storedError `json:",omitempty"`

	// From journal.Format8 on.
	Marks, ReplyMarks journal.Marks   `json:",omitzero"`
	Refusal           journal.Refusal `json:",omitzero"`
}

func (m *match) newWaiting(due, id uint32, u unhandled) timer {
	x, w := timer{Due: due, ID: id, Type: unhandledType}, waitingEvent{unhandled: u, Err: storeError(u.err)}
	if m.deferred.Format8 {
		x.Type, x.Detail, w.Refusal = "", timerDetail{unhandled: true}.encode(), journal.RefusalOf(u.err)
		value, at := w.value()
		*value, w.Marks = calls.SplitMarks(*value, at)
		w.Answer.Reply, w.ReplyMarks = journal.SplitMarks(w.Answer.Reply)
	} else {
		w.Attempt = ""
	}
	data, _ := json.Marshal(w) // plain data
	x.Event = string(data)
	return x
}

// unhandled returns the event of a timer that isUnhandled. A damaged one has no trigger, and so no handler.
func (x timer) unhandled() *unhandled {
	var w waitingEvent
	if json.Unmarshal([]byte(x.Event), &w) != nil {
		return &unhandled{}
	}
	value, at := w.value()
	*value = calls.AttachMarks(*value, at, w.Marks)
	w.Answer.Reply, w.waited = w.ReplyMarks.Attach(w.Answer.Reply), true
	if w.Err != nil {
		w.err, w.Err.code = w.Err, w.Refusal
		if x.Type == unhandledType {
			w.Err.code = refusalInText(w.Err.Text)
		}
	}
	return &w.unhandled
}

// refusalInText is calls.RefusalInText. A queued grant that v0.5.0 took for a refused one waits like an unknown kind.
func refusalInText(text string) journal.Refusal {
	if strings.HasSuffix(text, queuedGrant) {
		return journal.RefusedNoKind
	}
	return calls.RefusalInText(text)
}

// refusalOf returns the code of a grant's error.
func (m *match) refusalOf(err error) journal.Refusal {
	if m.deferred.Format8 {
		return journal.RefusalOf(err)
	}
	return refusalInText(err.Error())
}

// newRefusal returns a call that is refused or queued. The latter has no reason.
func (m *match) newRefusal(kind refusalKind, c game.Call, reason string) refusal {
	r := refusal{Service: c.Service, Request: string(c.Request), Note: string(c.Note)}
	if kind != grantQueued {
		r.Reason = reason
	}
	if m.deferred.Format8 {
		plain, marks := calls.SplitMarks(c.Request, calls.ValueAt(c.Service, c.Request))
		r.Kind, r.Request, r.Marks = kind, string(plain), string(marks.Append(nil))
	} else if kind == grantQueued {
		r.Reason = queuedGrant
	}
	return r
}

func (m *match) newTransferRefusal(x game.Transfer, reason string) refusal {
	r := refusal{Service: refusedTransfer, Reason: reason}
	if m.deferred.Format8 {
		plain, marks := journal.SplitMarks(x.Data)
		x.Data, r.Service, r.Kind, r.Marks = plain, "", transferRefused, string(marks.Append(nil))
	}
	request, _ := json.Marshal(x) // plain data
	r.Request = string(request)
	return r
}

func (r refusal) kind() refusalKind {
	switch {
	case r.Kind != 0:
		return r.Kind
	case r.Reason == queuedGrant:
		return grantQueued
	case r.Service == refusedTransfer:
		return transferRefused
	}
	return callRefused
}

func (r refusal) isQueued() bool { return r.kind() == grantQueued }

func (r refusal) call() game.Call {
	request := []byte(r.Request)
	request = calls.AttachMarks(request, calls.ValueAt(r.Service, request), decodeMarks(r.Marks))
	return game.Call{Service: r.Service, Request: request, Note: []byte(r.Note)}
}

func (r refusal) transfer() (x game.Transfer) {
	_ = json.Unmarshal([]byte(r.Request), &x) // newTransferRefusal has encoded it
	x.Data = decodeMarks(r.Marks).Attach(x.Data)
	return x
}
