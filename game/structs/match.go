package structs

import (
	"errors"
	"reflect"
	"slices"
	"unsafe"

	"github.com/overtime-server/overtime/game"
)

// rules is Rules without its type parameter; the functions take a pointer to the state. Go compiles generic code again
// for every state type, so only what has to name that type is generic.
type rules struct {
	Def                game.Def
	Settings           settingsCallback
	Options            optionsCallback
	Listing            func(s unsafe.Pointer) any
	Start              func(s unsafe.Pointer, setup game.Setup) error
	Loaded             func(s unsafe.Pointer)
	Door               func(s unsafe.Pointer, v game.Visitor) error
	Join, Joined       func(s unsafe.Pointer, t *Tick, p game.Player)
	Renamed            func(s unsafe.Pointer, t *Tick, p game.Player)
	Leave              func(s unsafe.Pointer, t *Tick, player uint32)
	Commands, Handlers []callback
	Input              inputCallback
	Step               func(s unsafe.Pointer, t *Tick)
	NextDeadline       func(s unsafe.Pointer) uint32
	Topics             func(s unsafe.Pointer) []game.TopicKey
	Postpone           func(s unsafe.Pointer, ticks uint32)
	Messages, Reveal   []any
	Result             any
	Look               func(s unsafe.Pointer, from func(player uint32, x, y float64))
	Bot                func(view unsafe.Pointer, b *Bot)
	InputDelay         int
	Scores             func(s unsafe.Pointer, scores []game.Score) []game.Score // of a dynamic game

	joinedWith func(s unsafe.Pointer, t *Tick, p game.Player, options unsafe.Pointer) // Joined, of one with Options

	state        reflect.Type
	extrasOffset uintptr // in a world
	newWorld     func() (typed any, state unsafe.Pointer, _ *extras)
	newScript    func(*match) *script // nil for a game in Go
}

func (r *rules) game() game.Def {
	def := r.Def
	p, err := r.prepare(&def)
	if err = def.Language.Explain(err); err != nil {
		def.Err = err
		def.New = func(game.Setup) (game.Match, error) { return nil, err }
		return def
	}
	def.Kinds, def.New = p.layout.kinds, p.newMatch
	def.Atomic, def.Reversible = true, true
	return def
}

// program is what all matches of a game share. It does not change after prepare.
type program struct {
	rules  rules
	layout *layout
	server
}

func (r *rules) prepare(def *game.Def) (p *program, err error) {
	switch {
	case def.Kinds != nil || def.New != nil:
		return nil, errors.New("structs.Rules: Def.Kinds and Def.New follow from the state; remove them")
	case r.Input.err != nil:
		return nil, r.Input.err
	case r.Settings.err != nil:
		return nil, r.Settings.err
	}
	p = &program{rules: *r}
	if p.layout, err = compile(r.state, r.Input.controls.columnName()); err != nil {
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

// extras is what a match saves besides the game's state.
type extras struct {
	seats []seat // ascending by number; nil after loading a state that has none

	deferred deferred
	release  release

	script *script // not saved; here, handlers find it from the state
}

// match implements game.Match.
type match struct {
	state   unsafe.Pointer // to a world
	typed   any            // the same pointer, as that to the game's state
	*extras                // of that world
	*program
	isolation
	observation
	setup     game.Setup // without the state of the previous round
	tick      Tick
	writer    writer
	saves     liveSaves
	encoder   encoder // for Save
	loaded    bool    // Rules.Loaded has yet to run
	unstarted bool    // see game.Def.Unstarted
	foreign   []byte  // the state that was just loaded, if it has other fields than this version's

	viewWriter *writer // nil until a viewpoint needs rows
}

// blankMatch returns a match with the zero state.
func (p *program) blankMatch(setup game.Setup) *match {
	m := &match{program: p}
	m.typed, m.state, m.extras = p.rules.newWorld()
	m.seats, m.release.Highest = []seat{}, p.lastMigration()
	m.tick = Tick{Hz: setup.Hz, Dt: 1 / float64(setup.Hz), layout: p.layout, server: &p.server, deferred: &m.deferred}
	m.tick.match = m
	if p.rules.newScript != nil {
		m.script = p.rules.newScript(m)
	}
	if !inBrowser {
		m.setup = setup
		m.setup.Previous = nil
	}
	return m
}

func (p *program) completeSetup(setup game.Setup) game.Setup {
	if setup.Hz == 0 {
		setup.Hz = p.rules.Def.WithDefaults().Hz
	}
	setup.Round = max(setup.Round, 1)
	return setup
}

func (p *program) newMatch(setup game.Setup) (game.Match, error) {
	setup = p.completeSetup(setup)
	m := p.blankMatch(setup)
	if apply := p.rules.Settings.apply; apply != nil {
		if err := apply(m.state, setup.Settings); err != nil {
			return nil, err
		}
	}
	if err := m.carryOver(setup.Previous); err != nil {
		return nil, err
	}
	if p.rules.Start != nil {
		if err := p.rules.Start(m.state, setup); err != nil {
			return nil, err
		}
	}
	p.layout.root.round(m.state, &m.writer.maps)
	return m.withPrediction(), nil
}

// withPrediction returns the match as a game.Seer if it has predicted tables.
func (m *match) withPrediction() game.Match {
	if !m.layout.predict {
		return m
	}
	if m.layout.predictsNearby {
		m.writer.lags = map[uint32]float32{}
	}
	return &seer{match: m, reader: reader{made: map[uint32]uint32{}}}
}

// Step implements game.Match.
func (m *match) Step(t *game.Tick) {
	m.tick.Tick, m.tick.viewer.player = t, 0
	m.followHost(t)
	if m.loaded {
		m.foreign = nil
		m.dropUnsaved()
		m.runLoaded()
		m.findLiveSaves()
	}
	if t.N >= m.release.Until {
		m.release.Until = 0
	}
	if m.script != nil {
		m.script.begin()
		defer m.script.End()
	}
	runs := m.handleEvents(t)
	if runs {
		m.advance(t)
	}
	if m.abandoned() {
		return
	}
	m.script.settle()
	if m.beforeRounding() {
		m.layout.root.round(m.state, &m.writer.maps)
	}
	if !runs {
		return // a player whose leave waits for a fix stays seated until then
	}
	unjoined := m.unjoined(t)
	if m.seats == nil {
		m.seats = []seat{}
	}
	m.seats = m.seats[:0]
	for i := range t.Players {
		if p := &t.Players[i]; !p.Spectator && !slices.Contains(unjoined, p.Number) {
			m.seats = append(m.seats, seat{p.Number, p.Team})
		}
	}
	m.endStep()
}

func (m *match) runLoaded() {
	if m.rules.Loaded != nil {
		m.rules.Loaded(m.state)
		m.layout.root.round(m.state, &m.writer.maps) // as after Start
	}
	m.loaded = false
}

// advance is the part of a tick that follows its events.
func (m *match) advance(t *game.Tick) {
	m.runHandlers(t)
	if m.abandoned() {
		return
	}
	m.imageSaves()
	if m.rules.Input.apply != nil && !m.roundIsOver() {
		for i := range t.Players {
			if p := &t.Players[i]; !p.Spectator {
				m.input(p.Number, m.rules.Input.controls.sample(t, p.Number))
			}
		}
	}
	if m.rules.Step != nil && !m.roundIsOver() {
		m.runStep()
	}
	m.script.settle() // queued input may make calls
	m.answerRefused()
}

// seated reports whether a player has joined.
func (m *match) seated(player uint32) bool {
	_, ok := findSeat(m.seats, player)
	return ok || m.seats == nil
}

// Rows implements game.Match.
func (m *match) Rows(r *game.Rows) { m.writeRows(&m.writer, r) }

func (m *match) writeRows(w *writer, r *game.Rows) {
	m.script.sync()
	w.write(m.layout, m.state, m.seats, r)
	if m.rules.Look != nil {
		m.rules.Look(m.state, w.look)
	}
}

// matchOf returns the match of this package that m is, or nil.
func matchOf(m game.Match) *match {
	switch m := m.(type) {
	case *match:
		return m
	case *seer:
		return m.match
	}
	return nil
}

// seer is a match with predicted tables.
type seer struct {
	*match
	initial reflect.Value // the state before the first See
	reader  reader
	kept    keptState
}

// PredictedRows is Rows for package predict, which needs only the predicted tables and those that they are in.
func (m *seer) PredictedRows(r *game.Rows) {
	m.writer.predictedOnly = true
	defer func() { m.writer.predictedOnly = false }()
	if m.layout.predictsNearby {
		clear(m.writer.lags)
		m.writer.origin = m.viewpointOf(m.writer.me)
	}
	m.writer.write(m.layout, m.state, m.seats, r)
}

// Lags tells package predict how far behind the rows of the last PredictedRows are drawn. It is nil if none ever is.
func (m *seer) Lags() map[uint32]float32 { return m.writer.lags }

// MadeOwners tells package predict who owns the elements with provisional ids that the last See has read.
func (m *seer) MadeOwners() map[uint32]uint32 { return m.reader.made }

// See implements game.Seer. Hidden fields are as Start left them.
func (m *seer) See(s *game.Sight) {
	current := m.layout.state.value(m.state)
	if !m.initial.IsValid() {
		m.initial = reflect.New(m.rules.state).Elem()
		m.initial.Set(current)
	}
	m.writer.received, m.writer.me = &m.reader.received, s.Me
	m.reader.controls = &m.rules.Input.controls
	clear(m.reader.made)
	m.reader.reset(m.layout, s.Revisions)
	m.reader.sight, m.reader.text, m.reader.reusesLists = s, s.Text, true
	m.reader.owned, m.reader.body = 0, 0
	m.reader.updateCollections(m.layout)
	for i := 0; i < len(s.Rows); i++ {
		switch r := &s.Rows[i]; {
		case int(r.Kind) >= len(m.layout.kinds):
		case m.reader.remembers(r.Kind):
			i = lastUpTo(s.Rows, i, r.ID|m.layout.bits.mask()) // the kind is in the high bits of the id
		default:
			m.reader.add(r.Kind, r.ID, r.Values)
		}
	}
	current.Set(m.initial)
	state, root := m.state, m.layout.root
	for _, t := range root.children {
		if len(m.reader.rows[root.parts[0].kind]) > 0 && (t.of.kind == reflect.Slice || t.of.kind == reflect.Map) {
			t.of.value(unsafe.Add(state, t.offset)).SetZero() // the reader replaces it, so it need not be copied
		}
	}
	m.layout.state.unshare(state)
	m.reader.read(m.layout, state)
	m.script.loaded()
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
