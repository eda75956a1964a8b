package loop

import (
	"errors"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// A Step may fail on a random number. Skipping any event that draws one would then seem to help, and so would skipping
// one that changes how many the Step draws. So while a search asks which events are to blame, the Step gets numbers
// that depend on no event, and a run counts as failed only if it fails with several such rolls. The run that stands has
// the ordinary numbers.

// maxRolls bounds the runs of a trial. A Step that fails in one tick of five passes all but 3 in a million trials.
const maxRolls = 8

// dice are the random numbers of the Step in the runs of a search.
type dice struct {
	roll    uint32 // from 1 during a trial; 0: the ordinary numbers
	trying  bool   // runs are trials
	reached bool   // the last run has got as far as the Step

	// As that Step got them.
	rand    game.Rand
	reseeds uint32
}

// beforeStep is cause.Tracker.BeforeStep.
func (s *search) beforeStep(flush func()) {
	c, d := s.m.core, &s.dice
	if d.roll != 0 {
		flush()
		d.rand, d.reseeds = *game.NewRand(uint64(c.tick)<<32 | uint64(d.roll)), d.roll<<24
		c.rand, c.cur.reseeds = d.rand, d.reseeds
	}
	d.reached = true
}

// mayBeChance reports whether the last run has panicked in the Step or after it, in a match that can do without that.
// It is no chance any more if the Step has failed in many ticks in a row. A runaway gets no trials, because
// each would stall the match again.
func (s *search) mayBeChance(err error) bool {
	_, panicked := errors.AsType[*panicError](err)
	return panicked && !isRunaway(err) && s.dice.reached && s.m.undoesSteps() && s.m.faults.steps.inARow < 2*maxRolls
}

// trial is run, and repeats that with other numbers while they may be the cause. No player pays for those repeats.
func (s *search) trial(skips []cause.ID, many bool) ([]cause.ID, error) {
	c, d := s.m.core, &s.dice
	if !d.trying {
		return s.run(skips, many)
	}
	defer func() { d.roll = 0 }()
	for d.roll = 1; ; d.roll++ {
		culprits, err := s.run(skips, many)
		drew := c.rand != d.rand || c.cur.reseeds != d.reseeds
		if !s.mayBeChance(err) || !drew || len(culprits) > 0 || d.roll == maxRolls {
			return culprits, err
		}
		s.runs, s.spent = s.runs+1, s.spent-1
		s.m.faults.runs++
	}
}

// narrowByTrials is narrow for a failure that may be chance. If the error is the Step's own, isolateStep follows.
func (s *search) narrowByTrials(known []cause.ID, why error) ([]cause.ID, error) {
	s.dice.trying = true
	skips, err := s.attempt(known)
	chance := err == nil
	if !chance {
		skips, err = s.narrow(skips, err)
	}
	s.dice.trying, s.applied = false, nil
	if chance || err != nil {
		return nil, why
	}
	if skips, err = s.attempt(skips); err != nil {
		s.guilty = skips
	}
	return skips, err
}
