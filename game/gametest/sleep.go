package gametest

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
)

// Emitted records a call of Tick.Emit.
type Emitted struct {
	Tick uint32
	Name string
	Data []byte
}

const (
	sleepEvery = 25      // ticks of play between two absences of all players
	sleepSteps = 100     // ticks that are stepped during each
	sleepLong  = 1 << 22 // ticks that are skipped if there is no deadline
)

// verifySleep checks that a game.Sleeper does nothing before its deadline, so that skipping ticks equals stepping them.
func verifySleep(def game.Def, setup game.Setup, o Options) error {
	s, err := New(def, setup)
	if err != nil {
		return err
	}
	if _, ok := game.AsSleeper(s.Match); !ok {
		return nil
	}
	d := newDriver(setup.Seed, o)
	for i := 1; i <= o.Ticks && !s.Ended; i++ {
		d.drive(s)
		s.Step()
		if i%sleepEvery != 0 && i > 5 {
			continue
		}
		if err := s.checkAbsence(); err != nil {
			return fmt.Errorf("tick %d: %w", s.Tick, err)
		}
	}
	return nil
}

// checkAbsence disconnects all players until the next deadline.
func (s *Sim) checkAbsence() error {
	for _, p := range slices.Clone(s.Players) {
		if p.Online {
			s.Drop(p.Number)
			defer s.Return(p.Number)
		}
	}
	for s.Step(); s.harness.HasKicked(); {
		s.Step()
	}
	if len(s.Calls)+len(s.Transfers) > 0 || s.Ended { // such a match stays awake
		return nil
	}
	sleeper, _ := game.AsSleeper(s.Match)
	deadline := sleeper.NextDeadline()
	last := s.Tick + sleepLong
	if deadline != 0 {
		last = min(last, deadline-1)
	}
	if date := s.nextDate(); date != 0 {
		last = min(last, s.Tick+max(1, s.ticksUntil(date))-1)
	}
	state, before := s.Match.Save(nil), s.effects()
	l := s.Def.Language
	for steps := 1; s.Tick < last && !s.Ended; steps++ {
		if steps == sleepSteps {
			s.Tick = last - 1
		}
		s.Step()
		switch now := s.Match.Save(nil); {
		case !bytes.Equal(state, now):
			return fmt.Errorf("%s returned %d, but %s changed the state earlier, without an event or input "+
				"(compare %s instead of counting ticks): %s",
				l.Name("NextDeadline"), deadline, l.Name("Step"), l.Name("Tick.N"), difference(l, state, now))
		case s.effects() != before:
			return fmt.Errorf("%s returned %d, but %s acted earlier, without an event or input: "+
				"it sent, emitted, published, called, ended, or used %s or %s",
				l.Name("NextDeadline"), deadline, l.Name("Step"), l.Name("Tick.Rand"), l.Name("Tick.NewID"))
		}
	}
	return nil
}

// effects is what a tick can change besides the game's state.
type effects struct {
	rand                              game.Rand
	nextID                            uint32
	messages, emitted, calls, players int
	ended, locked                     bool
}

func (s *Sim) effects() effects {
	calls := len(s.Calls) + len(s.Transfers) + len(s.BoardWrites)
	emitted := len(s.Emitted) + len(s.Published)
	return effects{s.harness.Rand(), s.NextID(), s.Messages, emitted, calls, len(s.Players), s.Ended, s.Locked}
}
