package loop

import (
	"errors"
	"slices"
	"time"

	"github.com/overtime-server/overtime/game/internal/behavior"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/running"
)

// If no event is to blame for a failed tick, a game on structs runs it without its Step. The match fails only if that
// goes on, or stalls it too often. A game on rows handles the events in its Step, and so cannot do without.

const (
	// maxStepless is for how much of its running time every Step of a match may fail.
	maxStepless = 10 * time.Second
	// The match fails with so many Steps within runawayWindow that are stopped for their time or memory.
	maxRunawaySteps = 3
	runawayWindow   = time.Minute
)

// failedSteps is what a match remembers of those. Owned by the match's goroutine.
type failedSteps struct {
	inARow   uint32
	runaways []uint32 // the ticks of recent ones
	first    string   // why
}

// tolerates notes a failure, and reports whether the match goes on.
func (f *failedSteps) tolerates(tick uint32, hz int, err error) bool {
	f.inARow++
	f.runaways = slices.DeleteFunc(f.runaways, func(at uint32) bool { return tick-at >= ticks(runawayWindow, hz) })
	if isRunaway(err) {
		f.runaways = append(f.runaways, tick)
	}
	return f.inARow < ticks(maxStepless, hz) && len(f.runaways) < maxRunawaySteps
}

func (m *Match) undoesSteps() bool {
	_, onStructs := running.Of(m.core.world)
	return onStructs && m.core.has(behavior.UndoneSteps) && !m.tested
}

// isolateStep follows an isolate that has failed with why. It is isolate without the game's Step, and returns why if
// that does not help.
func (s *search) isolateStep(why error) ([]cause.ID, error) {
	m := s.m
	if !m.undoesSteps() || s.broken != nil {
		return nil, why
	}
	if !m.faults.steps.tolerates(s.rec.Tick, m.cfg.Hz, why) {
		return nil, why
	}
	s.spared, s.mayReply = []cause.ID{{Kind: cause.Step}}, true
	defer func() { s.spared = nil }()
	skips, err := s.orSilently(s.isolateAnew())
	if err == nil && m.core.causes.ForStep {
		s.spared = append(s.spared, cause.AnswersWait)
		skips, err = s.orSilently(s.isolateAnew())
	}
	if errors.Is(err, errTooLong) {
		return nil, err
	}
	if _, skipped := m.core.causes.Skipped[cause.ID{Kind: cause.Step}]; err != nil || !skipped {
		return nil, why
	}
	m.reportStep(why)
	return skips, nil
}

// reportStep counts a Step that is undone. It logs each place in the game's code once.
func (m *Match) reportStep(err error) {
	m.cfg.Stats.FailedSteps.Add(1)
	if m.faults.steps.first == "" {
		m.faults.steps.first = describeFailure(m.core.tick, err)
	}
	if m.faults.once("step at " + placeOf(err)) {
		m.cfg.Log.Error(errorEvent(err)+", and no event caused it: step undone", m.errorAttrs(m.core.tick, err)...)
	}
}
