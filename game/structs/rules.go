package structs

import (
	"errors"
	"reflect"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// Rules defines a game whose state is the struct S. Every field except Def is optional. The functions are usually
// method expressions, such as (*Match).step. They are never called concurrently for the same state.
//
// In each tick, Join, Leave and the command handlers run first, in the order of their events. The handlers of answers,
// transfers, methods and timers follow, then Input for each player, and then Step. Finally, floats are rounded as their
// tags specify. All of these functions must be deterministic; see package game.
//
// Each round starts from a new state, except for the fields of S that have the tag round:"keep". A game with such a
// field, or with a command marked [Handler.DuringPause], also runs between its rounds, but without timers, Input and
// Step.
//
// If *S implements [game.Scorer], its scores are used for the admin API, leaderboards and ratings.
type Rules[S any] struct {
	// Def holds the game's name, version, tick rate and other properties. Kinds and New must be nil.
	Def game.Def

	// Settings applies the match's settings before Start; see [Settings].
	Settings SettingsHandler[S]

	// Start initializes the state for a round. It receives the zero state, apart from what Settings has set and the
	// fields kept from the previous round. Start also runs before a saved state is loaded, and in each predicting
	// client, where the seed differs. In those two cases no fields are kept. Loading overwrites the saved fields that
	// Start has set, also with the values of an earlier version; see Loaded.
	Start func(s *S, setup game.Setup) error

	// Loaded brings a saved state up to date, for example with this version's map or prices. It runs before everything
	// else in the first tick after a load. Servers load states at any time, and replicas at different ticks, so Loaded
	// must not change a state that is already up to date. With Def.Exact, gametest.Check verifies that.
	Loaded func(s *S)

	// Join is called when a player takes a seat, and for everybody at the start of a round. Spectators do not join.
	Join func(s *S, t *Tick, p game.Player)

	// Leave is called when a player who has joined leaves the match. It is not called for a lost connection while the
	// seat is held; see game.Player.Online and Tick.Events.
	Leave func(s *S, t *Tick, player uint32)

	// Commands lists the commands that players can send; see [Command], [Request] and [Await].
	Commands []Handler[S]

	// Handlers lists all other handlers: [Answer] for services, [Timer] for timers, [Handle] for methods, [Outcome] and
	// [Arrival] for transfers, and [Sees] for visibility.
	Handlers []Handler[S]

	// Input applies each player's input; see [Input].
	Input InputHandler[S]

	// Step advances the state by one tick.
	Step func(s *S, t *Tick)

	// NextDeadline lets matches hibernate while no player is connected; see [game.Sleeper]. It returns the first tick
	// at which Step would change the state without any event or input, or 0 if there is none. It can ignore timers. A
	// game that has timers, but neither Input nor Step, hibernates without it.
	NextDeadline func(s *S) uint32

	// Messages holds one value of each named type that the game passes to Tick.Send. Clients identify a message by the
	// name of its type in lower camel case.
	Messages []any

	// Result is a value of the type that the game passes to Tick.End and Tick.Finish. It is used to generate the
	// clients' types.
	Result any

	// Look sets the players' viewpoints for lists tagged near, by calling from for each. By default, a player's
	// viewpoint is the shown element that has a position and their number in its player field. Player 0 sets the
	// viewpoint of everybody who has none, such as spectators. Look must not change s.
	Look func(s *S, from func(player uint32, x, y float64))

	// Bot controls a bot. It is called once per state frame, with the part of the state that the bot's player receives.
	// If it is nil, bots send random input.
	Bot func(view *S, b *Bot)
}

// Game returns the definition of the game. If the structs, tags or handlers are invalid, the definition's Err field
// names the problem and how to fix it. Servers and package gametest refuse such a definition.
func (r Rules[S]) Game() game.Def {
	def := r.Def
	p, err := r.prepare(&def)
	if err != nil {
		def.Err = err
		def.New = func(game.Setup) (game.Match, error) { return nil, err }
		return def
	}
	def.Kinds, def.New = p.layout.kinds, p.newMatch
	def.Atomic = true
	return def
}

// program is what all matches of a game share. It does not change after prepare.
type program[S any] struct {
	rules  Rules[S]
	layout *layout
	server
}

func (r *Rules[S]) prepare(def *game.Def) (p *program[S], err error) {
	switch {
	case def.Kinds != nil || def.New != nil:
		return nil, errors.New("structs.Rules: Def.Kinds and Def.New follow from the state; remove them")
	case r.Input.err != nil:
		return nil, r.Input.err
	case r.Settings.err != nil:
		return nil, r.Settings.err
	}
	p = &program[S]{rules: *r}
	if p.layout, err = compile(reflect.TypeFor[S](), r.Input.controls.columnName()); err != nil {
		return nil, err
	}
	return p, p.prepareServer(def)
}

// seat is a player who has joined. The state of a match includes them: rows for teams need their teams, and a player
// who has left is no longer in the tick.
type seat struct{ Number, Team uint32 }

// findSeat returns where a player is, or belongs, in seats that are sorted by number.
func findSeat(seats []seat, player uint32) (int, bool) {
	low, high := 0, len(seats)
	for low < high {
		if middle := (low + high) / 2; seats[middle].Number < player {
			low = middle + 1
		} else {
			high = middle
		}
	}
	return low, low < len(seats) && seats[low].Number == player
}

// world is what a match saves.
type world[S any] struct {
	state S
	seats []seat // ascending by number; nil after loading a state that has none

	deferred deferred
}

// match implements game.Match.
type match[S any] struct {
	world[S]
	*program[S]
	tick   Tick
	writer writer
	loaded bool // no tick has run since Load
}

func (p *program[S]) newMatch(setup game.Setup) (game.Match, error) {
	m := &match[S]{program: p}
	m.seats = []seat{}
	if setup.Hz == 0 {
		setup.Hz = p.rules.Def.WithDefaults().Hz
	}
	m.tick = Tick{Hz: setup.Hz, Dt: 1 / float64(setup.Hz), layout: p.layout, server: &p.server, deferred: &m.deferred}
	setup.Round = max(setup.Round, 1)
	if apply := p.rules.Settings.apply; apply != nil {
		if err := apply(&m.state, setup.Settings); err != nil {
			return nil, err
		}
	}
	if err := m.carryOver(setup.Previous); err != nil {
		return nil, err
	}
	if p.rules.Start != nil {
		if err := p.rules.Start(&m.state, setup); err != nil {
			return nil, err
		}
	}
	p.layout.root.round(unsafe.Pointer(&m.state), &m.writer.maps)
	if p.layout.predict {
		return &seer[S]{match: m}, nil
	}
	return m, nil
}

// Step implements game.Match.
func (m *match[S]) Step(t *game.Tick) {
	m.tick.Tick = t
	if m.loaded && m.rules.Loaded != nil {
		m.rules.Loaded(&m.state)
		m.layout.root.round(unsafe.Pointer(&m.state), &m.writer.maps) // as after Start
	}
	m.loaded = false
	for i := range t.Events {
		m.event(&t.Events[i])
	}
	m.runHandlers(t)
	if input := m.rules.Input.apply; input != nil && !t.Intermission {
		for i := range t.Players {
			if p := &t.Players[i]; !p.Spectator {
				sample, _ := t.Input(p.Number)
				input(&m.state, &m.tick, p.Number, sample)
			}
		}
	}
	if m.rules.Step != nil && !t.Intermission {
		m.rules.Step(&m.state, &m.tick)
	}
	m.answerRefused()
	m.layout.root.round(unsafe.Pointer(&m.state), &m.writer.maps)
	if m.seats == nil {
		m.seats = []seat{}
	}
	m.seats = m.seats[:0]
	for i := range t.Players {
		if p := &t.Players[i]; !p.Spectator {
			m.seats = append(m.seats, seat{p.Number, p.Team})
		}
	}
}

// seated reports whether a player has joined.
func (m *match[S]) seated(player uint32) bool {
	_, ok := findSeat(m.seats, player)
	return ok || m.seats == nil
}

// Rows implements game.Match.
func (m *match[S]) Rows(r *game.Rows) { m.writeRows(&m.writer, r) }

func (m *match[S]) writeRows(w *writer, r *game.Rows) {
	w.write(m.layout, unsafe.Pointer(&m.state), m.seats, r)
	if m.rules.Look != nil {
		m.rules.Look(&m.state, w.look)
	}
}

func (m *match[S]) current() any { return &m.state }

// State returns a pointer to the state of m, or nil if m is not a match of a game built by Rules[S]. It is meant for
// tests, which pass it the Match field of a gametest.Sim.
func State[S any](m game.Match) *S {
	if m, ok := m.(interface{ current() any }); ok {
		s, _ := m.current().(*S)
		return s
	}
	return nil
}

// seer is a match with predicted tables.
type seer[S any] struct {
	*match[S]
	initial *S // the state before the first See
	reader  reader
}

// PredictedRows is Rows for package predict, which needs only the predicted tables and those that they are in.
func (m *seer[S]) PredictedRows(r *game.Rows) {
	m.writer.predictedOnly = true
	defer func() { m.writer.predictedOnly = false }()
	m.writer.write(m.layout, unsafe.Pointer(&m.state), m.seats, r)
}

// See implements game.Seer. Hidden fields are as Start left them.
func (m *seer[S]) See(s *game.Sight) {
	if m.initial == nil {
		m.initial = new(S)
		*m.initial = m.state
	}
	m.writer.received = &m.reader.received
	m.reader.reset(m.layout, s.Revisions)
	m.reader.sight, m.reader.text, m.reader.reusesLists = s, s.Text, true
	for i := 0; i < len(s.Rows); i++ {
		switch r := &s.Rows[i]; {
		case int(r.Kind) >= len(m.layout.kinds):
		case m.reader.remembers(r.Kind):
			i = lastUpTo(s.Rows, i, r.ID|m.layout.bits.mask()) // the kind is in the high bits of the id
		default:
			m.reader.add(r.Kind, r.ID, r.Values)
		}
	}
	m.state = *m.initial
	state, root := unsafe.Pointer(&m.state), m.layout.root
	for _, t := range root.children {
		if len(m.reader.rows[root.parts[0].kind]) > 0 && (t.of.kind == reflect.Slice || t.of.kind == reflect.Map) {
			t.of.value(unsafe.Add(state, t.offset)).SetZero() // the reader replaces it, so it need not be copied
		}
	}
	m.layout.state.unshare(state)
	m.reader.read(m.layout, state)
}

// lastUpTo returns the index of the last row whose id is at most id. The row at low is such a row.
func lastUpTo(rows []game.SightRow, low int, id uint32) int {
	for high := len(rows) - 1; low < high; {
		if middle := (low + high + 1) / 2; rows[middle].ID <= id {
			low = middle
		} else {
			high = middle - 1
		}
	}
	return low
}
