package logic

import (
	"cmp"
	"errors"
	"fmt"
	"sync"
	"time"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/dynamic"
	"github.com/overtime-server/overtime/game/script/internal/copying"
	"github.com/overtime-server/overtime/game/script/internal/declaration"
	"github.com/overtime-server/overtime/game/structs"
)

// The CPU time that one request may take. A tick that the owner has got through must not fail on a slower standby.
const (
	timeLimit       = time.Second
	replayTimeLimit = 4 * timeLimit
)

// An exchange collects a request, sends it, and carries out the response. It belongs to one goroutine.
type exchange struct {
	*program
	tenant   Tenant
	party    []string // see PlayerIDs
	settings []byte   // see Settings
	recent   *recent  // nil if the sessions get no state

	// What the handlers work on; each may be nil.
	script *script
	tick   *structs.Tick
	bot    *structs.Bot
	rand   *game.Rand

	replays    bool                  // another node may have got through this already
	readResult func(*copying.Reader) // of the last call

	session Session // nil until the first request
	*buffers
	waited time.Duration
	spent  time.Duration // by the calls that have taken long
}

// buffers is memory that an exchange needs only while it is in use.
type buffers struct {
	request copying.Writer
	calls   []call // of that request
	reader  copying.Reader
}

var allBuffers = sync.Pool{New: func() any { return new(buffers) }}

// call is one handler within a request.
type call struct {
	handler int
	player  uint32 // whose input it is; otherwise 0
}

// PlayerIDs implements Party.
func (x *exchange) PlayerIDs() []string { return x.party }

// Settings implements Party.
func (x *exchange) Settings() []byte { return x.settings }

// Withdrawn implements Party.
func (x *exchange) Withdrawn() bool {
	tracker := x.spender()
	return tracker != nil && tracker.Withdrawn != nil && tracker.Withdrawn(tracker.Current)
}

// begin begins a part of the request.
func (x *exchange) begin(op uint8) *copying.Writer {
	if x.buffers == nil {
		x.buffers = allBuffers.Get().(*buffers)
		x.reader.Sent = &x.request
		if x.Index > 0 {
			x.request.Uint8(opGame)
			x.request.Uint32(uint32(x.Index))
		}
	}
	x.request.Uint8(op)
	return &x.request
}

// call begins the call of a handler, whose arguments follow.
func (x *exchange) call(handler int, player uint32) {
	if player == 0 {
		x.begin(opCall).Uint32(uint32(handler))
	} else {
		x.begin(opInput).Uint32(player)
	}
	x.calls = append(x.calls, call{handler, player})
}

func (x *exchange) writeRand() {
	if x.rand != nil {
		writeRand(x.begin(opRand), x.rand)
	}
}

func writeRand(w *copying.Writer, r *game.Rand) {
	w.Uint64(r.Lo)
	w.Uint64(r.Hi)
}

// close ends the session, and discards what has not been sent.
func (x *exchange) close() {
	if x.session != nil {
		x.waited += x.session.Close()
	}
	if x.buffers != nil {
		x.request.Reset()
		x.calls, x.reader = x.calls[:0], copying.Reader{}
		allBuffers.Put(x.buffers)
	}
	x.session, x.buffers = nil, nil
}

// flush sends the request, and carries out its response. It returns the refusal of the last call, and panics if a
// handler has failed.
func (x *exchange) flush(last bool) (refusal error) {
	if x.session == nil {
		x.session = x.tenant(x)
	}
	limit, own := timeLimit, x.buffers
	if x.replays {
		limit = replayTimeLimit
	}
	defer func() { own.request.Bytes, own.calls = own.request.Bytes[:0], own.calls[:0] }()
	if nested, ok := x.session.(Nested); ok {
		return x.sendNested(nested, last)
	}
	reply, question, err := x.session.Request(x.request.Bytes, limit, last)
	for run := (response{exchange: x}); ; reply, question, err = x.session.Answer(x.request.Bytes) {
		if err != nil {
			run.leaveInput()
			panic(x.failure(err))
		}
		run.read(reply)
		if !question {
			run.leaveInput()
			return run.refusal
		}
	}
}

// failure returns the panic for a session's error, and blames the event that has caused it.
func (x *exchange) failure(err error) *dynamic.Failure {
	runaway, stopped := errors.AsType[Runaway](err)
	if !stopped {
		return &dynamic.Failure{Text: err.Error()}
	}
	i, what := runaway.Culprit()
	if i == progressCopying {
		x.blame(-1)
		return &dynamic.Failure{Text: "copying the state " + what, Runaway: true}
	}
	if i < 0 && len(x.calls) == 1 {
		i = 0
	}
	if i < 0 || i >= len(x.calls) {
		x.blame(-1)
		return &dynamic.Failure{Text: err.Error(), At: runaway.Position(), Runaway: true}
	}
	x.blame(i)
	x.spendOnSeat(i, timeLimit)
	h := &x.Handlers[x.calls[i].handler]
	at := cmp.Or(runaway.Position(), positionOf(h))
	return &dynamic.Failure{Text: "the handler " + h.Title() + " " + what, At: at, Runaway: true}
}

// positionOf returns where a handler is declared, or "".
func positionOf(h *declaration.Handler) string {
	if h.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", h.File, h.Line)
}

// blame leaves the event of a call as the one in progress, or none if the index is negative. Any call but a queued
// input is in progress anyway.
func (x *exchange) blame(call int) {
	switch {
	case x.script == nil:
	case call < 0:
		x.script.host.During(0)
	case x.calls[call].player != 0:
		x.script.host.During(x.calls[call].player)
	}
}

// spender returns the tracker of a tick whose time the match's owner wants to know, or nil.
func (x *exchange) spender() *cause.Tracker {
	if x.tick == nil {
		return nil
	}
	tracker := cause.Of(x.tick.Tick)
	if tracker == nil || tracker.Spend == nil || !tracker.New {
		return nil
	}
	return tracker
}

// spendOnSeat is spend if the call is for a player's join or new name, which has the allowance of their input. The
// owner charges only commands and input by itself when they are stopped.
func (x *exchange) spendOnSeat(call int, took time.Duration) {
	tracker := x.spender()
	if tracker == nil || x.calls[call].player != 0 {
		return
	}
	if id := tracker.Current; id.Kind == cause.Join || id.Kind == cause.Presence {
		tracker.Spend(cause.ID{Kind: cause.Input, Player: id.Player}, int64(took))
	}
}

// spend tells the match's owner how long the call for a player's event has taken. That may panic.
func (x *exchange) spend(call uint32, took time.Duration) {
	x.spent += took
	tracker := x.spender()
	if tracker == nil {
		return
	}
	if player := x.calls[call].player; player != 0 {
		tracker.Spend(cause.ID{Kind: cause.Input, Player: player}, int64(took))
	} else if tracker.Current.Kind == cause.Command {
		tracker.Spend(tracker.Current, int64(took))
	} else {
		x.spendOnSeat(int(call), took)
	}
}

// response is the reading of one response.
type response struct {
	*exchange
	refusal error
	restore func() // not nil while the effects are those of an input
}

// read carries out a part of the response. If that is a question, it leaves the answer in place of the request.
func (r *response) read(reply []byte) {
	r.reader.Bytes, r.request.Bytes = reply, r.request.Bytes[:0]
	for len(r.reader.Bytes) > 0 {
		r.item(r.reader.Uint8())
	}
}

func (r *response) leaveInput() {
	if r.restore != nil {
		r.restore()
		r.restore = nil
	}
}

func (r *response) item(item uint8) {
	in := &r.reader
	switch item {
	case itemInput:
		r.leaveInput()
		if player := in.Uint32(); player != 0 {
			r.restore = r.script.host.During(player)
		}
	case itemRand:
		r.rand.Lo = in.Uint64()
		r.rand.Hi = in.Uint64()
	case itemState:
		r.State.Read(in, r.script.state)
	case itemUsedRun:
		(*r.recent)[in.Uint32()].wasted = 0
	case itemBots:
		r.script.known.bots = new(in.Uint32())
	case itemResult:
		r.readResult(in)
	case itemRefusal:
		r.refusal = errors.New(in.String())
	case itemWorldFull:
		r.refusal = game.ErrWorldFull
	case itemSpent:
		r.spend(in.Uint32(), time.Duration(in.Uint32())*time.Microsecond)
	case itemMisfit:
		r.script.host.Misfit(in.String())
	case itemSaveRemoved:
		r.script.host.SaveRemoved(in.Uint32(), readNew(r.save, in))
	case itemSaveAdded:
		r.script.host.SaveAdded(in.Uint32())
	case itemThrown:
		r.leaveInput()
		call := int(int32(in.Uint32()))
		r.blame(call)
		f := &dynamic.Failure{Text: in.String()}
		f.At = in.String()
		if f.At == "" && call >= 0 { // what is no Error has no stack
			h := &r.Handlers[r.calls[call].handler]
			f.Text, f.At = f.Text+", in the handler "+h.Title(), positionOf(h)
		}
		panic(f)
	default:
		r.effect(item)
	}
}

// value reads the index of a type, and a value of it. The index 0 is nil.
func (r *response) value() any {
	t := r.Types[r.reader.Uint32()]
	if t == nil {
		return nil
	}
	return t.Value(readNew(t, &r.reader)).Interface()
}

func readNew(t *copying.Type, r *copying.Reader) unsafe.Pointer {
	p := t.New()
	t.Read(r, p)
	return p
}
