package store

import (
	"fmt"
	"slices"
	"testing"
)

func TestTheFirstGuestStaysFirst(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		for i := 99; i >= 60; i-- {
			_, err := s.Move(t.Context(), fmt.Sprint("g", i), "u", "")
			check(t, err)
		}
		for _, id := range []string{"u", "g99", "g98", "g60"} {
			x, err := s.Identity(t.Context(), id)
			owner, guests := x.Owner, x.Guests
			check(t, err)
			if owner != "u" || guests[0] != "g99" || id != "u" && !slices.Contains(guests, id) {
				t.Errorf("%s belongs to %s, with the guests %q", id, owner, guests)
			}
		}
	})
}
