package gametest

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/hosting"
)

// As a host, a Sim passes everything on to the server's, and notes in its fields what no state of the match shows.

var _ hosting.Host = (*Sim)(nil)

// Inputs implements [game.Host]. It returns a player's samples for the current tick.
func (s *Sim) Inputs(player uint32) []game.Input { return s.host.Inputs(player) }

// NewID implements game.Host.
func (s *Sim) NewID() uint32 { return s.host.NewID() }

// NextID returns the id that NewID will return next.
func (s *Sim) NextID() uint32 { return s.host.NextID() }

// Reseed implements game.Reseeder. It does nothing, so that all numbers follow from the seed.
func (s *Sim) Reseed() { s.host.Reseed() }

// Saw implements [game.Host]. It rewinds to the Seen tick of the player's input, by default the previous tick; see
// [Sim.Input].
func (s *Sim) Saw(player, row uint32) []int32 { return s.host.Saw(player, row) }

// SawAt is like Saw, but rewinds to the given tick. Package structs calls it for a game with an input delay.
func (s *Sim) SawAt(player, row, tick uint32) []int32 { return s.host.SawAt(player, row, tick) }

// SawByKeyOnly returns false, as in every new match. Package structs calls it.
func (s *Sim) SawByKeyOnly() bool { return s.host.SawByKeyOnly() }

// RevisedInput returns true, as in every new tick. Package structs calls it.
func (s *Sim) RevisedInput() bool { return s.host.RevisedInput() }

// Repeats returns 0, because a Sim repeats no input. Package structs calls it.
func (s *Sim) Repeats(player uint32) uint32 { return s.host.Repeats(player) }

// LastInput returns a player's last sample. Package structs calls it.
func (s *Sim) LastInput(player uint32) game.Input { return s.host.LastInput(player) }

// NotePredicted does nothing, as on a server. Package structs calls it.
func (s *Sim) NotePredicted(to game.Channel, msg []byte) { s.host.NotePredicted(to, msg) }

// Causes returns what follows the events of a tick. Package structs calls it.
func (s *Sim) Causes() any { return s.host.Causes() }

// Lineup implements game.Host. It is nil before the first call of [Sim.Expect].
func (s *Sim) Lineup() game.Lineup { return s.host.Lineup() }

// Options returns those with which a player has joined; see [Sim.JoinWith].
func (s *Sim) Options(player uint32) string { return s.host.Options(player) }

// Leaver returns a player even if their [game.EventLeave] is in this tick. Package structs calls it.
func (s *Sim) Leaver(player uint32) game.Player {
	if !s.stepping && s.Player(player) != nil {
		return *s.Player(player)
	}
	return s.host.Leaver(player)
}

// Send implements [game.Host]. The message is in Sent until the next tick. Send panics if the message is too long or
// addressed to [game.Near], where a server would log an error.
func (s *Sim) Send(to game.Channel, msg []byte) {
	if len(msg) > game.MaxSend {
		panic(fmt.Sprintf("message is %d bytes, the maximum is %d", len(msg), game.MaxSend))
	}
	if to.IsNear() {
		panic(fmt.Sprintf("message sent to channel %s, which can only carry rows", to))
	}
	s.host.Send(to, msg)
	s.Messages++
	s.Sent = append(s.Sent, Message{to, append([]byte(nil), msg...)})
}

// Log implements [game.Host] by appending to Logged.
func (s *Sim) Log(message string, args ...any) {
	for i := 0; i+1 < len(args); i += 2 {
		message += fmt.Sprintf(" %v=%+v", args[i], args[i+1])
	}
	if len(args)%2 == 1 { // as package slog shows it
		message += fmt.Sprintf(" !BADKEY=%+v", args[len(args)-1])
	}
	s.Logged = append(s.Logged, message)
}

// Emit implements game.Host. As on a server, an event beyond the limits is dropped, and Logged says why.
func (s *Sim) Emit(name string, data []byte) {
	s.host.Emit(name, data)
	s.show()
}

// Call implements game.Host, with the limits of a server.
func (s *Sim) Call(c game.Call) error {
	defer s.show()
	return s.host.Call(c)
}

// Transfer implements game.Host, with the limits of a server. The transfer waits in Transfers.
func (s *Sim) Transfer(x game.Transfer) error {
	defer s.show()
	return s.host.Transfer(x)
}

// Lock implements game.Host.
func (s *Sim) Lock(on bool) {
	s.host.Lock(on)
	s.show()
}

// SetTeam implements game.Host.
func (s *Sim) SetTeam(player, team uint32) {
	s.host.SetTeam(player, team)
	if p := s.Player(player); p != nil {
		p.Team = team
	}
}

// Kick implements game.Host.
func (s *Sim) Kick(player uint32, why string) {
	if s.stepping {
		s.host.Kick(player, why)
	}
	if s.Player(player) != nil && !slices.Contains(s.Kicked, player) {
		s.Kicked = append(s.Kicked, player)
	}
}

// End implements game.Host.
func (s *Sim) End(result []byte) {
	s.host.End(result)
	s.show()
}

// Finish implements game.Host.
func (s *Sim) Finish(result []byte) {
	s.Finished = s.Finished || !s.harness.Ended() || s.intermission
	s.host.Finish(result)
	s.show()
}

// CallOff implements game.Host.
func (s *Sim) CallOff(result []byte, match bool) {
	running := !s.harness.Ended()
	s.host.CallOff(result, match)
	if !s.harness.Draining() {
		s.CalledOff = s.CalledOff || running || match
		s.Finished = s.Finished || match && (running || s.intermission)
	}
	s.show()
}

// FinalScore implements game.Host.
func (s *Sim) FinalScore(player uint32, points int32) {
	s.host.FinalScore(player, points)
	if s.plays(player) && !s.intermission {
		if s.FinalScores == nil {
			s.FinalScores = map[uint32]int32{}
		}
		s.FinalScores[player] = points
	}
}

// SetAbsent implements game.Host.
func (s *Sim) SetAbsent(player uint32, absent bool) {
	s.host.SetAbsent(player, absent)
	if !absent {
		delete(s.Absent, player)
	} else if s.plays(player) {
		if s.Absent == nil {
			s.Absent = map[uint32]bool{}
		}
		s.Absent[player] = true
	}
}

func (s *Sim) plays(player uint32) bool {
	p := s.Leaver(player)
	return p.Number != 0 && !p.Spectator
}

// Between ticks, the saves are those of the store: Saves, LaterSaves and EarlierSaves.

// Saved implements game.Host.
func (s *Sim) Saved(player uint32) []byte {
	if s.stepping {
		return s.host.Saved(player)
	}
	return append([]byte(nil), s.Saves[player]...)
}

// SaveIsLater reports whether LaterSaves has a player. Package structs calls it.
func (s *Sim) SaveIsLater(player uint32) bool {
	if s.stepping {
		return s.host.SaveIsLater(player)
	}
	return s.LaterSaves[player]
}

// SaveIsEarlier reports whether EarlierSaves has a player. Package structs calls it.
func (s *Sim) SaveIsEarlier(player uint32) bool {
	if s.stepping {
		return s.host.SaveIsEarlier(player)
	}
	return s.EarlierSaves[player]
}

// Save implements [game.Host]. It panics if the game does not set Def.Saves or the data is too large, where a server
// would log an error.
func (s *Sim) Save(player uint32, data []byte) {
	if limit := s.harness.SaveLimit(); !s.Def.Saves || len(data) > limit {
		panic(fmt.Sprintf("player save of %d bytes: saves require Def.Saves, and the maximum is %d bytes",
			len(data), limit))
	}
	old := s.Saved(player)
	switch {
	case bytes.Equal(data, old):
	case !s.stepping:
		s.keep(write{player, slices.Clone(data), s.LaterSaves[player]})
	default:
		s.host.Save(player, data)
		if now := s.Saved(player); !bytes.Equal(now, old) {
			s.writes = append(s.writes, write{player, now, s.SaveIsLater(player)})
		}
	}
}
