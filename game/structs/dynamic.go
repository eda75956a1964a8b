package structs

import (
	"reflect"
	"strconv"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

// Dynamic is [Rules.Game] for a game in another language. Games have no use for it, and its argument may change in any
// release.
func Dynamic(d dynamic.Rules[*Tick, *Bot]) game.Def {
	world := reflect.StructOf([]reflect.StructField{
		{Name: "State", Type: d.State}, {Name: "Extras", Type: reflect.TypeFor[extras]()},
	})
	r := &rules{
		Def: d.Def, Messages: d.Messages, Reveal: d.Reveal, Result: d.Result, InputDelay: d.InputDelay, Bot: d.Bot,
		state: d.State, extrasOffset: world.Field(1).Offset,
	}
	r.newWorld = func() (any, unsafe.Pointer, *extras) {
		s := reflect.New(world).UnsafePointer()
		return reflect.NewAt(d.State, s).Interface(), s, r.extrasOf(s)
	}
	r.newScript = func(m *match) *script {
		return &script{Script: d.NewScript(m.state, &m.tick, m), match: m}
	}
	for i := range d.Handlers {
		scripted{r, &d.Handlers[i], i}.declare()
	}
	return r.game()
}

// DynamicDecode decodes what a player has sent, as strictly as a command. Games have no use for it.
func DynamicDecode(data []byte, v any) error { return decodeJSON(data, v) }

func (r *rules) extrasOf(state unsafe.Pointer) *extras {
	return (*extras)(unsafe.Add(state, r.extrasOffset))
}

// script is the dynamic.Script of a match. It is nil for a game in Go, for which sync, settle and loaded do nothing.
type script struct {
	dynamic.Script
	match   *match
	input   unsafe.Pointer  // memory for one
	players []uint32        // see seated; nil after a Step or a load
	locator dynamic.Locator // of PlayerSave, from its first use
}

func (s *script) sync() {
	if s != nil {
		s.Sync()
	}
}

func (s *script) settle() {
	if s != nil {
		s.Settle()
	}
}

func (s *script) begin() {
	s.players = nil
	s.Begin()
}

func (s *script) loaded() {
	if s != nil {
		s.players = nil
		s.Changed()
	}
}

// Waited implements running.Match.
func (m *match) Waited() (nanoseconds int64) {
	if m.script == nil {
		return 0
	}
	return m.script.Waited()
}

// DoorTime implements running.Match.
func (m *match) DoorTime() (nanoseconds int64) {
	if m.script == nil {
		return 0
	}
	return m.script.DoorTime()
}

// Scripted implements running.Match.
func (m *match) Scripted() bool { return m.script != nil }

// Rewind implements dynamic.Host.
func (m *match) Rewind(t reflect.Type, player uint32, element unsafe.Pointer) {
	m.tick.rewind(t, player, element)
}

// RewindReadsState implements dynamic.Host; see viewerOf and noteSaw.
func (m *match) RewindReadsState(player uint32) bool {
	return m.isObserved() || m.layout.predictsNearby && m.layout.reportsPrediction() && m.tick.viewer.player != player
}

// scripted is one handler of a dynamic game.
type scripted struct {
	rules *rules
	*dynamic.Handler
	index int
}

func (h scripted) run(s unsafe.Pointer, c dynamic.Call) (any, error) {
	result, err := h.rules.extrasOf(s).script.Run(h.index, c)
	if e, ok := err.(dynamic.Malformed); ok && (h.Role == dynamic.Command || h.Role == dynamic.Method) {
		err = malformed{e.Cause}
	}
	return result, err
}

// try is run for a handler that has no result.
func (h scripted) try(s unsafe.Pointer, c dynamic.Call) error {
	_, err := h.run(s, c)
	return err
}

// do is run for a handler that cannot refuse.
func (h scripted) do(s unsafe.Pointer, c dynamic.Call) { _, _ = h.run(s, c) }

func (h scripted) number(s unsafe.Pointer) uint32 {
	result, _ := h.run(s, dynamic.Call{})
	return *result.(*uint32)
}

// declare adds the handler to the rules.
func (h scripted) declare() {
	r := h.rules
	join := func(s unsafe.Pointer, _ *Tick, p game.Player) { h.do(s, dynamic.Call{Subject: p}) }
	joinWith := func(s unsafe.Pointer, _ *Tick, p game.Player, options unsafe.Pointer) {
		h.do(s, dynamic.Call{Subject: p, Argument: options})
	}
	switch takesOptions := h.Argument != nil; {
	case h.Role == dynamic.Door && takesOptions:
		r.Options.door = func(s unsafe.Pointer, v game.Visitor, options unsafe.Pointer) error {
			return h.try(s, dynamic.Call{Subject: v, Argument: options})
		}
		return
	case h.Role == dynamic.Join && takesOptions:
		r.Options.join = joinWith
		return
	case h.Role == dynamic.Joined && takesOptions:
		r.joinedWith = joinWith
		return
	}
	switch h.Role {
	case dynamic.Options:
		r.Options.typ, r.Options.defaults = h.Argument, h.Defaults
		r.Options.check, r.Options.choose = h.Check, h.Choose
	case dynamic.Listing:
		r.Def.Listing = func(m game.Match) []byte {
			result, _ := h.run(matchOf(m).state, dynamic.Call{})
			return *result.(*[]byte)
		}
	case dynamic.Settings:
		r.Settings = h.settings()
	case dynamic.Start:
		r.Start = func(s unsafe.Pointer, setup game.Setup) error { return h.try(s, dynamic.Call{Subject: setup}) }
	case dynamic.Loaded:
		r.Loaded = func(s unsafe.Pointer) { h.do(s, dynamic.Call{}) }
	case dynamic.Door:
		r.Door = func(s unsafe.Pointer, v game.Visitor) error { return h.try(s, dynamic.Call{Subject: v}) }
	case dynamic.Join:
		r.Join = join
	case dynamic.Joined:
		r.Joined = join
	case dynamic.Renamed:
		r.Renamed = join
	case dynamic.Leave:
		r.Leave = func(s unsafe.Pointer, _ *Tick, player uint32) { h.do(s, dynamic.Call{Number: player}) }
	case dynamic.Input:
		r.Input = h.input()
	case dynamic.Step:
		r.Step = func(s unsafe.Pointer, _ *Tick) { h.do(s, dynamic.Call{}) }
	case dynamic.Postpone:
		r.Postpone = func(s unsafe.Pointer, ticks uint32) { h.do(s, dynamic.Call{Number: ticks}) }
	case dynamic.NextDeadline:
		r.NextDeadline = h.number
	case dynamic.Topics:
		r.Topics = h.topics
	case dynamic.Bots:
		r.Def.Bots = func(m game.Match) int { return int(h.number(matchOf(m).state)) }
	case dynamic.Viewpoint:
		r.Def.Viewpoint = func(m game.Match, p game.Player, granted game.Viewpoint) game.Viewpoint {
			result, _ := h.run(matchOf(m).state, dynamic.Call{Subject: dynamic.Viewer{Player: p, Granted: granted}})
			return *result.(*game.Viewpoint)
		}
	case dynamic.Scores:
		r.Scores = func(s unsafe.Pointer, scores []game.Score) []game.Score {
			result, _ := h.run(s, dynamic.Call{})
			return append(scores, *result.(*[]game.Score)...)
		}
	case dynamic.Command:
		r.Commands = append(r.Commands, h.command())
	default:
		c := h.other()
		c.choose = h.Choose
		r.Handlers = append(r.Handlers, c)
	}
}

func (h scripted) settings() settingsCallback {
	n, err := describe(h.Argument, nameOf(h.Argument), nil)
	if err != nil {
		return settingsCallback{err: err}
	}
	decode := func(settings []byte) (unsafe.Pointer, error) {
		p := n.alloc()
		n.clone(p, h.Defaults)
		switch {
		case len(settings) == 0:
			return p, nil
		case inBrowser:
			return p, parsePublicSettings(settings, n, p)
		}
		return p, decodeJSON(settings, n.value(p).Addr().Interface())
	}
	return settingsCallback{
		typ: h.Argument,
		decode: func(settings []byte) (any, error) {
			p, err := decode(settings)
			return n.value(p).Interface(), err
		},
		apply: func(s unsafe.Pointer, settings []byte) error {
			p, err := decode(settings)
			if err == nil {
				err = h.try(s, dynamic.Call{Argument: p})
			}
			if err != nil {
				return settingsError{err}
			}
			return nil
		},
	}
}

func (h scripted) input() inputCallback {
	c, err := newControls(h.Argument)
	apply := func(s unsafe.Pointer, _ *Tick, player uint32, sample game.Input) {
		x := h.rules.extrasOf(s).script
		if x.input == nil {
			x.input = c.node.alloc()
		}
		c.decode(x.input, &sample)
		h.do(s, dynamic.Call{Number: player, Argument: x.input})
		if x.match.recovers() {
			x.Sync()
		}
	}
	return inputCallback{controls: c, apply: apply, err: err}
}

func (h scripted) command() callback {
	c := callback{trigger: onCommand, name: h.Name, argument: h.Argument, reply: h.Reply}
	c.spectators, c.duringPause = h.Spectators, h.DuringPause
	c.choose = h.Choose
	c.run = func(s unsafe.Pointer, _ *Tick, player uint32, data []byte) (any, error) {
		argument := reflect.New(h.Argument)
		if err := decodeArgument(data, argument.Interface(), h.HoldsJSON); err != nil {
			return nil, malformed{err}
		}
		return h.run(s, dynamic.Call{Number: player, Argument: argument.UnsafePointer()})
	}
	if x := h.Service; x != nil {
		c.awaits = &service{x.Name, x.Timeout, x.ReadOnly}
		c.passOn = new(answerCallback(x.Name, x.Request, h.Reply, nil))
		c.passOn.choose = x.Choose
	}
	return c
}

// answerCallback is Answer. handler may be nil.
func answerCallback(
	name string, request, reply reflect.Type, handler func(unsafe.Pointer, dynamic.Call) error,
) callback {
	answer := func(s unsafe.Pointer, t *Tick, a *game.Answer) (_ any, err error) {
		q, r := reflect.New(request), reflect.New(reply)
		failure := t.decodeAnswer(a, q.Interface(), r.Interface())
		if handler != nil {
			err = handler(s, dynamic.Call{Argument: q.UnsafePointer(), Reply: r.UnsafePointer(), Err: failure})
		}
		if err == nil && failure != nil {
			err = serviceFailed(name)
		}
		return r.Interface(), err
	}
	return callback{trigger: onService, name: name, argument: request, reply: reply, answer: answer}
}

// other returns an element of Rules.Handlers.
func (h scripted) other() callback {
	switch h.Role {
	case dynamic.Timer:
		return callback{trigger: onTimer, name: nameOf(h.Argument), argument: h.Argument, run: h.runStored}
	case dynamic.Method:
		c := h.command()
		c.trigger = onMethod
		return c
	case dynamic.Outcome:
		return callback{trigger: onOutcome, name: h.Name, argument: h.Argument, transfer: h.transfer}
	case dynamic.Arrival:
		return callback{trigger: onArrival, name: h.Name, argument: h.Argument, transfer: h.transfer}
	case dynamic.Receive:
		return callback{trigger: onGrant, name: h.Name, argument: h.Argument, run: h.runStored}
	case dynamic.GrantOutcome:
		return callback{trigger: onGrantOutcome, name: h.Name, argument: h.Argument, answer: h.grantOutcome}
	case dynamic.Published:
		return callback{trigger: onTopic, name: h.Name, argument: h.Argument, hear: h.hear}
	case dynamic.Answer:
		return answerCallback(h.Name, h.Argument, h.Reply, h.try)
	case dynamic.Migration:
		run := func(s unsafe.Pointer, _ *Tick, from game.Migration) { h.do(s, dynamic.Call{Subject: from}) }
		name := strconv.FormatUint(uint64(h.Version), 10)
		return callback{trigger: onMigration, name: name, migration: &migration{h.Version, run}}
	case dynamic.Sees:
		return callback{trigger: onSight, name: h.Name, argument: h.Argument, sees: h.sees}
	case dynamic.PlayerSave:
		if h.Convert != nil {
			registerConverter(h.Argument, h.Convert)
		}
		return callback{trigger: onSave, argument: h.Argument, locate: h.locate}
	}
	panic("structs: unknown role " + h.Role)
}

// runStored runs the handler of a timer or a grant.
func (h scripted) runStored(s unsafe.Pointer, t *Tick, player uint32, data []byte) (any, error) {
	value := reflect.New(h.Argument)
	if err := t.decode(data, value.Interface()); err != nil {
		return nil, err
	}
	return h.run(s, dynamic.Call{Number: player, Argument: value.UnsafePointer()})
}

func (h scripted) transfer(s unsafe.Pointer, t *Tick, encoded []byte, event any) {
	data := reflect.New(h.Argument)
	t.decodeTransfer(h.Name, encoded, data.Interface())
	h.do(s, dynamic.Call{Argument: data.UnsafePointer(), Subject: event})
}

func (h scripted) grantOutcome(s unsafe.Pointer, t *Tick, a *game.Answer) (any, error) {
	value := reflect.New(h.Argument)
	to := t.decodeSentGrant(a, value.Interface())
	h.do(s, dynamic.Call{Argument: value.UnsafePointer(), Subject: to, Err: a.Err})
	return nil, nil
}

func (h scripted) sees(s unsafe.Pointer, player uint32, element unsafe.Pointer) bool {
	x := h.rules.extrasOf(s).script
	return x.Sees(h.index, x.seated(), player, element)
}

// seated returns the players who have a seat.
func (s *script) seated() []uint32 {
	if s.players == nil {
		for _, x := range s.match.seats {
			s.players = append(s.players, x.Number)
		}
	}
	return s.players
}

func (h scripted) locate(s unsafe.Pointer, player uint32) any {
	x := h.rules.extrasOf(s).script
	x.Sync()
	if x.locator == nil {
		x.locator = h.NewLocator()
	}
	if save := x.locator(s, player); save != nil {
		return reflect.NewAt(h.Argument, save).Interface()
	}
	return nil
}

// nameOf returns the name of a type, also of one that is made at run time.
func nameOf(t reflect.Type) string { return dynamic.NameOf(t) }

// titleOf names any type in a message.
func titleOf(t reflect.Type) string {
	if name := nameOf(t); name != t.Name() {
		return name
	}
	return t.String()
}

// isDeclared reports whether a type has a name that a game has given it.
func isDeclared(t reflect.Type) bool { return t.PkgPath() != "" || nameOf(t) != t.Name() }
