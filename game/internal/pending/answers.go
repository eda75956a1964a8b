package pending

import (
	"errors"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/calls"
	"github.com/overtime-server/overtime/game/internal/cause"
)

// Skips are the events that a tick must keep from the game, because it panics on them.
type Skips interface{ Skips(cause.ID) bool }

// Fate is what becomes of an Answer.
type Fate uint8

// The fates.
const (
	Delivered Fate = iota // the next Step gets it
	Replaced              // it is skipped; an error takes its place, and waits for the next tick
	Dropped               // it is skipped, and is that error or an arrival
)

// An Answer is the outcome of a call, on its way to the game.
type Answer struct {
	game.Answer
	ID   cause.ID
	Fate Fate
}

func (c *Call) answer() Answer {
	a := Answer{Answer: game.Answer{Call: c.Call}, ID: c.id()}
	if c.status == callReplied {
		a.Reply = c.reply
	} else {
		a.Err = calls.Error{Text: string(c.reply), Kind: errorKinds[c.status], Code: c.code}
	}
	return a
}

// id identifies the answer of a call.
func (c *Call) id() cause.ID {
	kind := cause.Outcome
	switch StageOf(&c.Call) {
	case 0:
		kind = cause.Answer
	case StageArrive:
		kind = cause.Arrival
	}
	return cause.ID{Kind: kind, Number: c.Number}
}

// fail replaces an answer that the game has panicked on.
func (c *Call) fail() {
	c.status, c.reply = callPanicked, []byte("the game could not handle the answer of "+c.Service)
}

// HasAnswers reports whether TakeAnswers would remove or replace anything.
func (s *State) HasAnswers() bool { return s.firstAnswered() >= 0 }

func (s *State) firstAnswered() int {
	return slices.IndexFunc(s.calls, func(c Call) bool { return c.answered() })
}

// TakeAnswers removes the answered calls, and appends their answers to a list. Those of boards are left out.
func (s *State) TakeAnswers(list []Answer, f Facts, skips Skips) (_ []Answer, effects Effects) {
	if !s.HasAnswers() {
		return list, 0
	}
	kept := s.calls[:0]
	for _, call := range s.calls {
		if !call.answered() {
			kept = append(kept, call)
			continue
		}
		if call.Service == game.BoardService {
			continue
		}
		a := call.answer()
		switch {
		case !skips.Skips(a.ID):
			effects |= s.noteRefusal(f, &call, &a)
		case a.ID.Kind != cause.Arrival && call.status != callPanicked:
			a.Fate = Replaced
			call.fail()
			kept = append(kept, call)
		default:
			a.Fate = Dropped
		}
		list = append(list, a)
	}
	clear(s.calls[len(kept):])
	s.calls = kept
	return list, effects
}

// TakeFirstAnswer is TakeAnswers for a journal.EventRetry of v0.4.0 that lets the game have one answer.
func (s *State) TakeFirstAnswer() (a Answer, ok bool) {
	i := s.firstAnswered()
	if i < 0 {
		return a, false
	}
	a = s.calls[i].answer()
	s.calls = slices.Delete(s.calls, i, i+1)
	return a, true
}

// FailFirstAnswer is for one that skips the first answer, and lets the others wait.
func (s *State) FailFirstAnswer() {
	switch i := s.firstAnswered(); {
	case i < 0:
	case s.calls[i].status == callPanicked:
		s.calls = slices.Delete(s.calls, i, i+1)
	default:
		s.calls[i].fail()
	}
}

// Transfer returns the transfer of an answer whose ID is of the kind cause.Arrival or cause.Outcome.
func (a *Answer) Transfer() Transfer {
	x, _ := ParseTransfer(a.Request) // a malformed one has neither data nor players
	return x
}

// GivesBack reports whether the answer returns the data of a transfer to its sender.
func (a *Answer) GivesBack() bool {
	return StageOf(&a.Call) == stageDone && errors.Is(a.Err, game.ErrCallRefused)
}

// Detail describes an answer that the game does not get, or cannot use.
func (a *Answer) Detail() cause.Detail {
	result := "ok"
	if a.Err != nil {
		result = a.Err.Error()
	}
	if a.ID.Kind == cause.Answer {
		return cause.Detail{Name: a.Service, Lost: fmt.Sprintf("request %s; outcome %s", a.Request, result)}
	}
	x := a.Transfer()
	var players []string
	for _, p := range x.Players {
		players = append(players, p.ID)
	}
	other := fmt.Sprintf("to %s %q; outcome %s", x.To.Game, x.To.Name, result)
	if x.Stage == StageArrive {
		other = "from " + x.From.Match
	}
	return cause.Detail{Name: x.Kind, Lost: fmt.Sprintf("%s; players %v; data %s", other, players, x.Data)}
}
