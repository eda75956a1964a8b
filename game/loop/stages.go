package loop

import (
	"runtime"
	"sync/atomic"
	"time"
)

// The matches of a batch tick in stages: all read their sockets, then all run their logic, pass their records on,
// encode their frames, and write them. That keeps the code of a stage in the processor's caches, the kernel's too.
// A stage is no barrier: a match only lets those go first that are ready to run, and never waits while a core is idle.

// steadyTicks is how many ticks in a row must have been punctual for a match to tick in stages. Where something keeps
// the cores busy, such as a match that hangs, each stage would wait for it again.
const steadyTicks = 3

// stages is a match's part in the stages of its batch. Owned by the match's goroutine, but for wanted.
type stages struct {
	wanted   atomic.Bool   // see Match.SetStaged
	punctual int           // ticks in a row, up to steadyTicks
	away     time.Duration // for which others have run since the tick began
}

// begin notes that a tick starts so long after its intended time.
func (s *stages) begin(late time.Duration) {
	s.punctual, s.away = min(s.punctual+1, steadyTicks), 0
	if late > queueAfter {
		s.punctual = 0
	}
}

// resume notes that others have run for some time between two stages.
func (s *stages) resume(away time.Duration) {
	s.away += away
	if away > queueAfter {
		s.punctual = 0
	}
}

// SetStaged says whether the match has a batch with which it should tick in stages; at first it has none.
// Any goroutine.
func (m *Match) SetStaged(on bool) { m.stages.wanted.Store(on) }

// Staged reports whether EndStage has any effect at present. Only for the match's goroutine.
func (m *Match) Staged() bool { return m.stages.punctual == steadyTicks && m.stages.wanted.Load() }

// EndStage lets the other matches of the batch get as far, if the match is Staged. Their time does not count as this
// match's. Only for the match's goroutine, on which the Sink is called.
func (m *Match) EndStage() {
	if !m.Staged() {
		return
	}
	from := time.Since(m.began)
	runtime.Gosched()
	m.stages.resume(time.Since(m.began) - from)
}
