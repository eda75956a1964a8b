package contest

import (
	"iter"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/behavior"
)

// Bounds of the leavers that a round remembers. They are saved with every tick.
const (
	MaxLeavers = 2 * game.MostSeats
	minLeavers = 16 // without behavior.KeptLeavers; more if the match has more seats
)

// leaving is a seat that was given up in this tick, in which the game can still make its line final.
type leaving struct {
	line         Standing
	number, next uint32 // as in Final
}

// Leavers yields the lines of those who are absent from the round, have left it, or have a final score in it.
func (s *State) Leavers() iter.Seq[Standing] { return slices.Values(s.leavers) }

// HasLeavers reports whether there are any.
func (s *State) HasLeavers() bool { return len(s.leavers) > 0 }

// noteLeaver remembers a player who leaves a running round, so that quitting does not avoid a loss.
func (s *State) noteLeaver(t *Tick, p game.Player, gone, next uint32) {
	early := t.Phase == Waiting && t.has(behavior.KeptLeavers) // in the tick in which they came
	if !t.Head.HasStore() || p.Spectator || t.Phase != Running && !t.RoundEnded && !early {
		return
	}
	if t.points == nil && !early { // once a tick, however many leave
		t.points, _ = s.scoreTable(t)
	}
	line := s.line(t, p, t.points)
	line.Left = true
	if !t.has(behavior.KeptLeavers) {
		if len(s.leavers) >= max(minLeavers, t.Head.Seats) {
			s.leavers = slices.Delete(s.leavers, 0, 1)
		}
		s.leavers = append(s.leavers, line)
		return
	}
	line.Gone = gone
	if p.Online {
		line.Gone = t.N
	}
	t.leaving = append(t.leaving, leaving{line, p.Number, next})
}

// EndTick follows the game's step, and needs no Facts. It reports whether the tick has dropped a line, because the
// round had MaxLeavers.
func (s *State) EndTick(t *Tick) (overflow bool) {
	for _, x := range t.leaving {
		if line := s.finalLine(x.number); line != nil {
			line.Final.Next = x.next
		} else {
			s.addLeaver(t, x.line)
		}
	}
	return t.overflow
}

func (s *State) finalLine(number uint32) *Standing {
	if i := slices.IndexFunc(s.leavers, func(x Standing) bool { return x.Final.Number == number }); i >= 0 {
		return &s.leavers[i]
	}
	return nil
}

// FinalScore fixes the points of a player who has a seat, or leaves in this tick.
func (s *State) FinalScore(t *Tick, p game.Player, points int32) {
	if p.Spectator || !t.has(behavior.FinalScores) || t.Intermission {
		return
	}
	s.attendFinish(p)
	s.lineup.Finish(p.ID)
	if !t.Head.HasStore() {
		return
	}
	if line := s.finalLine(p.Number); line != nil {
		line.Points, line.Team = points, p.Team
		return
	}
	line := s.line(t, p, map[uint32]int32{p.Number: points})
	line.Final = Final{Tick: t.N, Number: p.Number}
	s.addLeaver(t, line)
}

// addLeaver keeps one line for each player. Beyond the bound, the oldest line without points gives way, if there is
// one.
func (s *State) addLeaver(t *Tick, line Standing) {
	if i := slices.IndexFunc(s.leavers, func(x Standing) bool { return x.ID == line.ID }); i >= 0 {
		if known := &s.leavers[i]; known.Final.Tick == 0 || line.Final.Tick == 0 { // else the first seat counts
			*known = known.Merge(line, false) // one is Left, so the points are not compared
		}
		return
	}
	s.leavers = append(s.leavers, line)
	if len(s.leavers) > MaxLeavers {
		t.overflow = true
		i := max(0, slices.IndexFunc(s.leavers, func(x Standing) bool { return x.Points == 0 }))
		s.leavers = slices.Delete(s.leavers, i, i+1)
	}
}

func (s Standing) unscoredLeaver() bool { return s.Unscored && s.Final.Tick == 0 }

// UnscoredLeavers returns how many lines ForgetUnscored would drop.
func (s *State) UnscoredLeavers() (n int) {
	for _, x := range s.leavers {
		if x.unscoredLeaver() {
			n++
		}
	}
	return n
}

// ForgetUnscored drops the leavers who have no score, since the round of a world may never end.
func (s *State) ForgetUnscored() { s.leavers = slices.DeleteFunc(s.leavers, Standing.unscoredLeaver) }

// Forget is State.Forget for a player who has left in this tick.
func (t *Tick) Forget(id string) {
	t.leaving = slices.DeleteFunc(t.leaving, func(x leaving) bool { return x.line.ID == id })
}

// CloseRound returns the standings of the round that this tick has ended with a result, or has abandoned. present are
// the players and spectators.
func (s *State) CloseRound(t *Tick, present []game.Player, result []byte) Standings {
	points, lines := s.scoreTable(t)
	for _, p := range present {
		if !p.Spectator {
			lines = append(lines, s.line(t, p, points))
		}
	}
	round := Standings{Round: t.Round, Tick: t.N, Lines: append(lines, s.leavers...), Abandoned: !t.RoundEnded,
		CalledOff: t.calledOff, Attendance: s.attended(t)}
	round.Scored = points != nil || slices.ContainsFunc(s.leavers, func(x Standing) bool { return x.Final.Tick != 0 })
	if t.RoundEnded {
		round.Result = result
	}
	s.leavers = nil
	s.keepRound(round)
	return round
}
