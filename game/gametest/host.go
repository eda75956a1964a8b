package gametest

import (
	"fmt"
	"slices"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/internal/cause"
	"github.com/overtime-server/overtime/game/internal/hosting"
	"github.com/overtime-server/overtime/game/journal"
)

var _ hosting.Host = (*Sim)(nil)

// Inputs implements [game.Host]. It returns a player's samples for the current tick.
func (s *Sim) Inputs(player uint32) []game.Input {
	if i := s.index(player); i >= 0 {
		return s.seats[i].spent
	}
	return nil
}

// NewID implements game.Host.
func (s *Sim) NewID() uint32 { s.lastID++; return s.lastID }

// NextID returns the id that NewID will return next.
func (s *Sim) NextID() uint32 { return s.lastID + 1 }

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

// Finish implements game.Host.
func (s *Sim) Finish(result []byte) {
	if !s.Ended {
		s.Finished = true
		s.End(result)
	}
	s.Finished = s.Finished || s.handed.Intermission
}

// Lock implements game.Host.
func (s *Sim) Lock(on bool) { s.Locked = on }

// Saved implements game.Host.
func (s *Sim) Saved(player uint32) []byte {
	if !s.reaches(player) {
		return nil
	}
	return append([]byte(nil), s.Saves[player]...)
}

// reaches reports whether the caller has access to a player. A test always has, and the game until their leave.
func (s *Sim) reaches(player uint32) bool { return !s.stepping || s.Leaver(player).Number != 0 }

// Leaver returns a player even if their [game.EventLeave] is in this tick. Package structs calls it.
func (s *Sim) Leaver(player uint32) game.Player {
	if p := s.Player(player); p != nil {
		return *p
	}
	return s.leavers[player]
}

// SaveIsLater reports whether LaterSaves has a player. Package structs calls it.
func (s *Sim) SaveIsLater(player uint32) bool { return s.LaterSaves[player] && s.reaches(player) }

// SaveIsEarlier reports whether EarlierSaves has a player. Package structs calls it.
func (s *Sim) SaveIsEarlier(player uint32) bool { return s.EarlierSaves[player] && s.reaches(player) }

// RevisedInput returns true, as in every new tick. Package structs calls it.
func (s *Sim) RevisedInput() bool { return true }

// Repeats returns 0, because a Sim repeats no input. Package structs calls it.
func (s *Sim) Repeats(uint32) uint32 { return 0 }

// LastInput returns a player's last sample. Package structs calls it.
func (s *Sim) LastInput(player uint32) (none game.Input) {
	if i := s.index(player); i >= 0 {
		return s.seats[i].last
	}
	return none
}

// SawByKeyOnly returns false, as in every new match. Package structs calls it.
func (s *Sim) SawByKeyOnly() bool { return false }

// NotePredicted does nothing, as on a server. Package structs calls it.
func (s *Sim) NotePredicted(game.Channel, []byte) {}

// Causes returns what follows the events of a tick. Package structs calls it.
func (s *Sim) Causes() any {
	s.causes.Format = journal.Latest()
	return &s.causes
}

// Save implements [game.Host]. It panics if the game does not set Def.Saves or the data is too large, where a server
// would log an error.
func (s *Sim) Save(player uint32, data []byte) {
	limit := s.saveLimit()
	if !s.Def.Saves || len(data) > limit {
		panic(fmt.Sprintf("player save of %d bytes: saves require Def.Saves, and the maximum is %d bytes",
			len(data), limit))
	}
	if !s.reaches(player) {
		return
	}
	if s.stepping && slices.Contains(s.yielded, player) {
		if string(data) != string(s.Saves[player]) {
			fault := cause.SaveFault{Player: player, Reason: cause.SaveYielded, Text: cause.SaveYielded.Error()}
			s.logNotice(fault.Notice())
			s.dropped = true
		}
		return
	}
	if s.Saves == nil {
		s.Saves = map[uint32][]byte{}
	}
	if s.LaterSaves[player] && journal.MarkSave(string(data), 1) == string(data) { // it cannot carry the mark
		delete(s.LaterSaves, player)
	}
	if string(data) != string(s.Saves[player]) {
		delete(s.EarlierSaves, player)
	}
	s.Saves[player] = append([]byte(nil), data...)
}

// Reseed implements game.Reseeder. It does nothing, so that all numbers follow from the seed.
func (s *Sim) Reseed() {}

// FinalScore implements game.Host.
func (s *Sim) FinalScore(player uint32, points int32) {
	if !s.reaches(player) || s.Leaver(player).Spectator || s.stepping && s.handed.Intermission {
		return
	}
	if s.FinalScores == nil {
		s.FinalScores = map[uint32]int32{}
	}
	s.FinalScores[player] = points
	s.lineup.Finish(s.Leaver(player).ID)
}

// SetTeam implements game.Host.
func (s *Sim) SetTeam(player, team uint32) {
	if p := s.Player(player); p != nil {
		p.Team = team
		s.lineup.SetTeam(*p)
	}
}

// Kick implements game.Host.
func (s *Sim) Kick(player uint32, _ string) {
	if s.index(player) >= 0 && !slices.Contains(s.Kicked, player) {
		s.Kicked = append(s.Kicked, player)
	}
}

// End implements game.Host.
func (s *Sim) End(result []byte) {
	if !s.Ended {
		s.Ended, s.Result = true, append([]byte{}, result...)
	}
}

// Saw implements [game.Host]. It rewinds to the Seen tick of the player's input, by default the previous tick; see
// [Sim.Input].
func (s *Sim) Saw(player, row uint32) []int32 {
	i := s.index(player)
	if i < 0 || s.past == nil || len(s.seats[i].spent) == 0 {
		return nil
	}
	in := s.seats[i].spent[len(s.seats[i].spent)-1]
	return s.rewound(&s.Players[i], row, in.Seen, in.Frac)
}

func (s *Sim) rewound(p *game.Player, row, tick uint32, frac uint8) []int32 {
	if values := s.past.Saw(s.Tick, tick, frac, p.Number, p.Team, row); values != nil && !s.past.Teleported() {
		return values
	}
	return nil
}

// SawAt is like Saw, but rewinds to the given tick. Package structs calls it for a game with an input delay.
func (s *Sim) SawAt(player, row, tick uint32) []int32 {
	i := s.index(player)
	if i < 0 || s.past == nil {
		return nil
	}
	return s.rewound(&s.Players[i], row, tick, 0)
}
