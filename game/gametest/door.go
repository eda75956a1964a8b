package gametest

import "github.com/overtime-server/overtime/game"

// Knock returns what the game's door says to a visitor: nil, or the reason to refuse them. It fills in v.Free and
// v.Now. [Sim.Join] does not ask the door, whereas a [Cluster] does.
func (s *Sim) Knock(v game.Visitor) error {
	if s.Def.Door == nil {
		return nil
	}
	v.Free = max(0, s.harness.FreeSeats())
	if s.Def.Clock {
		v.Now = s.Now()
	}
	return s.Def.Door(s.Match, v)
}
