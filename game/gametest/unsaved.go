package gametest

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/structs"
)

// stepSaved runs the game. As a server does, it runs the tick again without the events whose saves cannot be written.
func (s *Sim) stepSaved() {
	s.causes.Watched, s.unsaved = nil, nil
	if _, typed := structs.Inspect(s.Match); !typed || !s.Def.Saves {
		s.stepRows()
		return
	}
	s.before = s.Match.Save(s.before[:0])
	start := s.fork()
	var all cause.Remedy
	for s.stepGame(nil); len(s.causes.Faults) > 0; s.stepGame(all.Decline) {
		watched, r := len(s.causes.Watched), s.causes.Remedy(false)
		r.Remove = slices.DeleteFunc(r.Remove, func(f cause.SaveFault) bool { return s.index(f.Player) < 0 })
		if len(r.Decline)+len(r.Remove) == 0 && watched == len(s.causes.Watched) {
			panic(s.causes.Faults[0])
		}
		all.Decline, all.Remove = append(all.Decline, r.Decline...), append(all.Remove, r.Remove...)
		s.rewind(&start)
		for _, f := range all.Remove {
			s.remove(f.Player)
		}
	}
	for _, f := range slices.Concat(all.Decline, all.Remove) {
		s.logNotice(f.Notice())
	}
}

// fork returns a copy of all that a tick can change, except for the match.
func (s *Sim) fork() Sim {
	c := *s
	c.Players, c.seats, c.events = slices.Clone(s.Players), slices.Clone(s.seats), slices.Clone(s.events)
	c.invocations, c.lineup = slices.Clone(s.invocations), hosting.NewLineup(s.lineup.Entries())
	c.Saves, c.LaterSaves, c.EarlierSaves = maps.Clone(s.Saves), maps.Clone(s.LaterSaves), maps.Clone(s.EarlierSaves)
	c.FinalScores, c.Absent, c.leavers = maps.Clone(s.FinalScores), maps.Clone(s.Absent), maps.Clone(s.leavers)
	return c
}

// rewind goes back to the start of the tick. The match keeps its address, which the test may hold.
func (s *Sim) rewind(start *Sim) {
	start.causes = s.causes
	*s = start.fork()
	if err := s.Match.Load(s.before); err != nil {
		panic(fmt.Errorf("loading the saved state: %w", err))
	}
}

// trackEvents names the events of the Step that is about to run.
func (s *Sim) trackEvents(declined []cause.SaveFault) {
	c, t := &s.causes, &s.handed
	c.BeginTick(s.Tick, true)
	c.BeginStep()
	c.SaveLimit, c.Calls = s.saveLimit(), simCalls{s}
	c.Yielded = s.yielded
	for _, f := range declined {
		c.Decline(f.Event, f.Reason.For(f.Player))
	}
	for i := range t.Events {
		c.Hand(cause.Events, cause.OfEvent(&t.Events[i], i))
	}
	hand := func(list cause.List, kind cause.Kind, count int) {
		for i := range uint32(count) {
			c.Hand(list, cause.ID{Kind: kind, Number: i})
		}
	}
	hand(cause.Answers, cause.Answer, len(t.Answers))
	hand(cause.Transferred, cause.Outcome, len(t.Transferred))
	hand(cause.Arrivals, cause.Arrival, len(t.Arrivals))
	hand(cause.Invocations, cause.Method, len(t.Invocations))
}

func (s *Sim) saveLimit() int {
	if s.Def.LargeSaves {
		return game.MaxLargeSave
	}
	return game.MaxSave
}

func (s *Sim) logNotice(n cause.Notice) {
	if n.Kind == cause.Late { // as is any timer when a test skips ticks
		return
	}
	if n.Reason == cause.SaveYielded && s.yieldedFault == nil {
		s.yieldedFault = &n
	}
	if s.Log(n.Kind.String(), "event", n.What, "err", n.Why); n.Reason == cause.SaveTooLarge {
		s.unsaved = fmt.Errorf("%s of player %d: %s", n.What, n.Player, n.Why)
	}
}

type simCalls struct{ *Sim }

// ReplaceRequest implements cause.Calls.
func (s simCalls) ReplaceRequest(old, request []byte) {
	for i := len(s.Calls) - 1; i >= 0 && s.Calls[i].Tick == s.Tick; i-- {
		if bytes.Equal(s.Calls[i].Request, old) {
			s.Calls[i].Request = request
			return
		}
	}
}

// SetSender implements cause.Calls. A Sim stores every save, so it has no use for payers.
func (s simCalls) SetSender(index int, request []byte, _ []string) { s.Calls[index].Request = request }

// CallCount implements cause.Calls.
func (s simCalls) CallCount() int { return len(s.Calls) }

// QueueGrant implements cause.Calls.
func (s simCalls) QueueGrant(c game.Call) { s.addCall(c) }

// RequestBytes implements cause.Calls.
func (s simCalls) RequestBytes() (n int) {
	for i := range s.Calls {
		n += len(s.Calls[i].Request)
	}
	return n
}

func (simCalls) SharesSaves() bool { return false }

// The marks are for the store, which a Sim does not have.
func (simCalls) MarkPaid(int)      {}
func (simCalls) MarkRefund(bool)   {}
func (simCalls) MarkRepeat(string) {}
