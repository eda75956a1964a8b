package replica

import "fmt"

// Demote returns a Standby that holds the state after the last tick, for an owner that has handed its match over. The
// match must have stopped stepping. Errors: ErrEmpty if that tick has no checkpoint, ErrGame and ErrConfig.
func (s *Source) Demote(cfg StandbyConfig) (*Standby, error) {
	kept, err := NewStandby(cfg)
	if err != nil {
		return nil, err
	}
	head := s.cfg.Header
	rules, ok := cfg.Game(head.Game, head.Version)
	if !ok {
		return nil, fmt.Errorf("%w: %s version %d", ErrGame, head.Game, head.Version)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.save.ok || s.save.tick != s.tick {
		return nil, ErrEmpty
	}
	kept.loaded, kept.head, kept.rules, kept.inexact = true, head, rules, s.inexact
	kept.since, kept.tick, kept.hash, kept.history = s.cfg.Since, s.tick, s.hash, s.history
	kept.state.Set(&s.save.state)
	return kept, nil
}
