package loop

import "github.com/overtime-server/overtime/game"

// Seer returns a function that calls game.Seer.See as a client would, so that a sink learns which rows a player
// predicts. It uses a game.Match of its own, which its first call creates, and never changes the match's state.
//
// It marks nothing in a game without prediction, nor after the game has failed in it once. Only the match's goroutine
// may call the function.
func (m *Match) Seer() func(*game.Sight) {
	s := &seer{m: m}
	return s.see
}

type seer struct {
	m      *Match
	copy   game.Seer // nil until it is needed
	failed bool
}

func (s *seer) see(sight *game.Sight) {
	c := s.m.core
	if _, predicts := c.world.(game.Seer); !predicts || s.failed {
		return
	}
	defer func() {
		if what := recover(); what != nil {
			s.fail(&panicError{what: what})
			sight.Own = sight.Own[:0]
		}
	}()
	if s.copy == nil {
		created, err := c.def.New(game.Setup{Hz: c.head.Hz, Seats: c.head.Seats, Settings: s.m.public, Static: c.static})
		if err != nil {
			s.fail(err)
			return
		}
		s.copy = created.(game.Seer)
	}
	s.copy.See(sight)
}

func (s *seer) fail(err error) {
	s.failed, s.copy = true, nil
	s.m.cfg.Log.Warn("prediction failed on the server: a slow player's own rows may lag", "match", s.m.cfg.ID, "err", err)
}
