package gametest

import (
	"errors"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// finale is the state of a match that has ended with open calls to its services.
type finale struct {
	on     bool
	until  uint32 // the last tick in which it gets their answers
	scores []game.Score
}

// Closing reports whether the match has ended with open calls to its services, and still waits for their answers. As on
// a server, it does so for up to 10 s. After such an end, Step gives the game nothing but those answers, the outcomes of
// transfers and grants, and the players who come or go.
func (s *Sim) Closing() bool { return s.finale.on && s.Tick < s.finale.until && s.awaitsServices() }

// Scores returns the game's score table, or nil. Once the match is closing, that is the table with which it has ended.
func (s *Sim) Scores() []game.Score {
	if s.finale.on {
		return slices.Clone(s.finale.scores)
	}
	if scorer, ok := hosting.Find[game.Scorer](s.Match); ok {
		return scorer.Scores(nil)
	}
	return nil
}

// gone reports whether a server would have stopped the match.
func (s *Sim) gone() bool { return s.over() && !s.Closing() }

func (s *Sim) awaitsServices() bool {
	return slices.ContainsFunc(s.Calls, func(c Call) bool { return !calls.BuiltIn(&c.Call) }) ||
		slices.ContainsFunc(s.answers, answer.ofService)
}

func (a answer) ofService() bool { return !calls.BuiltIn(&a.Call) }

// expectsAnswer reports whether the next tick of a closing match has an answer, without the test's help.
func (s *Sim) expectsAnswer() bool {
	faked := func(c Call) bool { return s.Services[c.Service] != nil }
	return s.Closing() && (len(s.answers) > 0 || slices.ContainsFunc(s.Calls, faked))
}

// deferEnd follows the game's Step.
func (s *Sim) deferEnd() {
	if !s.closing && s.over() && s.awaitsServices() && hosting.TakesFinalAnswers(&s.Def, s.Match) {
		s.finale = finale{on: true, until: s.Tick + uint32(calls.MaxAwaitSeconds*s.Setup.Hz), scores: s.Scores()}
	}
}

// drain takes the place of the game's tick after deferEnd.
func (s *Sim) drain() {
	invocations := s.invocations
	s.invocations = nil
	for i := range invocations {
		invocations[i].Err = errors.New("the round is over")
	}
	for i := range s.seats {
		s.seats[i].spent = s.seats[i].spent[:0]
	}
	if s.Tick > s.finale.until {
		s.answers = slices.DeleteFunc(s.answers, answer.ofService)
	}
	s.events = slices.DeleteFunc(s.events, func(e game.Event) bool { return !hosting.AfterEnd(e) })
	if len(s.answers)+len(s.transferred)+len(s.arrivals) > 0 || slices.ContainsFunc(s.events, hosting.ChangesSeats) {
		s.stepSaved()
	}
	s.handed.Invocations = invocations
}
