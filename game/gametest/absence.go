package gametest

import (
	"strings"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
)

const (
	absenceEvery     = 10 // ticks for which a player is connected or not, on average
	absenceDeadlines = 20 // that pass at the end while nobody is
)

// absentSaveFindings plays a turn-based match whose players come and go, and reports if it changes the save of one who
// is away.
func absentSaveFindings(def game.Def, setup game.Setup, o Options) []finding.Finding {
	if !def.Saves {
		return nil
	}
	s, err := New(def, setup)
	if err != nil || !s.harness.Yields() || def.Worlds { // the first run has had no error
		return nil
	}
	d := newDriver(setup.Seed, o)
	d.noBots = true // a bot has no save
	for n := 0; n < o.Ticks && s.yieldedFault == nil && !s.harness.Over(); n++ {
		d.drive(s)
		for _, p := range s.Players {
			switch {
			case !d.rand.Chance(1, absenceEvery):
			case p.Online:
				s.Drop(p.Number)
			default:
				s.Return(p.Number)
			}
		}
		s.stepWithAbsences()
	}
	s.passDeadlines()
	n := s.yieldedFault
	if n == nil {
		return nil
	}
	where := "a " + n.What
	if strings.ContainsAny(n.What[:1], "aeiou") {
		where = "an " + n.What
	}
	return []finding.Finding{{
		Rule: "absent-save", Fails: true, Symbol: stateSymbol(s.Match),
		Problem: "this turn-based game changes the save of a player who is not connected, in " + where,
		Consequence: "they may be playing another match, which has their save: a command is then refused, " +
			s.Def.Language.Name("Step") + " removes them from this match, and any other event waits and takes them " +
			"out of that one",
		Fix: absentSaveFix,
	}}
}

const absentSaveFix = "send the change as a grant (see docs/persistence/grants.md), or keep it in the state " +
	"until the player's next command"

// passDeadlines disconnects everybody, and lets the game's deadlines pass.
func (s *Sim) passDeadlines() {
	for _, p := range s.Players {
		s.Drop(p.Number)
	}
	for n := 0; n < absenceDeadlines && s.yieldedFault == nil && !s.Ended; n++ {
		if sleeper, ok := game.AsSleeper(s.Match); ok && n > 1 {
			if at := sleeper.NextDeadline(); at != 0 {
				s.Tick = max(s.Tick, at-1)
			} else if date := s.nextDate(); date != 0 {
				s.SetTime(max(s.Now(), date))
			}
		}
		s.stepWithAbsences()
	}
}

// stepWithAbsences runs a tick. Those who are away in it then yield their saves, as if they played elsewhere.
func (s *Sim) stepWithAbsences() {
	for _, p := range s.Players {
		if p.Online {
			s.harness.Renew(p.Number)
		}
	}
	s.Step()
	for _, p := range s.Players {
		if !p.Online && !s.harness.Yielded(p.Number) {
			s.edited().Revoke(p.Number)
		}
	}
}
