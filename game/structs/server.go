//go:build !wasip1

package structs

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"unsafe"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/dynamic"
)

const inBrowser = false

// server is the part of a program that prediction does without.
type server struct {
	stateFormats
	earlier    stateFormats // before journal.Format8
	defers     bool         // format has the extra deferred
	migrations []*migration // by version
	wire       wireTypes
	messages   map[reflect.Type]string // names
	arguments  map[string]reflect.Type // by command
	services   map[string]reflect.Type // requests, by service
	timers     map[reflect.Type]string // names of their events
	transfers  []string                // that the game sends
	saveTypes  *sync.Map               // pointers to the types of saves that the game has used, as keys
	playerSave *callback               // nil: the game has no PlayerSave
	firstSave  func() []byte           // see FirstSave
	kept       []field                 // of the state, from one round to the next

	savePlaces savePlaces // of a game in Go

	acceptsGrants bool // Def.Grants is not empty
}

func (p *program) prepareServer(def *game.Def) error {
	r := &p.rules
	p.saveTypes = new(sync.Map)
	if err := p.checkSendsAnything(); err != nil {
		return err
	}
	if p.layout.near && def.Near == (game.Interest{}) {
		return errors.New(def.Language.Choose(
			"a list is tagged near, but Def.Near is unset; set it like game.Interest{Cell: 800, Reach: 600}",
			"a list has .show('near'), but def.near is unset; set it like { cell: 800, reach: 600 }"))
	}
	if p.layout.near && len(p.layout.viewpoints) == 0 && r.Look == nil {
		return errors.New("a list is tagged near, but players have no viewpoint; " + p.viewpointAdvice())
	}
	if err := errors.Join(p.checkPrediction(), p.declareHandlers(def), p.declareRounds(def)); err != nil {
		return err
	}
	if err := p.declareTopics(def); err != nil {
		return err
	}
	if err := p.declareViews(def); err != nil {
		return err
	}
	p.acceptsGrants = len(def.Grants) > 0
	if err := p.declareFormats(); err != nil {
		return err
	}
	p.wire, p.messages, p.arguments = wireTypes{}, map[reflect.Type]string{}, map[string]reflect.Type{}
	if err := errors.Join(p.declareCommands(), p.declareMessages(), p.declareSettings(def)); err != nil {
		return err
	}
	if err := p.declareOptions(def); err != nil {
		return err
	}
	if r.Listing != nil {
		def.Listing = func(m game.Match) []byte { return matchOf(m).listing() }
	}
	if r.Result != nil {
		if err := p.wire.declare(reflect.TypeOf(r.Result), "Result", nil); err != nil {
			return err
		}
	}
	if r.Renamed != nil && !def.Renames {
		return fmt.Errorf("%s never runs without %s; set that",
			def.Language.Name("Rules.Renamed"), def.Language.Name("Def.Renames"))
	}
	if r.Door != nil {
		def.Door = func(m game.Match, v game.Visitor) error { return r.Door(matchOf(m).forDoor(), v) }
	}
	if r.Bot != nil {
		def.Brain = p.newBrain
	}
	def.ExtraAxes = def.ExtraAxes || len(r.Input.controls.fields)-r.Input.controls.buttons > game.NumAxes
	def.Unstarted = p.newUnstarted
	if r.newScript != nil && p.layout.state.isSavedWhole() { // in Go, Start may also fill variables of its package
		def.Blank = p.newBlank
	}
	def.TypeScript, def.TypeInfo = p.typeScript, p.typeInfo()
	def.ClientTypes, def.Collections = p.clientTypes, p.layout.state.hasCollection()
	return nil
}

// checkSendsAnything accepts a state without shown fields only if players get messages, replies or a result.
func (p *program) checkSendsAnything() error {
	r, root := &p.rules, p.layout.root
	replies := slices.ContainsFunc(r.Commands, func(h callback) bool { return h.reply != nil })
	if len(root.shown.members) == 0 && len(r.Messages) == 0 && !replies && r.Result == nil {
		return nothingShown(root.of, root.path)
	}
	return nil
}

// stateFormats save the extras as further fields of the state, so that states of Save and of Rules load into each
// other.
type stateFormats struct {
	format *format
	full   *format // with the extras that format lacks; see savesAll
}

func (p *program) declareFormats() (err error) {
	p.defers = len(p.timers)+len(p.services)+len(p.transfers) > 0 ||
		slices.ContainsFunc(p.rules.Handlers, func(h callback) bool { return h.trigger == onGrantOutcome })
	if p.stateFormats, err = p.newFormats(func(*node) {}); err != nil {
		return err
	}
	p.earlier, err = p.newFormats((*node).beforeFormat8)
	return err
}

// newFormats lets a function change the node of each extra.
func (p *program) newFormats(change func(*node)) (f stateFormats, err error) {
	extra := func(name string, t reflect.Type, offset uintptr) field {
		n, _ := describe(t, "", nil) // the type is supported
		change(n)
		return field{node: n, name: name, offset: p.rules.extrasOffset + offset}
	}
	full := *p.layout.state
	full.fields = append(slices.Clip(full.fields),
		extra("$seats", reflect.TypeFor[[]seat](), unsafe.Offsetof(extras{}.seats)),
		extra("$deferred", reflect.TypeFor[deferred](), unsafe.Offsetof(extras{}.deferred)),
		extra("$release", reflect.TypeFor[release](), unsafe.Offsetof(extras{}.release)))
	plain := full
	plain.fields = full.fields[:len(full.fields)-1]
	if !p.defers {
		plain.fields = full.fields[:len(full.fields)-2]
	}
	if f.format, err = newFormat(&plain, nameOf(plain.typ)); err != nil {
		return f, err
	}
	f.full, err = newFormat(&full, nameOf(full.typ))
	return f, err
}

func (p *program) declareCommands() error {
	var names callNames
	for _, h := range p.rules.Commands {
		path := fmt.Sprintf("command %q", h.name)
		switch {
		case h.trigger != onCommand && h.trigger != "":
			return mistake(fmt.Sprintf("%s %q", h.trigger, h.name), "move it from Rules.Commands to Rules.Handlers")
		case !isCallName(h.name):
			return mistake(path, "a command's name has only "+callNameRule)
		case p.arguments[h.name] != nil:
			return mistake(path, "it is declared twice; rename one")
		}
		if err := names.add(h.name, path); err != nil {
			return err
		}
		p.arguments[h.name] = h.argument
		if err := p.wire.declare(h.argument, path+": "+nameOf(h.argument), nil); err != nil {
			return err
		}
		if h.reply != nil {
			if err := p.wire.declare(h.reply, path+": "+nameOf(h.reply), nil); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *program) declareMessages() error {
	var names callNames
	for i, message := range p.rules.Messages {
		t := reflect.TypeOf(message)
		if t == nil || !isDeclared(t) || !isCallName(nameOf(t)) {
			return mistake(fmt.Sprintf("Messages[%d]", i), "a message is a value of a named type, like Hint{}")
		}
		name := dynamic.LowerCamel(nameOf(t))
		if slices.Contains(names, name) {
			return mistake(titleOf(t), "another message is also called "+name+"; rename one")
		}
		if err := names.add(name, titleOf(t)); err != nil {
			return err
		}
		p.messages[t] = name
		if err := p.wire.declare(t, nameOf(t), nil); err != nil {
			return err
		}
	}
	return nil
}

// declareSettings keeps all settings on the server but those that are tagged.
func (p *program) declareSettings(def *game.Def) error {
	h := p.rules.Settings
	if h.typ == nil {
		if def.PublicSettings == nil {
			def.PublicSettings = game.OnlySettings()
		}
		return nil
	}
	if def.PublicSettings != nil {
		return errors.New(`Def.PublicSettings follows from the settings' show:"all" tags; remove it`)
	}
	if err := p.wire.declare(h.typ, nameOf(h.typ), nil); err != nil {
		return err
	}
	public := slices.DeleteFunc(slices.Clone(p.wire[h.typ]), func(f wireField) bool { return f.show.words == 0 })
	for i, f := range public {
		public[i].omitEmpty = false // a client would take the default for a missing value
		if f.show.words&^(wordAll|wordBigint) != 0 {
			return worded(nameOf(h.typ)+"."+f.goName, `a setting is public, with show:"all", or has no show tag`,
				"a setting is public, with .show('all'), or has no .show()")
		}
		if !p.wire.isPlain(f.typ) {
			return mistake(nameOf(h.typ)+"."+f.goName,
				"a public setting cannot have its own JSON encoding; use a string")
		}
	}
	def.CompleteSettings = func(settings []byte) ([]byte, error) {
		v, err := h.decode(settings)
		if err != nil {
			return nil, err
		}
		return completeJSON(v)
	}
	def.PublicSettings = func(settings []byte) []byte {
		v, err := h.decode(settings)
		if err != nil {
			return nil // no match starts with them
		}
		return wireWriter{types: p.wire}.appendFields(nil, reflect.ValueOf(v), public)
	}
	return nil
}

func (m *match) event(e *game.Event) {
	switch i, seated := findSeat(m.seats, e.Player); e.Kind {
	case game.EventJoin:
		p := m.tick.Player(e.Player) // the zero Player if they have left again within this tick
		if p.Number == 0 || p.Spectator {
			return
		}
		if !seated && m.seats != nil {
			m.seats = slices.Insert(m.seats, i, seat{p.Number, p.Team})
		}
		m.join(p)
	case game.EventSave:
		if m.seated(e.Player) {
			m.renewSave(e.Player)
		}
	case game.EventRename:
		if p := m.tick.Player(e.Player); m.rules.Renamed != nil && p.Number != 0 && m.seated(p.Number) {
			m.rules.Renamed(m.state, &m.tick, p)
		}
	case game.EventLeave:
		if m.seated(e.Player) {
			m.leave(e.Player)
		}
		if seated {
			m.seats = slices.Delete(m.seats, i, i+1)
		}
	case game.EventCommand:
		if len(m.rules.Commands) > 0 { // otherwise Step may read commands of its own format
			m.command(e.Player, e.Data)
		}
	}
}

// forDoor returns the state for the door, which may be asked before the first Step of a loaded one.
func (m *match) forDoor() unsafe.Pointer {
	if m.loaded && m.rules.Loaded != nil {
		m.rules.Loaded(m.state)
	}
	return m.state
}

// Limits of what a reply repeats.
const (
	maxCallID = 32
	maxReason = 512
)

// command runs a command: its name, optionally # and the id of the call, a space, and the argument as JSON.
//
// The reply is {"id":ID,"value":...} or {"id":ID,"error":"..."}. Without an id, only an error is answered. Replies are
// reliable messages, which are part of the match's state, so they survive a failover.
func (m *match) command(player uint32, data []byte) {
	name, id, argument, awaited := splitCommand(data)
	h, err := m.commandOf(player, name)
	if len(argument) == 0 {
		argument = []byte("null")
	}
	if err == nil {
		err = m.request(player, func() error {
			reply, err := m.runCommand(h, player, argument)
			switch {
			case err != nil:
				return err
			case h.awaits != nil:
				m.tick.await(*h.awaits, reply, player, id, awaited)
			case !awaited || m.sendValue(player, string(id), reply):
			case m.has(behavior.UndoneRefusals):
				return errReplyUndone
			default:
				return errReplyLost
			}
			return nil
		})
	}
	if err != nil {
		m.reply(player, string(id), awaited, nil, err)
	}
}

// The errors for a reply that does not fit.
var (
	errReplyUndone = fmt.Errorf("the command is undone, because its reply has more than %d bytes", game.MaxSend)
	errReplyLost   = fmt.Errorf("the command was applied, but its reply has more than %d bytes", game.MaxSend)
)

func splitCommand(data []byte) (name, id, argument []byte, awaited bool) {
	head, argument, _ := bytes.Cut(data, []byte(" "))
	name, id, awaited = bytes.Cut(head, []byte("#"))
	return name, id, argument, awaited
}

func (m *match) runCommand(h *callback, player uint32, argument []byte) (any, error) {
	m.tick.sender = player
	defer func() { m.tick.sender = 0 }()
	reply, err := h.run(m.state, &m.tick, player, argument)
	if err == nil {
		m.noteSucceeded(h)
	}
	return reply, err
}

func (m *match) reply(player uint32, id string, awaited bool, reply any, err error) {
	if err == nil {
		if !awaited || m.sendValue(player, id, reply) {
			return
		}
		err = errReplyLost
	}
	t := &m.tick
	t.buffer = t.openReply(id)
	if why, _ := err.(cause.Reason); why == cause.Panicked { // or has made the state too large
		t.buffer = append(t.buffer, `"error":"the game did not handle the command","dropped":true`...)
	} else {
		t.buffer = appendString(append(t.buffer, `"error":`...), game.CutText(err.Error(), maxReason))
	}
	t.buffer = append(t.buffer, '}')
	t.Tick.Send(game.Own(player), t.buffer)
}

func (t *Tick) openReply(id string) []byte {
	return append(appendString(append(t.buffer[:0], `{"id":`...), game.CutText(id, maxCallID)), ',')
}

// sendValue sends the reply of a command. It reports false if that does not fit.
func (m *match) sendValue(player uint32, id string, reply any) bool {
	t := &m.tick
	t.buffer = append(t.messageWriter().append(append(t.openReply(id), `"value":`...), reflect.ValueOf(reply)), '}')
	if len(t.buffer) > game.MaxSend {
		return false
	}
	t.Tick.Send(game.Own(player), t.buffer)
	return true
}

// commandOf returns the handler of a command, if the player may send it now.
func (m *match) commandOf(player uint32, name []byte) (*callback, error) {
	for i := range m.rules.Commands {
		h := &m.rules.Commands[i]
		if h.name != string(name) {
			continue
		}
		if !h.spectators && !m.seated(player) {
			return nil, errors.New("spectators cannot send " + h.name)
		}
		if h.awaits != nil && !h.awaits.ReadOnly && m.isYielded(player) { // they might pay, and get nothing
			return nil, cause.SaveYielded
		}
		if h.awaits != nil && m.departs(player) { // the answer would come after they have left
			return nil, errors.New("you are moving to another match")
		}
		if m.roundIsOver() && !h.duringPause {
			return nil, errors.New("the round is over")
		}
		return h, nil
	}
	return nil, errors.New("unknown command: " + game.CutText(string(name), maxCallID))
}

// send sends {"type":NAME,"value":...}.
func (t *Tick) send(to game.Channel, message any) {
	t.buffer = append(t.openMessage(to, message), '}')
	t.Tick.Send(to, t.buffer)
}

// messageName returns the name of a message's type. v is the message without its pointer.
func (t *Tick) messageName(message any, v reflect.Value) string {
	name := ""
	if v.IsValid() {
		name = t.server.messages[v.Type()]
	}
	if name == "" {
		panic(fmt.Sprintf("structs: %T is not a message of this game; add a value of it to Rules.Messages", message))
	}
	return name
}

// ErrorMessage implements running.Match.
func (m *match) ErrorMessage(text string) []byte {
	return append(appendString([]byte(`{"id":"","error":`), text), '}')
}

// encodeFor returns the JSON of a result or an event, or nil for nil.
func (t *Tick) encodeFor(to audience, value any) []byte {
	if value == nil {
		return nil
	}
	return wireWriter{types: t.server.wire, to: to}.append(nil, reflect.ValueOf(value))
}

// Save implements game.Match.
func (m *match) Save(b []byte) []byte {
	m.script.sync()
	f := &m.stateFormats
	if !m.has(behavior.ExtrasInFields) {
		f = &m.earlier
	}
	if m.savesAll() {
		return f.full.save(b, m.state, &m.encoder)
	}
	return f.format.save(b, m.state, &m.encoder)
}

// Load implements game.Match.
func (m *match) Load(b []byte) error {
	m.beginLoad()
	switch {
	case isJSON(b):
		return Load(b, m.typed)
	case !m.hasOwnFields(b):
		m.foreign = bytes.Clone(b)
	}
	return m.rules.Def.Language.Explain(m.formatFor(b).load(b, m.state))
}

func (m *match) beginLoad() {
	m.script.loaded()
	m.seats, m.deferred, m.release, m.loaded, m.foreign = nil, deferred{}, release{}, true, nil
	m.saves, m.isolation = liveSaves{}, isolation{hostFormat: m.hostFormat}
}

// formatFor returns the format that loads a saved state.
func (s *server) formatFor(b []byte) *format {
	for _, f := range [...]*format{s.format, s.earlier.format, s.earlier.full} {
		if bytes.HasPrefix(b, f.header) {
			return f
		}
	}
	return s.full
}

// hasOwnFields reports whether a saved state has the fields of this version, with the same types.
func (s *server) hasOwnFields(b []byte) bool { return bytes.HasPrefix(b, s.formatFor(b).header) }

// Scores implements game.Scorer.
func (m *match) Scores(scores []game.Score) []game.Score {
	if m.rules.Scores != nil {
		return m.rules.Scores(m.state, scores)
	}
	if s, ok := m.typed.(game.Scorer); ok {
		return s.Scores(scores)
	}
	return scores
}

// RulesPackage returns the import path of the game, from which its prediction module is built.
func (m *match) RulesPackage() string { return m.layout.state.typ.PkgPath() }

// RandomCommand returns a well-formed command with random values, or nil. Package gametest sends these.
func (m *match) RandomCommand(r *game.Rand) []byte {
	if len(m.rules.Commands) == 0 {
		return nil
	}
	h := &m.rules.Commands[r.IntN(len(m.rules.Commands))]
	argument := reflect.New(h.argument).Elem()
	m.wire.randomize(argument, r)
	return append([]byte(h.name+"#1 "), h.chosen(m.wire.append(nil, argument), r)...)
}
