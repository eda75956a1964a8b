package gametest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

// Options configures [Check], [Verify] and [Snapshot]. The zero value is ready to use.
type Options struct {
	Seed     uint64 // the seed for all random choices; default 1
	Runs     int    // the number of matches to play; default 3
	Ticks    int    // ticks per match; default 600
	Players  int    // the number of players to aim for; default 8, at most Seats
	Hz       int    // default Def.Hz
	Seats    int    // default Def.Seats
	Settings []byte // the match's settings; if it is nil and Name is set, the result of Def.Named
	Name     string // the name of the matches, for a game with Def.Named

	// Commands generates a command that a player might send. Check sends many of them and corrupts some, in addition to
	// the commands of bots that implement game.Commander. For a game built with package structs, the default generates
	// its declared commands with random arguments.
	Commands func(r *game.Rand, player uint32) []byte

	// Services holds fakes for the game's services, by name; see Fake. Check answers calls late and in any order, and
	// fails one in four. For a game built with package structs, a service without a fake replies with random values.
	Services map[string]Service

	// Lines makes Check run the test again with go test -coverprofile, and log the lines of the package under test that
	// were never reached, and therefore not checked. Use go test -v to see them. It adds the time of one build.
	Lines bool

	// Contact declares that players can push or block each other, which clients cannot predict. Prediction is then
	// checked only for a player who is alone.
	Contact bool

	// Tolerance is how far a predicted field may be from the server's value, in steps of the field (1/scale for a
	// float of package structs). The default, 0, demands exact prediction. It is for games whose floats or physics
	// engine keep more precision than players are sent.
	Tolerance int

	// Saved holds states from Snapshot, at least one for every version in Def.Loads. Include a state of the current
	// version to detect a change of format without a change of Def.Version. CheckVersions adds the states in its
	// folder. One such test is enough for a game: in further ones, set Def.Loads to nil.
	Saved []Saved

	// Strict makes Check and CheckVersions fail the test for a finding, such as a call of time.Now in game logic.
	// Otherwise they print it as a warning. The comment //overtime:ignore silences the findings of a line.
	Strict bool

	// Dropped lists the stored data of earlier versions that the game gives up on purpose, by the names in the findings
	// of CheckVersions, such as "Player.Mana" or "timer Explode".
	Dropped []string
}

func (o Options) withDefaults(def game.Def) Options {
	def = def.WithDefaults()
	set := func(v *int, d int) {
		if *v == 0 {
			*v = d
		}
	}
	set(&o.Runs, 3)
	set(&o.Ticks, 600)
	set(&o.Seats, def.Seats)
	set(&o.Hz, def.Hz)
	set(&o.Players, 8)
	o.Players = min(o.Players, o.Seats)
	if o.Seed == 0 {
		o.Seed = 1
	}
	return o
}

// forGame checks a game, and returns the options with their defaults and the settings of a named match.
func (o Options) forGame(def game.Def) (_ Options, err error) {
	if err := errors.Join(def.WithDefaults().Validate(), def.Vet()); err != nil {
		return o, err
	}
	o = o.withDefaults(def)
	if o.Name != "" && o.Settings == nil && def.Named != nil {
		if o.Settings, err = def.Named(o.Name); err != nil {
			return o, fmt.Errorf("game %s, name %q: %w", def.Name, o.Name, err)
		}
	}
	return o, nil
}

// largeJSON is the size in bytes from which saving a state as JSON costs more than the rest of a small match's tick.
const largeJSON = 10_000

// Check runs [Verify] and fails the test if it returns an error. It also reports findings: likely mistakes in the
// game's source, types and behaviour, each with its position, consequence and fix. See Options.Strict, and
// docs/logic/testing.md for the list. To read the source, it runs the go command.
//
// One requirement of Verify is only a finding here: prediction from the states that the random matches have reached. A
// finding of a wrong result, such as a refund that can reach nobody, also fails a test that is not Strict.
//
// It also logs advice, and what it could not check: a handler whose source it could not follow, and a command that
// never succeeded. Those fail no test.
func Check(t testing.TB, def game.Def, o Options) {
	t.Helper()
	check(newReporter(t, o), def, o, nil)
}

// check calls compare, which may be nil, with a match that it has played.
func check(r *reporter, def game.Def, o Options, compare func(game.Match) []finding.Finding) {
	t := r.t
	t.Helper()
	if underDev() {
		defer limitMemory()()
	}
	l := def.Language
	in := &inspection{language: l, succeeded: map[string]bool{}}
	if told, ok := t.(interface{ Progress(stage string) }); ok {
		in.progress = told.Progress
	}
	in.begin("its declarations")
	in.readGame(def, o, r.source)
	r.report(in.found...) // first, because they may explain a panic or an endless loop
	defer func() {
		t.Helper()
		if w := in.observer; w != nil && w.sim.stepping {
			t.Logf("game %s, seed %d: tick %d %s", def.Name, w.sim.seed, w.sim.Tick, l.Choose("panics", "fails"))
		}
	}()
	err := verify(def, o, in)
	if compare != nil && in.played != nil {
		in.add(compare(in.played))
	}
	r.report(in.found...)
	if in.incomplete != nil {
		r.warn(fmt.Sprintf("game %s is not fully checked: %v", def.Name, in.incomplete))
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, what := range in.unchecked() {
		r.note("game %s: %s", def.Name, what)
	}
	if !def.Exact {
		r.note("game %s is not declared deterministic (%s): two runs were not compared, "+
			"standbys receive state differences instead of input, and recordings may not replay",
			def.Name, l.Name("Def.Exact"))
	}
	if def.TypeInfo == "" { // a game on structs saves no JSON
		if s, err := Snapshot(def, o); err == nil && len(s.State) >= largeJSON && json.Valid(s.State) {
			r.note("game %s saves %d kB of JSON in every tick: structs.Save and structs.Load are many times faster "+
				"(see docs/logic/rows.md)", def.Name, len(s.State)/1000)
		}
	}
	if in.largeMap != "" {
		r.note("game %s: the map %s has %d entries, which are sorted in every tick: %s",
			def.Name, l.Path(in.largeMap), in.entries,
			l.Choose("a structs.Collection costs only what changes (see docs/logic/state.md)", "a list is faster"))
	}
	if o.Lines && !underDev() {
		if err := logUnreached(t); err != nil {
			t.Errorf("cannot list the unreached lines: %v", err)
		}
	}
}

// Verify plays matches with bots and with random players who join, leave, disconnect, reconnect and send malformed
// data. It returns an error for the first of these requirements that the game does not meet:
//
//   - The definition passes Validate and Vet, and Static is a pure function.
//   - Nothing panics, also when the players disconnect, their seats expire, and the timers that they have started fire.
//     A panic is not recovered.
//   - Rows pass [game.Rows.Check], and the saved state has at most 64 MiB.
//   - Rows, Scores, Bots, Viewpoint, ViewRows, Listing, Door and Save do not change the state.
//   - With Def.Exact, the same events and input produce the same saved state and rows in every tick, even if the match
//     is saved and loaded into a new one at random ticks.
//   - Load returns an error for truncated, extended or random data, and never panics. Data with flipped bits may load.
//   - If the match is a [game.Seer], a client can predict 200 ms ahead: every field if the player is alone, and
//     positions among 16 players, in new matches and in states that the random matches have reached. It creates as many
//     elements as the server. Differences caused by randomness, timers and the hidden state of enemies are tolerated.
//   - If the match is a [game.Sleeper], nothing happens before NextDeadline while no player is connected.
//   - Matches can continue from the saved states of every version in Def.Loads.
//
// Verify does not look for the findings of [Check].
func Verify(def game.Def, o Options) error { return verify(def, o, nil) }

// verify lets an inspection, which may be nil, follow its runs.
func verify(def game.Def, o Options, in *inspection) error {
	o, err := o.forGame(def)
	if err != nil {
		return err
	}
	for i := range o.Runs {
		in.begin("random match %d of %d", i+1, o.Runs)
		setup := runSetup(def, o, i)
		err := verifyRun(def, setup, o, in)
		if err == nil {
			err = verifySleep(def, setup, o)
		}
		if err != nil {
			return fmt.Errorf("game %s, seed %d: %w", def.Name, setup.Seed, err)
		}
	}
	if err := verifySight(def, game.Setup{Seed: o.Seed, Hz: o.Hz, Seats: o.Seats, Settings: o.Settings, Name: o.Name},
		o, in); err != nil {
		return fmt.Errorf("game %s: %w", def.Name, err)
	}
	in.begin("saved states and versions")
	if err := verifySaved(def, o); err != nil {
		return fmt.Errorf("game %s: %w", def.Name, err)
	}
	return nil
}

// runSetup returns the setup of one of the random matches.
func runSetup(def game.Def, o Options, run int) game.Setup {
	setup := game.Setup{Seed: o.Seed + uint64(run), Hz: o.Hz, Seats: o.Seats, Settings: o.Settings, Name: o.Name}
	if !def.Intermission { // else the runs reach later rounds by themselves
		setup.Round = uint32(run + 1)
	}
	return setup
}

// trace is what a first run leaves for the second one to be compared with.
type trace struct {
	acts  [][]act
	saves [][]byte
	rows  [][]byte
}

func verifyRun(def game.Def, setup game.Setup, o Options, in *inspection) error {
	if def.Static != nil && !bytes.Equal(def.Static(setup), def.Static(setup)) {
		return errors.New("Def.Static returns different bytes for the same setup")
	}
	first, err := New(def, setup)
	if err != nil {
		return err
	}
	var tr trace
	step := in.beginRun(first)
	d := newDriver(setup.Seed, o)
	placed, looked := false, def.Near == game.Interest{}
	for range o.Ticks {
		tr.acts = append(tr.acts, d.drive(first))
		step()
		save := first.Match.Save(nil)
		if err := checkTick(first, save); err != nil {
			return fmt.Errorf("tick %d: %w", first.Tick, err)
		}
		tr.saves = append(tr.saves, save)
		tr.rows = append(tr.rows, encodeRows(first.Rows, nil))
		placed, looked = placed || first.Rows.Placed(), looked || first.Rows.Looked()
	}
	in.endRun(def, setup, o)
	if placed && !looked && def.TypeInfo != "" { // a game on structs
		return errors.New("near lists are sent to nobody: add an element with a position for each player")
	}
	if placed && !looked {
		return errors.New("rows with a position are sent to nobody: the match's Rows method must call Look")
	}
	if err := checkLoads(first, first.Match.Save(nil), d.rand); err != nil {
		return err
	}
	first.lapseSeats()
	in.checkSenders(first)
	if !def.Exact {
		return nil
	}
	if err := replay(def, setup, tr, nil, in); err != nil {
		return fmt.Errorf("second run: %w", err)
	}
	if err := replay(def, setup, tr, d.rand, in); err != nil {
		return fmt.Errorf("run with saves and loads: %w", err)
	}
	return nil
}

// checkTick looks at the state after one tick: the rows are valid, and looking at them changed nothing.
func checkTick(s *Sim, save []byte) error {
	if s.unsaved != nil {
		return s.unsaved
	}
	if err := s.Rows.Check(); err != nil {
		return err
	}
	if len(save) > journal.MaxState {
		return fmt.Errorf("the saved state has %d bytes, the maximum is %d; bound the lists that grow",
			len(save), journal.MaxState)
	}
	image := encodeRows(s.Rows, nil)
	if sc, ok := hosting.Find[game.Scorer](s.Match); ok {
		sc.Scores(nil)
	}
	if s.Def.Bots != nil {
		s.Def.Bots(s.Match)
	}
	if slices.ContainsFunc(s.Players, func(p game.Player) bool { return p.Online && !p.Spectator }) {
		if _, err := s.Listing(); err != nil {
			return err
		}
	}
	if err := s.checkViews(); err != nil {
		return err
	}
	_ = s.Knock(game.Visitor{Player: game.Player{ID: "stranger", Name: "stranger"}})
	s.Collect()
	const prefix = "kept"
	again := s.Match.Save([]byte(prefix))
	if !bytes.HasPrefix(again, []byte(prefix)) {
		return errors.New("the match's Save does not append to its argument")
	}
	if !bytes.Equal(save, again[len(prefix):]) {
		return errors.New(s.Def.Language.Choose("calling Rows, Scores, Bots, Viewpoint, ViewRows, Listing, Door or Save",
			"calling sees, scores, bots, viewpoint, listing or door") + " changed the state")
	}
	if !bytes.Equal(image, encodeRows(s.Rows, nil)) {
		return errors.New(s.Def.Language.Choose("the match's Rows returns different rows when called twice: does it "+
			"range over a map, or write to a row after the next Put?",
			"sees gives different results for one state: "+usualCause(&s.Def, false)))
	}
	return nil
}

// replay runs a trace again; with rnd it saves and loads into a fresh match at random ticks.
func replay(def game.Def, setup game.Setup, tr trace, rnd *game.Rand, in *inspection) error {
	s, err := New(def, setup)
	if err != nil {
		return err
	}
	for i, acts := range tr.acts {
		for _, a := range acts {
			a.apply(s)
		}
		s.Step()
		if rnd != nil && rnd.Chance(1, 8) {
			if err := s.reload(); err != nil {
				return fmt.Errorf("tick %d: %w", s.Tick, err)
			}
			s.Collect()
		}
		if got := s.Match.Save(nil); !bytes.Equal(tr.saves[i], got) {
			return fmt.Errorf("tick %d: %s: %s", s.Tick, statesDiffer(def.Language, tr.saves[i], got),
				usualCause(&def, rnd != nil))
		}
		if !bytes.Equal(tr.rows[i], encodeRows(s.Rows, nil)) {
			return fmt.Errorf("tick %d: %s: %s", s.Tick, rowsDiffer(def.Language), usualCause(&def, true))
		}
		in.replayed(s, i, rnd != nil)
	}
	return nil
}

// reload replaces the match by a new one that loaded its saved bytes.
func (s *Sim) reload() error {
	m, err := s.Def.New(s.Setup)
	if err != nil {
		return err
	}
	if err := m.Load(s.Match.Save(nil)); err != nil {
		return fmt.Errorf("loading the saved state: %w", err)
	}
	s.Match = m
	return nil
}
