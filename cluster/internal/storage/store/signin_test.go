package store

import (
	"maps"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestAnAccountAdoptsGuestsUntilItHasHadASeat(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s, ctx := open(t, address), t.Context()
		signIn := func(guest string, want Adoption) {
			t.Helper()
			in := SignIn{Guest: guest, Account: "u", Name: "Ada"}
			foreseen, err := s.Adoption(ctx, in)
			check(t, err)
			got, err := s.SignIn(ctx, in)
			check(t, err)
			x, err := s.Identity(ctx, "u")
			if got != want || foreseen != want || x.ID != want.ID || x.Seated != want.Seated {
				t.Errorf("guest %q: %+v, foreseen %+v, stored %+v, %v; want %+v", guest, got, foreseen, x, err, want)
			}
		}
		for _, guest := range []string{"seated", "late"} {
			_, err := s.Settle(ctx, guest, "", true)
			check(t, err)
		}
		for _, player := range []string{"u", "introduced", "seated"} {
			check(t, s.Introduce(ctx, player))
		}
		signIn("", Adoption{ID: "u"})
		signIn("new", Adoption{ID: "u", Moved: true})
		signIn("introduced", Adoption{ID: "u", Moved: true})
		signIn("seated", Adoption{ID: "seated", Seated: true, Moved: true})
		signIn("seated", Adoption{ID: "seated", Seated: true, Moved: true})
		signIn("late", Adoption{ID: "seated", Seated: true})
		if id, err := s.Settle(ctx, "u", "u", false); id != "seated" {
			t.Errorf("a final id has become %q: %v", id, err)
		}
		entries := []Entry{{Player: "u"}, {Player: "late"}}
		check(t, s.Identify(ctx, entries, false))
		if entries[0].Player != "seated" || entries[0].StableID != "seated" || entries[1].Player != "late" {
			t.Errorf("the entries are %+v", entries)
		}

		check(t, s.Delete(ctx, "u"))
		if id, err := s.Settle(ctx, "u", "seated", true); id != "" || err != nil {
			t.Errorf("a deleted account is %q: %v", id, err)
		}
		signIn("", Adoption{ID: "u"})
	})
}

func TestTheFirstListOfGamesStays(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		s, first := open(t, address), map[string]bool{"town": true, "duel": false}
		for _, games := range []map[string]bool{first, {"town": false, "later": true}} {
			if got, err := s.RecordGames(t.Context(), games); !maps.Equal(got, first) {
				t.Errorf("%v, %v", got, err)
			}
		}
	})
}
