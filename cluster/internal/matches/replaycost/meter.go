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

// A load that misses its limit is repeated at once, if it is so short that an interruption can explain that.
const (
	loadAttempts = 3
	shortLoad    = 20 * time.Millisecond
)

// Meter drives the Rule of one match. It belongs to the match's goroutine.
type Meter struct {
	def     game.Def
	rule    Rule
	coming  int       // bytes by which players may enlarge the state
	sampler *sampler  // nil unless the step is Sample
	loaded  chan load // nil unless the step is Load
}

// NewMeter returns the Meter for a match that is about to step a core of def.
func NewMeter(def game.Def, c *loop.Core) *Meter {
	head := c.Header()
	m := &Meter{def: def, rule: NewRule(head.Hz, c.Usage().New)}
	if head.LargeSaves { // a standby with differences hashes each of them in every tick
		m.coming = head.Seats * game.MaxLargeSave
	}
	return m
}

// Tick is called after each tick, and reports whether the match is to be protected by differences from now on. It does
// not block: a load runs on a goroutine of its own.
func (m *Meter) Tick(c *loop.Core) bool {
	used := c.Usage()
	step := m.rule.Tick(used.Tick, used.State+m.coming)
	switch {
	case step == Sample && m.sampler == nil:
		m.sampler = &sampler{base: bytes.Clone(c.Save())}
		return false
	case step == Sample:
		size, took := m.sampler.take(c)
		if step = m.rule.Sampled(size, took, seatsTaken(c), c.Header().Seats); step == Load {
			m.loaded = make(chan load, 1)
			go tryLoad(m.def, c.Header(), m.sampler.base, m.rule.LoadLimit(), m.loaded) // ends with the game's Load
		}
	case step == Load && len(m.loaded) > 0:
		l := <-m.loaded
		step, m.loaded = m.rule.Loaded(l.took, l.exact), nil
	}
	if step != Sample {
		m.sampler = nil
	}
	return step == Switch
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

// load is the outcome of tryLoad.
type load struct {
	took  time.Duration
	exact bool // the loaded core saves the same bytes
}

// tryLoad does what a standby without a core does when it takes over, and sends one outcome.
func tryLoad(def game.Def, head journal.Header, state []byte, limit time.Duration, outcome chan<- load) {
	l := load{took: math.MaxInt64}
	defer func() {
		if recover() != nil { // in the game's code, which the match itself has not run
			l.exact = false
		}
		outcome <- l
	}()
	for range loadAttempts {
		saved, began := bytes.Clone(state), time.Now() // a game may keep and change what it loads
		core, err := loop.Upgrade(def, head, saved)
		l.took = min(l.took, time.Since(began))
		if l.exact = err == nil && bytes.Equal(core.Save(), state); !l.exact || l.took <= limit || l.took > shortLoad {
			return
		}
	}
}
