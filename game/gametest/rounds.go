package gametest

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/finding"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/internal/running"
	"github.com/overtime-server/overtime/game/structs"
)

// NextRound starts the next round. In its first Step, everybody joins again. If the game has Def.Intermission,
// NextRound first runs the last tick of the intermission, and passes the resulting state to the new round. As on a
// server, the next Step has the same tick number and input. NextRound returns an error if Def.New fails.
func (s *Sim) NextRound() error {
	setup := s.Setup
	setup.Seed, setup.Round = hosting.RoundSeed(s.seed, setup.Round+1), setup.Round+1
	next := setup
	if s.Def.Intermission {
		s.Ended = true
		s.beginTick()
		s.sameTick = true
		for s.step(); len(s.events) > 0; { // the leaves of whom it has kicked
			s.step()
		}
		s.Tick--
	}
	next.Previous = running.Previous(&s.Def, s.Match)
	m, err := s.Def.New(next)
	if err != nil {
		return fmt.Errorf("new round: %w", err)
	}
	s.Setup, s.Match, s.rand = setup, m, *game.NewRand(setup.Seed)
	s.Ended, s.Finished, s.CalledOff, s.FinalScores, s.began = false, false, false, nil, s.Tick+1
	s.finale = finale{}
	s.lineup.NextRound()
	s.events = slices.DeleteFunc(s.events, func(e game.Event) bool {
		return e.Kind != game.EventAdmin && (e.Kind != game.EventCommand || s.index(e.Player) < 0)
	})
	for i, p := range s.Players {
		s.events = slices.Insert(s.events, i, game.Event{Kind: game.EventJoin, Player: p.Number})
	}
	if s.past != nil {
		s.past.Clear()
	}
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
