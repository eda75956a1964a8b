package gametest

import (
	"fmt"

	"github.com/overtime-server/overtime/game"
)

// checkLoads gives Load what nobody saved: prefixes, additions, noise, and saved bytes with bits flipped.
func checkLoads(sim *Sim, save []byte, rnd *game.Rand) error {
	s := &loadTarget{sim: sim}
	step := max(1, len(save)/200)
	for n := 0; n < len(save); n += step {
		if err := mustRefuse(s, save[:n], fmt.Sprintf("the first %d of %d bytes", n, len(save))); err != nil {
			return err
		}
	}
	if err := mustRefuse(s, append(save[:len(save):len(save)], 0), "one byte too many"); err != nil {
		return err
	}
	for range 200 {
		noise := make([]byte, 1+rnd.IntN(2*len(save)+64))
		for i := range noise {
			noise[i] = byte(rnd.Uint64())
		}
		if _, err := s.load(noise); err != nil {
			return fmt.Errorf("loading %d random bytes: %w", len(noise), err)
		}
		flipped := append([]byte(nil), save...)
		for range 1 + rnd.IntN(4) {
			if len(flipped) > 0 {
				flipped[rnd.IntN(len(flipped))] ^= 1 << rnd.IntN(8)
			}
		}
		if _, err := s.load(flipped); err != nil {
			return fmt.Errorf("loading a state with flipped bits: %w", err)
		}
	}
	return nil
}

func mustRefuse(s *loadTarget, b []byte, what string) error {
	refused, err := s.load(b)
	if err != nil {
		return fmt.Errorf("loading %s: %w", what, err)
	}
	if refused == nil {
		return fmt.Errorf("loading %s returns no error", what)
	}
	return nil
}

// loadTarget has the match that damaged states are loaded into.
type loadTarget struct {
	sim   *Sim
	match game.Match
}

// load uses a new match each time, except in a game on package structs: its Start may take long, and what the Load of
// that package returns does not depend on the state that it overwrites.
func (t *loadTarget) load(b []byte) (refused, err error) {
	if t.match == nil || t.sim.Def.TypeInfo == "" {
		if t.match, err = t.sim.Def.New(t.sim.Setup); err != nil {
			return nil, err
		}
	}
	return load(t.match, b)
}

// load loads b: refused is what Load returned, err says that it panicked.
func load(m game.Match, b []byte) (refused, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	return m.Load(b), nil
}
