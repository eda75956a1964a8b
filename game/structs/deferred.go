//go:build !wasip1

package structs

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// This file runs Rules.Handlers: answers of services and methods.

// declareHandlers checks Rules.Handlers, and names the services in the definition.
func (p *program) declareHandlers(def *game.Def) error {
	p.timers, p.services = map[reflect.Type]string{}, map[string]reflect.Type{}
	def.Services, def.Arrivals = slices.Clip(def.Services), slices.Clip(def.Arrivals)
	def.Grants = slices.Clip(def.Grants)
	for _, h := range p.rules.Commands {
		if h.awaits != nil && p.handler(onService, h.awaits.Name) == nil {
			p.rules.Handlers = append(slices.Clip(p.rules.Handlers), *h.passOn)
		}
	}
	for i := range p.rules.Handlers {
		h := &p.rules.Handlers[i]
		path := fmt.Sprintf("%s %q", h.trigger, h.name)
		switch {
		case h.trigger == onCommand:
			return mistake(path, "move it from Rules.Handlers to Rules.Commands")
		case h.trigger == onTimer && (!isDeclared(h.argument) || !isCallName(h.name)):
			return mistake("timer "+titleOf(h.argument), "its event must have a named type, like Explode")
		case h.trigger == onMethod && !isCallName(h.name):
			return mistake(path, "a name has only "+callNameRule)
		case p.handler(h.trigger, h.name) != h:
			return mistake(path, "it has two handlers; remove or rename one")
		case h.spectators || h.duringPause:
			return mistake(path, "AllowSpectators and DuringPause are for commands; remove the call")
		case h.trigger == onSight:
			if err := p.layout.declareSees(h.argument, h.sees); err != nil {
				return err
			}
			continue
		case h.trigger == onMigration:
			if err := p.declareMigration(h.migration, path); err != nil {
				return err
			}
		case h.trigger == onSave:
			if err := p.declareSave(h, def); err != nil {
				return err
			}
		case h.trigger == onGrant:
			def.Grants = append(def.Grants, grantKind(h))
		case h.trigger == onTimer:
			p.timers[h.argument] = h.name
		case h.trigger == onOutcome:
			p.transfers = append(p.transfers, h.name)
		case h.trigger == onArrival:
			def.Arrivals = append(def.Arrivals, h.name)
		case h.trigger == onService:
			p.services[h.name], def.Services = h.argument, append(def.Services, h.name)
		}
		if err := errors.Join(checkJSON(h.argument, path, nil), checkJSON(h.reply, path, nil)); err != nil {
			return err
		}
	}
	return nil
}

// checkJSON reports a part of a type that does not survive its way through JSON. t may be nil.
func checkJSON(t reflect.Type, path string, outer []reflect.Type) error {
	if t != nil && hasMarker(t) {
		return outsideState(path, t)
	}
	if t == nil || encodesItself(t) || slices.Contains(outer, t) {
		return nil
	}
	switch outer = append(outer, t); t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return checkJSON(t.Elem(), path, outer)
	case reflect.Map:
		key := node{kind: t.Key().Kind()}
		if !key.isInteger() && key.kind != reflect.String && !encodesItself(t.Key()) {
			return mistake(path, "JSON has no "+titleOf(t)+"; use strings or integers as keys")
		}
		return checkJSON(t.Elem(), path, outer)
	case reflect.Func, reflect.Chan, reflect.Complex64, reflect.Complex128, reflect.UnsafePointer:
		return mistake(path, "JSON has no "+titleOf(t))
	case reflect.Struct:
		for f := range t.Fields() {
			if f.Name == "_" || f.Tag.Get("json") == "-" || !f.IsExported() && f.Tag.Get("save") == "-" {
				continue
			}
			if !f.IsExported() && (!f.Anonymous || f.Type.Kind() != reflect.Struct) {
				return mistake(path+": "+nameOf(t)+"."+f.Name, "it travels as JSON, which would lose it; export it")
			}
			if err := checkJSON(f.Type, path, outer); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *program) handler(r trigger, name string) *callback {
	for i := range p.rules.Handlers {
		if h := &p.rules.Handlers[i]; h.trigger == r && h.name == name {
			return h
		}
	}
	return nil
}

// decodeAnswer fills in as much as it can, and returns the error for the handler.
func (t *Tick) decodeAnswer(a *game.Answer, request, reply any) error {
	err := t.decode(a.Request, request)
	if a.Err != nil {
		return a.Err
	}
	if err == nil {
		err = t.decode(a.Reply, reply)
	}
	if err != nil {
		return fmt.Errorf("%w: service %s: %w", game.ErrCallUnknown, a.Service, err)
	}
	return nil
}

// ticks converts seconds to at least one tick. NaN is one tick.
func (t *Tick) ticks(seconds float64) uint32 {
	const slack = 1e-6 // so that 0.1 s at 30 Hz is 3 ticks
	if n := math.Ceil(float64(seconds*float64(t.Hz)) - slack); n >= 1 {
		return uint32(min(n, float64(math.MaxUint32-t.N)))
	}
	return 1
}

func (t *Tick) call(s service, request any, note []byte) {
	if t.server.services[s.Name] == nil && !slices.Contains(t.match.rules.Def.Services, s.Name) {
		panic("structs: service " + s.Name + " has no handler; add a structs.Answer for it to Rules.Handlers, " +
			"or its name to Def.Services")
	}
	c := game.Call{Service: s.Name, Note: note, ReadOnly: s.ReadOnly}
	if s.Timeout > 0 {
		c.Timeout = t.ticks(s.Timeout)
	}
	var err error
	if c.Request, err = t.encode(request, game.MaxCallData-len(note)); err != nil {
		err = errors.New("the request cannot be encoded as JSON, which has no NaN or infinity")
	} else {
		err = t.Tick.Call(c)
	}
	if err != nil {
		t.refuse(c, err)
	}
}

// refuse has the handler of a call told that it was refused at once.
func (t *Tick) refuse(c game.Call, err error) {
	reason := strings.TrimPrefix(err.Error(), game.ErrCallRefused.Error()+": ")
	t.deferred.Refused = append(t.deferred.Refused, t.match.newRefusal(callRefused, c, reason))
}

// AwaitedBy implements game.Awaiter.
func (m *match) AwaitedBy(c game.Call) uint32 {
	if len(c.Note) < 4 || slices.Contains(m.rules.Def.Services, c.Service) {
		return 0
	}
	return binary.LittleEndian.Uint32(c.Note)
}

// await calls a service for a command. The note says whom to reply to: the player's number, and what follows the
// command's name. A client that waits is told {"pending":ID}, so that it does not give up.
func (t *Tick) await(s service, request any, player uint32, id []byte, awaited bool) {
	note := binary.LittleEndian.AppendUint32(nil, player)
	if awaited {
		text := game.CutText(string(id), maxCallID)
		note = append(append(note, '#'), text...)
		t.buffer = append(appendString(append(t.buffer[:0], `{"pending":`...), text), '}')
		t.Tick.Send(game.Own(player), t.buffer)
	}
	t.call(s, request, note)
}

// replyAwaited replies to the command that has made a call, if one has.
func (m *match) replyAwaited(a *game.Answer, reply any, err error) {
	if player := m.AwaitedBy(a.Call); player != 0 {
		id, awaited := strings.CutPrefix(string(a.Note[4:]), "#")
		m.reply(player, id, awaited, reply, err)
	}
}

// answerRefused tells the handlers of the calls that have been refused so far. Calls that they make and that are
// refused wait for the next tick, so that a handler which retries does not loop for ever.
func (m *match) answerRefused() {
	m.nameSenders() // of grants that may be in the list
	list := m.deferred.Refused
	m.deferred.Refused = nil
	for i, r := range list {
		if r.isQueued() {
			m.deferred.Refused = append(m.deferred.Refused, r)
			continue
		}
		// The Step of an intermission and that of the next round may share a tick.
		id := cause.ID{Kind: cause.Refusal, Number: uint32(2 * i)}
		if m.tick.Intermission {
			id.Number++
		}
		u := r.event()
		m.deliver(id, cause.Detail{Name: cmp.Or(r.Service, u.Name), Lost: r.Request}, u)
	}
}

func (r refusal) event() *unhandled {
	err := fmt.Errorf("%w: %s", game.ErrCallRefused, r.Reason)
	if r.kind() == transferRefused {
		return outcomeEvent(game.TransferResult{Transfer: r.transfer(), Err: err})
	}
	return answerEvent(game.Answer{Call: r.call(), Err: err})
}

func (m *match) invoke(in *game.Invocation) {
	if g, player, ok := in.Grant(); ok {
		m.receive(in, g, player)
		return
	}
	h := m.handler(onMethod, in.Method)
	if h == nil {
		return
	}
	in.Err = m.request(0, func() (err error) {
		in.Reply, err = m.runMethod(h, in.Argument)
		return err
	})
	if e, ok := in.Err.(malformed); ok {
		in.Err = fmt.Errorf("malformed argument: %w", e.cause)
	}
}

// runMethod returns the reply of a method as JSON.
func (m *match) runMethod(h *callback, argument []byte) ([]byte, error) {
	reply, err := h.run(m.state, &m.tick, 0, argument)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(reply)
	switch undone := m.has(behavior.UndoneRefusals); {
	case err != nil && !undone:
		return nil, errors.New("the method has run, but its reply cannot be encoded as JSON")
	case err != nil:
		return nil, errors.New("the method is undone, because its reply cannot be encoded as JSON")
	case len(data) > game.MaxCallData && undone:
		return nil, fmt.Errorf("the method is undone, because its reply has more than %d bytes", game.MaxCallData)
	}
	return data, nil
}

// runHandlers runs the handlers that are due in this tick.
func (m *match) runHandlers(t *game.Tick) {
	for i := range t.Answers {
		m.deliver(m.causes.At(cause.Answers, i), cause.Detail{}, answerEvent(t.Answers[i]))
	}
	if m.causes != nil {
		for _, a := range m.causes.Unanswered {
			m.replyAwaited(&a, nil, serviceFailed(a.Service))
		}
	}
	for i, r := range t.Transferred {
		m.deliver(m.causes.At(cause.Transferred, i), cause.Detail{}, outcomeEvent(r))
	}
	for i, a := range t.Arrivals {
		u := &unhandled{Trigger: onArrival, Name: a.Kind, Arrival: a}
		m.deliver(m.causes.At(cause.Arrivals, i), cause.Detail{}, u)
	}
	for i := range t.Invocations {
		in := &t.Invocations[i]
		if why := m.run(m.causes.At(cause.Invocations, i), cause.Detail{}, func() { m.invoke(in) }); why != 0 {
			m.declineInvocation(in, why)
		}
	}
	if !m.endRequests() {
		return
	}
	t.Answers = m.withoutRefunded(withoutDeclined(m.causes, cause.Answers, t.Answers))
	t.Transferred = withoutDeclined(m.causes, cause.Transferred, t.Transferred)
	t.Arrivals = withoutDeclined(m.causes, cause.Arrivals, t.Arrivals)
	m.deliverPublications(t.Publications)
	m.resumeAwaiting()
	if !m.roundIsOver() {
		m.fireTimers()
	}
	m.resumeEnd()
}

// RandomReply returns a well-formed reply of a service with random values, or nil. Package gametest answers with these.
func (m *match) RandomReply(service string, r *game.Rand) []byte {
	if h := m.handler(onService, service); h != nil {
		return h.randomJSON(h.reply, r)
	}
	return nil
}

// RandomInvocation returns a method with a random argument, or "". Package gametest invokes these.
func (m *match) RandomInvocation(r *game.Rand) (method string, argument []byte) {
	if !slices.ContainsFunc(m.rules.Handlers, func(h callback) bool { return h.trigger == onMethod }) {
		return "", nil
	}
	if h := &m.rules.Handlers[r.IntN(len(m.rules.Handlers))]; h.trigger == onMethod {
		return h.name, h.randomJSON(h.argument, r)
	}
	return "", nil
}

func (h *callback) randomJSON(t reflect.Type, r *game.Rand) []byte {
	v, types := reflect.New(t).Elem(), wireTypes{}
	if types.declare(t, "", nil) == nil { // else the zero value has to do
		types.randomize(v, r)
	}
	data, _ := json.Marshal(v.Interface()) // nil is a malformed value, which is worth trying too
	return h.chosen(data, r)
}

// chosen corrects random JSON for a dynamic game.
func (h *callback) chosen(data []byte, r *game.Rand) []byte {
	if h.choose == nil {
		return data
	}
	return h.choose(data, r)
}
