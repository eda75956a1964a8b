package gametest

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/structs"
)

// NextRound starts the next round. In its first Step, everybody joins again. If the game has Def.Intermission,
// NextRound first runs the last tick of the intermission, and passes the resulting state to the new round. As on a
// server, the next Step has the same tick number and input. NextRound returns an error if Def.New fails.
func (s *Sim) NextRound() error {
	if s.Def.Intermission {
		s.harness.EndRound()
		s.Ended = true
		s.step()
		for s.Tick--; s.harness.HasKicked(); s.Tick-- {
			s.runTick()
		}
		s.sameTick = true
	}
	err := s.edited().NextRound(func(next game.Setup) error {
		setup := s.Setup
		setup.Seed = next.Seed
		setup.Round = next.Round
		setup.Previous = next.Previous
		m, err := s.Def.New(setup)
		if err == nil {
			setup.Previous = nil
			s.Setup, s.Match = setup, m
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("new round: %w", err)
	}
	s.Finished, s.CalledOff = false, false
	s.FinalScores, s.final = nil, false
	s.show()
	return nil
}

// rounds lets a game with an intermission go on to its next round after a while.
func (d *driver) rounds(s *Sim) {
	if s.Def.Intermission && s.Ended && d.rand.Chance(1, 20) {
		d.do(s, act{kind: actNextRound})
	}
}

// secondRoundFindings ends a round early, because few games reach their second within a run.
func secondRoundFindings(def game.Def, setup game.Setup, o Options) (list []finding.Finding) {
	if !def.Intermission || def.Rounds == 1 {
		return nil
	}
	playUnusual(def, setup, o, func(s *Sim, d *driver) {
		for range min(o.Ticks, 30) {
			d.drive(s)
			s.Step()
		}
		if s.NextRound() != nil {
			return
		}
		defer func() { // also if the mistake makes the tick panic
			if m, ok := structs.Inspect(s.Match); ok {
				list = m.StateFindings()
			}
		}()
		s.Step()
	})
	return list
}
