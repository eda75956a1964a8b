package gametest

import "github.com/overtime-server/overtime/game"

// Knock returns what the game's door says to a visitor: nil, or the reason to refuse them. It fills in v.Free and
// v.Now. [Sim.Join] does not ask the door, whereas a [Cluster] does.
func (s *Sim) Knock(v game.Visitor) error { return s.askDoor(v, s.freeSeats()) }

func (s *Sim) askDoor(v game.Visitor, free int) error {
	if s.Def.Door == nil {
		return nil
	}
	if v.Free = max(0, free); s.Def.Clock {
		v.Now = s.Now()
	}
	return s.Def.Door(s.Match, v)
}

func (s *Sim) freeSeats() int {
	free := s.Setup.Seats
	for _, p := range s.Players {
		if !p.Spectator {
			free--
		}
	}
	return free
}
