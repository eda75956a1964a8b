package store

import (
	"errors"
	"testing"
)

func TestOnlyTheLatestCopyOfAWorldHoldsASave(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x, world := &saver{T: t, s: s}, running(t, s, "a")
		hold := func(player string, term uint32, want error) {
			t.Helper()
			in := entrant(player, "P", "g", world.ID)
			in.Term = term
			if _, _, err := s.Hold(t.Context(), in); !errors.Is(err, want) {
				t.Errorf("term %d gets %v, want %v", term, err, want)
			}
		}
		lease := x.seat(x.offer("m"))
		hold("p", world.Term-1, ErrFenced)
		x.save(lease, "1", false, true)
		hold("q", world.Term, nil)
		hold("r", world.Term+1, nil)
		_, err := s.EndMatch(t.Context(), world.ID, world.FencingToken)
		check(t, err)
		hold("p", world.Term, ErrFenced)
		x.save(lease, "2", false, true)
	})
}
