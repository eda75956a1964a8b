package gametest

// SkipTick lets a tick of the pause between two rounds pass, in which a server does not run the game.
func (s *Sim) SkipTick() {
	s.beginTick()
	s.events = nil
}
