package replaycost

import (
	"bytes"
	"math"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/matches/statediff"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
)

// checkEvery is the time between two checks of a match that has switched. Each costs about three ticks of its logic.
const checkEvery = 10 * time.Second

// A Change is what a Meter asks of its caller.
type Change uint8

// The changes. After ToReplay and Failed the Meter is done.
const (
	None          Change = iota
	ToDifferences        // a replay costs too much
	ToReplay             // the state has outgrown differences, and has just passed a check
	Failed               // a failover by differences would not continue the match as it is; see Meter.Err
)

// Meter drives the Rule of one match, and checks the match once it has switched. It belongs to the match's goroutine.
type Meter struct {
	def     game.Def
	rule    Rule
	coming  int      // bytes by which players may enlarge the state
	sampler *sampler // nil unless the step is Sample
	check   *check   // in progress, or nil

	due time.Time // of the next check; zero until the match has switched
	err error
}

// NewMeter returns the Meter for a match that is about to step a core of def. switched says that an earlier owner has
// switched it to differences.
func NewMeter(def game.Def, c *loop.Core, switched bool) *Meter {
	head := c.Header()
	m := &Meter{def: def, rule: newRule(head.Hz, c.Usage().New, c.Scripted())}
	if head.LargeSaves { // a standby with differences hashes each of them in every tick
		m.coming = head.Seats * game.MaxLargeSave
	}
	if switched {
		m.beginChecks(c)
	}
	return m
}

// beginChecks spreads the first checks of matches that switch or fail over together.
func (m *Meter) beginChecks(c *loop.Core) {
	const steps = 256
	early := checkEvery / 2 * time.Duration(c.Hash()%steps) / steps
	m.due = time.Now().Add(checkEvery - early)
}

// Tick is called after each tick, with its record. It does not block: the game's code runs on a goroutine of its own.
func (m *Meter) Tick(c *loop.Core, rec *journal.Record) Change {
	if m.due.IsZero() {
		return m.measure(c, rec)
	}
	if m.check == nil {
		if c.Stepped() && m.outgrows(c.Usage().State) || !time.Now().Before(m.due) {
			m.check = newCheck(m.def, c, math.MaxInt64)
		}
		return None
	}
	v, done := m.check.tick(c, rec)
	if !done {
		return None
	}
	outgrown := m.check.stepped && m.outgrows(len(m.check.state))
	m.due, m.check = m.check.began.Add(checkEvery), nil
	switch m.err = v.err; {
	case m.err != nil:
		return Failed
	case outgrown:
		return ToReplay
	}
	return None
}

// Err says why Tick has returned Failed.
func (m *Meter) Err() error { return m.err }

func (m *Meter) outgrows(state int) bool { return state+m.coming > maxState }

// measure is Tick for a match that is replayed.
func (m *Meter) measure(c *loop.Core, rec *journal.Record) Change {
	used := c.Usage()
	step := m.rule.Tick(used.Tick, used.State+m.coming)
	switch {
	case step == sample && m.sampler == nil:
		m.sampler = &sampler{base: bytes.Clone(c.Save())}
		return None
	case step == sample:
		size, took := m.sampler.take(c)
		if step = m.rule.Sampled(size, took, seatsTaken(c), c.Header().Seats); step == Load {
			m.check = newCheck(m.def, c, m.rule.LoadLimit())
		}
	case step == Load:
		if v, done := m.check.tick(c, rec); done {
			step, m.check = m.rule.Loaded(v.load, v.err == nil), nil
		}
	}
	if step != sample {
		m.sampler = nil
	}
	if step != Switch {
		return None
	}
	m.beginChecks(c)
	return ToDifferences
}

func seatsTaken(c *loop.Core) (taken int) {
	for _, p := range c.Players() {
		if !p.Spectator {
			taken++
		}
	}
	return taken
}

// sampler does for a tick what an owner and its standby do with differences.
type sampler struct {
	differ              statediff.Differ
	base, diff, applied []byte
}

// take returns the size of the difference from the state of the last call, and the time of all that.
func (s *sampler) take(c *loop.Core) (size int, took time.Duration) {
	began := time.Now()
	state := c.Save()
	s.diff = s.differ.Append(s.diff[:0], s.base, state)
	s.applied, _ = statediff.Apply(s.applied[:0], s.base, s.diff, len(state)) // it was just made
	loop.StateHash(s.applied)
	s.base = append(s.base[:0], state...)
	return len(s.diff), time.Since(began)
}
