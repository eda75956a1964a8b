package gametest

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/wording"
)

// An engineStarter is the test of a game whose logic runs in other processes, the engines. Matches share those.
type engineStarter interface {
	// StartEngine returns the game on an engine that has run no handler yet, and the function that ends that engine.
	StartEngine() (def game.Def, stop func(), err error)
}

const (
	neighbors = 3 // matches that share an engine
	stagger   = 7 // ticks between their starts, so that each finds what another has left at another stage
)

// verifyIsolation returns an error if anything but the state passes from one match to another, or from one tick to
// the next. It plays random matches twice: each on a new engine, and then in turns on the engine of def. So it does not
// matter where a game keeps something, and scratch space that is written before it is read passes.
func verifyIsolation(engines engineStarter, def game.Def, o Options) error {
	o, err := o.forGame(def)
	for run := 0; err == nil && run < o.Runs; run += neighbors {
		err = verifyNeighbors(engines, def, runSetup(def, o, run), o)
	}
	return err
}

// verifyNeighbors plays matches that differ only in their seeds, so that they use the same keys in a cache.
func verifyNeighbors(engines engineStarter, def game.Def, setup game.Setup, o Options) (err error) {
	var alone [neighbors][]tickRecord
	var shared [neighbors]*randomMatch
	var setups [neighbors]game.Setup
	for i := range neighbors {
		setups[i] = setup
		setups[i].Seed += uint64(i)
		if alone[i], err = playAlone(engines, setups[i], o, i == 0); err != nil {
			return fmt.Errorf("seed %d, on a new engine: %w", setups[i].Seed, err)
		}
	}
	for turn := range o.Ticks + neighbors*stagger {
		for i := range neighbors {
			tick := turn - i*stagger
			if tick == 0 {
				shared[i], err = newRandomMatch(def, setups[i], o)
			}
			if err == nil && tick == o.Ticks/2 && i == 0 {
				err = shared[i].reload() // as in its failover
			}
			if err != nil {
				return err
			}
			if tick < 0 || tick >= o.Ticks {
				continue
			}
			if what := alone[i][tick].difference(def.Language, shared[i].play()); what != "" {
				return fmt.Errorf("seed %d, tick %d: something passes from one match to another. Between a match on "+
					"a new engine and the same match beside others, %s: %s", setups[i].Seed, shared[i].Tick, what,
					usualCause(&def, false))
			}
		}
	}
	return nil
}

// playAlone records a match on a new engine. With failover, it moves to another new one halfway.
func playAlone(engines engineStarter, setup game.Setup, o Options, failover bool) ([]tickRecord, error) {
	def, stop, err := engines.StartEngine()
	if err != nil {
		return nil, err
	}
	defer stop()
	m, err := newRandomMatch(def, setup, o)
	if err != nil {
		return nil, err
	}
	var records []tickRecord
	for range o.Ticks / 2 {
		records = append(records, m.play())
	}
	if failover {
		next, stop, err := engines.StartEngine()
		if err != nil {
			return nil, err
		}
		defer stop()
		m.Def.New = next.New
		if err := m.reload(); err != nil {
			return nil, err
		}
	}
	for len(records) < o.Ticks {
		records = append(records, m.play())
	}
	return records, nil
}

// A randomMatch has players and bots who do the same in each run, as long as the game does.
type randomMatch struct {
	*Sim
	driver *driver
}

func newRandomMatch(def game.Def, setup game.Setup, o Options) (*randomMatch, error) {
	s, err := New(def, setup)
	return &randomMatch{s, newDriver(setup.Seed, o)}, err
}

// play runs one tick.
func (m *randomMatch) play() tickRecord {
	m.driver.drive(m.Sim)
	written := len(m.BoardWrites)
	m.Step()
	var scores []game.Score
	if scorer, ok := hosting.Find[game.Scorer](m.Match); ok {
		scores = scorer.Scores(nil)
	}
	door := m.Knock(game.Visitor{Player: game.Player{ID: "stranger", Name: "stranger"}})
	return tickRecord{m.Match.Save(nil), encodeRows(m.Rows, nil), append(m.outputs(),
		newOutput("the list of scores", "", fmt.Append(nil, scores, m.FinalScores)),
		newOutput("the answer of the door", "", fmt.Append(nil, door)),
		newOutput("a write to a leaderboard", "", fmt.Append(nil, m.BoardWrites[written:])))}
}

// A tickRecord is all that can be seen of a tick.
type tickRecord struct {
	state, rows []byte
	outputs     []output
}

// difference names the first thing in which two records differ, or returns "".
func (a tickRecord) difference(l *wording.Language, b tickRecord) string {
	if !bytes.Equal(a.state, b.state) {
		return statesDiffer(l, a.state, b.state)
	}
	if !slices.Equal(a.outputs, b.outputs) {
		return outputDifference(a.outputs, b.outputs, "")
	}
	if !bytes.Equal(a.rows, b.rows) {
		return rowsDiffer(l)
	}
	return ""
}
