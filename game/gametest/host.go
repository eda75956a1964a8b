package gametest

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
)

var (
	_ game.Host       = (*Sim)(nil)
	_ game.Finisher   = (*Sim)(nil)
	_ game.Locker     = (*Sim)(nil)
	_ game.Rewinder   = (*Sim)(nil)
	_ game.Finalizer  = (*Sim)(nil)
	_ game.Saver      = (*Sim)(nil)
	_ game.Caller     = (*Sim)(nil)
	_ game.Transferer = (*Sim)(nil)
	_ game.Logger     = (*Sim)(nil)
)

// Inputs implements [game.Host]. It returns a player's samples for the current tick.
func (s *Sim) Inputs(player uint32) []game.Input {
	if i := s.index(player); i >= 0 {
		return s.seats[i].spent
	}
	return nil
}

// NewID implements game.Host.
func (s *Sim) NewID() uint32 { s.lastID++; return s.lastID }

// Send implements [game.Host]. The message is in Sent until the next tick. Send panics if the message is too long or
// addressed to [game.Near], where a server would log an error.
func (s *Sim) Send(to game.Channel, msg []byte) {
	if len(msg) > game.MaxSend {
		panic(fmt.Sprintf("message is %d bytes, the maximum is %d", len(msg), game.MaxSend))
	}
	if to.IsNear() {
		panic(fmt.Sprintf("message sent to channel %s, which can only carry rows", to))
	}
	s.Messages++
	s.Sent = append(s.Sent, Message{to, append([]byte(nil), msg...)})
}

// Finish implements game.Finisher.
func (s *Sim) Finish(result []byte) {
	if !s.Ended {
		s.Finished = true
		s.End(result)
	}
	s.Finished = s.Finished || s.handed.Intermission
}

// Lock implements game.Locker.
func (s *Sim) Lock(on bool) { s.Locked = on }

// Saved implements game.Saver.
func (s *Sim) Saved(player uint32) []byte { return append([]byte(nil), s.Saves[player]...) }

// Save implements [game.Saver]. It panics if the game does not set Def.Saves or the data is too large, where a server
// would log an error.
func (s *Sim) Save(player uint32, data []byte) {
	limit := game.MaxSave
	if s.Def.LargeSaves {
		limit = game.MaxLargeSave
	}
	if !s.Def.Saves || len(data) > limit {
		panic(fmt.Sprintf("player save of %d bytes: saves require Def.Saves, and the maximum is %d bytes",
			len(data), limit))
	}
	if s.Saves == nil {
		s.Saves = map[uint32][]byte{}
	}
	s.Saves[player] = append([]byte(nil), data...)
}

// FinalScore implements game.Finalizer.
func (s *Sim) FinalScore(player uint32, points int32) {
	if s.FinalScores == nil {
		s.FinalScores = map[uint32]int32{}
	}
	s.FinalScores[player] = points
}

// SetTeam implements game.Host.
func (s *Sim) SetTeam(player, team uint32) {
	if p := s.Player(player); p != nil {
		p.Team = team
	}
}

// Kick implements game.Host.
func (s *Sim) Kick(player uint32, _ string) { s.Kicked = append(s.Kicked, player) }

// End implements game.Host.
func (s *Sim) End(result []byte) {
	if !s.Ended {
		s.Ended, s.Result = true, append([]byte{}, result...)
	}
}

// Saw implements [game.Rewinder]. It rewinds to the Seen tick of the player's input, by default the previous tick; see
// [Sim.Input].
func (s *Sim) Saw(player, row uint32) []int32 {
	i := s.index(player)
	if i < 0 || s.past == nil || len(s.seats[i].spent) == 0 {
		return nil
	}
	in := s.seats[i].spent[len(s.seats[i].spent)-1]
	return s.past.Saw(s.Tick, in.Seen, in.Frac, player, s.Players[i].Team, row)
}

// SawAt is like Saw, but rewinds to the given tick. Package structs calls it for a game with an input delay.
func (s *Sim) SawAt(player, row, tick uint32) []int32 {
	i := s.index(player)
	if i < 0 || s.past == nil {
		return nil
	}
	return s.past.Saw(s.Tick, tick, 0, player, s.Players[i].Team, row)
}
