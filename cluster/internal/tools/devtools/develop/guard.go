package develop

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/sandbox"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/structs"
)

// stuck is how long a Step may take before it is given up.
const stuck = time.Second

// Guard returns a definition whose matches survive what authors do. say tells them what happened, once each; any goroutine calls it.
// Its functions also take the bare matches of sandbox.Unwrapped.
func Guard(def game.Def, o Order, say func(kind, text string)) game.Def {
	inner, kinds, version, name := def.New, def.Kinds, def.Version, def.Name
	def = def.WithBuild(o.Build)
	def.Loads, def.Exact = o.Loads, false
	def.Blank = nil
	o.note(name, version)
	reports := newReports(say)
	if door := def.Door; door != nil {
		def.Door = func(m game.Match, v game.Visitor) error {
			if g, ok := m.(*guarded); ok {
				return g.ask(door, v)
			}
			return door(m, v)
		}
	}
	if door := def.OptionsDoor; door != nil {
		def.OptionsDoor = func(m game.Match, v game.Visitor, options string) error {
			if g, ok := m.(*guarded); ok {
				return g.ask(func(m game.Match, v game.Visitor) error { return door(m, v, options) }, v)
			}
			return door(m, v, options)
		}
	}
	if bots := def.Bots; bots != nil {
		def.Bots = func(m game.Match) int { return bots(sandbox.Own(m)) }
	}
	if list := def.Listing; list != nil {
		def.Listing = func(m game.Match) []byte { return list(sandbox.Own(m)) }
	}
	if choose := def.Viewpoint; choose != nil {
		def.Viewpoint = func(m game.Match, p game.Player, granted game.Viewpoint) game.Viewpoint {
			g, ok := m.(*guarded)
			if !ok {
				return choose(m, p, granted)
			}
			var v game.Viewpoint
			if !g.callView("Viewpoint", func(m game.Match) { v = choose(m, p, granted) }) {
				return game.Viewpoint{}
			}
			return v
		}
	}
	if add := def.ViewRows; add != nil {
		def.ViewRows = func(m game.Match, v game.Viewpoint, r *game.Rows) {
			// The trial has rows of its own, to which it may go on writing if it hangs.
			g, ok := m.(*guarded)
			if !ok || g.callView("ViewRows", func(m game.Match) { add(m, v, game.NewRows(kinds)) }) {
				add(sandbox.Own(m), v, r)
			}
		}
	}
	def.New = func(s game.Setup) (game.Match, error) {
		own := s
		if own.Saved != 0 {
			own.Saved = o.version(name, s.Saved)
		}
		if own.Saved == version { // as the author numbers them
			own.Saved = 0
		}
		begin := func() (sandbox.Match, error) {
			m, err := inner(own)
			return sandbox.Match{Match: m}, err
		}
		m, err := begin()
		if err != nil {
			return nil, err
		}
		return &guarded{Match: m, begin: begin, round: rounds.Load(), older: s.Saved != 0, version: version,
			world: def.Worlds && s.Name != "", standby: o.isSuccessor(name, s.Saved), hz: s.Hz,
			kinds: kinds, reports: reports, fresh: true, look: o.Look, keep: o.keeper(name, version, s),
			language: def.Language,
			held:     held{file: o.heldFile(name, s.Seed), replies: def.TypeInfo != "", say: reports.once}}, nil
	}
	return def
}

// rounds counts how often the author wanted to begin anew.
var rounds atomic.Uint32

// Round restarts the round in all matches but worlds, with the players who are there.
func Round() { rounds.Add(1) }

// guarded is a match under guard.
type guarded struct {
	sandbox.Match
	begin   func() (sandbox.Match, error)
	older   bool   // what is loaded was saved by another build
	standby bool   // for that build, which has replaced this one
	version uint32 // the author's
	last    []byte // state after the last good tick
	still   bool   // the rules have failed: nothing moves until other ones come
	round   uint32 // of those that the author began
	anew    bool   // a new round under players who are there already
	fresh   bool   // the match or round was not loaded, and has had no good tick yet
	world   bool   // it has no round to restart
	kinds   []game.Kind
	rows    *game.Rows       // nil: none yet, or a goroutine that was given up may still write to them
	write   func(*game.Rows) // puts the rows of Match into those; nil: not made yet
	reports *reports
	look    string // where the author sees what led to a failure; "" if nowhere
	keep    func(t *game.Tick, state []byte)
	held    held

	language language

	viewsHang bool // Viewpoint, ViewRows or Postpone has not returned

	hz   int
	skip atomic.Bool // the author wants the next timer to fire; any goroutine
}

// Step implements game.Match.
func (g *guarded) Step(t *game.Tick) {
	if n := rounds.Load(); n != g.round && !g.world {
		if m, err := g.begin(); err == nil {
			g.Match, g.write, g.round, g.anew, g.still, g.last = m, nil, n, true, false, nil
			g.viewsHang, g.fresh = false, true
		}
	}
	if g.still {
		g.held.add(t)
		g.postpone()
		return
	}
	fresh := *t
	if g.anew { // what waits was meant for the old round
		g.anew, fresh.Events = false, nil
		g.held.clear()
		for _, p := range t.Players {
			fresh.Events = append(fresh.Events, game.Event{Kind: game.EventJoin, Player: p.Number})
		}
	}
	own := fresh
	own.Events = g.held.before(fresh.Events)
	if g.last == nil {
		g.last = g.Match.Save(nil)
	}
	g.skipToTimer(t.N)
	state, err := g.attempt(&own, g.Match.Step)
	if loop.Repeats(t) { // without a handler that has refused
		return
	}
	if err != nil {
		g.held.add(&fresh)
		g.pause(err)
		g.postpone()
		return
	}
	if g.fresh {
		g.fresh = false
		g.reports.began()
	}
	g.last = state
	g.held.clear()
	g.keep(t, state)
}

// postpone keeps the game's deadlines from coming nearer in a tick without effect, as an operator's pause does.
func (g *guarded) postpone() {
	if _, ok := g.Match.Match.(game.Postponer); ok {
		g.callView("Postpone", func(m game.Match) { m.(game.Postponer).Postpone(1) })
	}
}

// ask calls the game's door. One that fails refuses, and one that hangs also pauses the match.
func (g *guarded) ask(door func(game.Match, game.Visitor) error, v game.Visitor) error {
	var refusal error
	if g.call("Door", func(m game.Match) { refusal = door(m, v) }) != nil {
		return errors.New("an error in the game keeps you from joining")
	}
	return refusal
}

// call runs a function that reads the game's match. It tells the author of a panic, and pauses the match if f hangs.
func (g *guarded) call(name string, f func(game.Match)) error {
	if g.last == nil {
		g.last = g.Match.Save(nil)
	}
	m := g.Match.Match
	err := runLogic(func() error { f(m); return nil })
	if errors.Is(err, sandbox.ErrStuck) {
		g.pause(fmt.Errorf("in %s: %w", name, err))
	} else if err != nil {
		g.reports.once("rules", name+": "+err.Error())
	}
	return err
}

// callView is call for what runs in every tick, even of a paused match, and so may hang only once.
func (g *guarded) callView(name string, f func(game.Match)) (ok bool) {
	if g.viewsHang {
		return false
	}
	err := g.call(name, f)
	g.viewsHang = errors.Is(err, sandbox.ErrStuck)
	return err == nil
}

// Migrate implements game.Migrator. After a failure the migration is left to the next build.
func (g *guarded) Migrate(t *game.Tick, change game.Migration) {
	change.From, change.To = 0, g.version
	m, own := g.Match, *t
	g.last = m.Save(nil)
	state, err := g.attempt(&own, func(t *game.Tick) {
		t.Host.(*tentative).migrates = true
		if migrator, ok := m.Match.(game.Migrator); ok {
			migrator.Migrate(t, change)
		}
	})
	if err != nil {
		g.pause(err)
		return
	}
	g.last = state
}

// pause goes back to the last good state, and says why.
func (g *guarded) pause(why error) {
	g.still = true
	if m, err := g.begin(); err == nil && m.Load(g.last) == nil {
		g.Match, g.write = m, nil
	}
	failed := why.Error() + "\nThe match is paused at the previous tick, and continues when you save a fix."
	if g.look != "" {
		failed += "\nWatch the recording that led to it: " + g.look
	}
	g.reports.paused(failed)
}

// Stalled tells package loop that the last Step had no effect, so that the answers of services wait for a later one.
func (g *guarded) Stalled() bool { return g.still }

// attempt runs a tick in a goroutine that can be given up, and returns the state after it, or what went wrong. What cannot be shown or saved is no
// good tick either.
func (g *guarded) attempt(t *game.Tick, step func(*game.Tick)) ([]byte, error) {
	var mu sync.Mutex // held during each call of the host
	givenUp := false  // then a Step that still runs must not reach the match
	host, before := t.Host, slices.Clone(t.Players)
	effects := &tentative{HostProxy: loop.HostProxy{Done: mu.Unlock, To: func() game.Host {
		mu.Lock()
		if givenUp {
			panic("given up")
		}
		return host
	}}}
	t.Host = effects
	if g.rows == nil {
		g.rows = game.NewRows(g.kinds)
	}
	if g.write == nil {
		g.write = rowsWriter(g.Match.Match)
	}
	var saved []byte
	m, rows, write, size := g.Match, g.rows, g.write, len(g.last)
	err := runLogic(func() error {
		step(t)
		rows.Reset()
		write(rows)
		saved = m.Save(make([]byte, 0, size+size/8))
		return nil
	})
	if errors.Is(err, sandbox.ErrStuck) {
		mu.Lock()
		givenUp = true
		mu.Unlock()
		g.rows = nil
	}
	for _, p := range before {
		host.SetTeam(p.Number, p.Team)
	}
	if err != nil {
		return nil, fmt.Errorf("tick %d: %w", t.N, err)
	}
	effects.commit()
	return saved, nil
}

// rowsWriter returns a function that puts a match's rows, and leaves the rows that it keeps for the loop alone.
func rowsWriter(m game.Match) func(*game.Rows) {
	if w, ok := structs.Inspect(m); ok {
		write := w.RowsWriter()
		return func(r *game.Rows) {
			r.AcceptBlocks()
			write(r)
		}
	}
	return m.Rows
}

// Load implements game.Match. What another build has saved is loaded as far as it goes.
func (g *guarded) Load(b []byte) error {
	g.fresh = false
	err := g.load(b)
	if !g.older {
		return err
	}
	g.older = false
	say := g.reports.once
	if g.standby { // it would tell the author's change in reverse
		say = func(string, string) {}
	}
	var field *json.UnmarshalTypeError
	switch {
	case errors.As(err, &field): // encoding/json has loaded all else
		say("state", fmt.Sprintf("%s changed from %s to %s and is reset to zero",
			g.language.Path("." + field.Field)[1:], field.Value, field.Type))
	case err != nil:
		m, again := g.begin()
		if again != nil {
			return again
		}
		g.Match, g.write, g.anew = m, nil, true
		say("state", "the new code cannot load the previous state, so the round restarts: "+err.Error())
		return nil
	}
	if d := difference(g.language, b, g.Match.Save(nil)); d != "" {
		say("state", d)
	}
	return nil
}

func (g *guarded) load(b []byte) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic in Load: %v", p)
		}
	}()
	return g.Match.Load(b)
}

// maxDifferences bounds the list of changed fields, in which the string keys of a map look like fields.
const maxDifferences = 12

// difference says which fields came and went between two states; "" where their fields have no names.
func difference(l language, before, after []byte) string {
	before, _ = structs.JSON(before)
	after, _ = structs.JSON(after)
	var a, b any
	if json.Unmarshal(before, &a) != nil || json.Unmarshal(after, &b) != nil {
		return ""
	}
	was, is := map[string]bool{}, map[string]bool{}
	paths(a, "", was)
	paths(b, "", is)
	var list []string
	for p := range is {
		if !was[p] {
			list = append(list, spell(l, p, is)+" is new")
		}
	}
	for p := range was {
		if !is[p] {
			list = append(list, spell(l, p, is)+" was removed")
		}
	}
	if slices.Sort(list); len(list) > maxDifferences {
		list = append(list[:maxDifferences], fmt.Sprint("and ", len(list)-maxDifferences, " more"))
	}
	return strings.Join(list, "; ")
}

// language is Def.Language, whose package is internal to package game.
type language interface {
	Field(inGo string) string
	Path(inGo string) string
}

// spell returns a path as its author writes it. present has those of the new state, which tell the key of a map from a
// field that the game no longer declares.
func spell(l language, path string, present map[string]bool) string {
	steps := strings.Split(path, ".")
	spelled := make([]string, len(steps))
	for i, step := range steps {
		if present[strings.TrimRight(strings.Join(steps[:i+1], "."), "[]")] {
			spelled[i] = l.Path("." + step)[1:]
		} else {
			name := strings.TrimRight(step, "[]")
			spelled[i] = l.Field(name) + step[len(name):]
		}
	}
	return strings.Join(spelled, ".")
}

// paths collects the names of all fields of a JSON value.
func paths(v any, at string, into map[string]bool) {
	switch v := v.(type) {
	case map[string]any:
		for k, x := range v {
			if strings.Trim(k, "-0123456789") == "" { // the key of an element
				paths(x, at+"[]", into)
				continue
			}
			into[strings.TrimPrefix(at+"."+k, ".")] = true
			paths(x, at+"."+k, into)
		}
	case []any:
		for _, x := range v {
			paths(x, at+"[]", into)
		}
	}
}
