package store

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func confirmed(t *testing.T, test func(*testing.T, *Store)) {
	storetest.Both(t, func(t *testing.T, address string) { test(t, open(t, address)) })
}

func teamRound(match string, round uint32, winners, losers []string) *Result {
	return &Result{Match: match, Round: round, Queue: "ranked", Teams: []Team{{winners, 0}, {losers, 1}}}
}

// signs returns whether each player's rating and entry on the board is above, at or below the start.
func signs(t *testing.T, s *Store, players ...string) (text string) {
	for _, id := range players {
		p := profile(t, s, id)
		mu, rated := p.Ratings["ranked"]
		if points := p.Scores[RatingBoard("ranked")]; rated && points != int64(math.Round(mu)) {
			t.Errorf("%s has the rating %v, and %d on the board", id, mu, points)
		}
		switch {
		case !rated || math.Abs(mu-NewRating.Mu) < 1e-6:
			text += "="
		case mu > NewRating.Mu:
			text += "+"
		default:
			text += "-"
		}
	}
	return text
}

func TestAnnulmentRefundsOnce(t *testing.T) {
	confirmed(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		check(t, s.Apply(ctx, duel("m", "a", "guest")))
		_, err := s.Move(ctx, "guest", "account", "Ada")
		check(t, err)
		var all sync.WaitGroup
		var made [4][]Refund
		for i := range made {
			all.Go(func() { made[i], _ = s.Annul(ctx, "m", nil) })
		}
		all.Wait()
		want := []Refund{{"m", "a", "ranked", -105}, {"m", "account", "ranked", 105}}
		if got := slices.Concat(made[:]...); !slices.Equal(got, want) {
			t.Errorf("refunds %v", got)
		}
		check(t, s.Apply(ctx, teamRound("m", 2, []string{"a"}, []string{"guest"})))
		changes, err := s.RatingChanges(ctx, "m", []string{"guest"})
		check(t, err)
		if got := signs(t, s, "a", "account"); got != "==" || len(changes) != 2 || changes[0].Reason != Annulled ||
			changes[1].Reason != Annulled {
			t.Errorf("ratings %s, changes %v", got, changes)
		}
	})
}

func TestCheatersMatchesRefundTheirVictims(t *testing.T) {
	confirmed(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		check(t, s.Apply(ctx, teamRound("won", 1, []string{"cheat", "partner"}, []string{"victim", "deleted"})))
		check(t, s.Apply(ctx, teamRound("lost", 1, []string{"hero"}, []string{"cheat"})))
		check(t, s.Apply(ctx, teamRound("lost", 2, []string{"x"}, []string{"y"})))
		check(t, s.Apply(ctx, duel("other", "p", "q")))
		check(t, s.Delete(ctx, "cheat"))
		check(t, s.Delete(ctx, "deleted"))
		matches, err := s.RatedMatches(ctx, []string{"cheat"}, time.Now().Add(-time.Hour))
		check(t, err)
		for _, match := range slices.Concat(matches, matches) {
			_, err := s.Annul(ctx, match, []string{"cheat"})
			check(t, err)
		}
		if got := signs(t, s, "partner", "victim", "hero", "x", "y", "q"); len(matches) != 2 || got != "==++--" {
			t.Errorf("matches %v, ratings %s", matches, got)
		}
		if p := profile(t, s, "deleted"); !p.Seen.IsZero() {
			t.Errorf("a deleted player is back: %+v", p)
		}
		_, err = s.Annul(ctx, "won", nil)
		if check(t, err); signs(t, s, "partner", "victim") != "==" {
			t.Error("annulling the whole match has refunded them again")
		}
	})
}

func TestBannedPlayerCostsOpponentsNothing(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		check(t, s.SetBan(ctx, []string{"cheat"}, &Ban{}))
		check(t, s.SetBan(ctx, []string{"p"}, &Ban{Expires: time.Now().Add(-time.Second)}))
		check(t, s.Apply(ctx, teamRound("won", 1, []string{"cheat", "partner"}, []string{"victim"})))
		check(t, s.Apply(ctx, duel("lost", "hero", "cheat")))
		check(t, s.Apply(ctx, duel("pardoned", "p", "q")))
		late := duel("replacement", "mate", "other")
		late.Unrated = []Unrated{{"cheat", Replacement}}
		check(t, s.Apply(ctx, late))
		declined := duel("declined", "x", "y")
		declined.Unrated = []Unrated{{"cheat", NotPlayed}}
		check(t, s.Apply(ctx, declined))
		inTeam := teamRound("team", 1, []string{"carried", "cheat"}, []string{"z"})
		inTeam.Unrated = late.Unrated
		check(t, s.Apply(ctx, inTeam))
		if got := signs(t, s, "partner", "victim", "hero", "cheat", "q", "other", "y", "carried"); got != "==+--=-=" {
			t.Errorf("ratings %s", got)
		}
	})
}

func TestCheaterCannotEscapeByDeletingInMidMatch(t *testing.T) {
	confirmed(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		check(t, s.Delete(ctx, "cheat"))
		check(t, s.Apply(ctx, teamRound("before", 1, []string{"cheat", "mate"}, []string{"victim"})))
		check(t, s.SetBan(ctx, []string{"cheat"}, &Ban{}))
		check(t, s.Apply(ctx, teamRound("after", 1, []string{"cheat", "friend"}, []string{"other"})))
		matches, err := s.RatedMatches(ctx, []string{"cheat"}, time.Time{})
		check(t, err)
		for _, match := range matches {
			_, err := s.Annul(ctx, match, []string{"cheat"})
			check(t, err)
		}
		if got := signs(t, s, "mate", "victim", "friend", "other", "cheat"); got != "=====" {
			t.Errorf("ratings %s", got)
		}
	})
}

func TestDeletedAccountLeadsToTheRoundsOfItsGuest(t *testing.T) {
	const guest = "gaaaaaaaaaaaaaaaa"
	for _, id := range []string{"account", guest} {
		confirmed(t, func(t *testing.T, s *Store) {
			ctx := t.Context()
			check(t, s.Apply(ctx, teamRound("m", 1, []string{guest, "mate"}, []string{"victim"})))
			_, err := s.Move(ctx, guest, "account", "Ada")
			check(t, err)
			check(t, s.Delete(ctx, "account"))
			check(t, s.Delete(ctx, "account", guest))
			matches, err := s.RatedMatches(ctx, []string{id}, time.Time{})
			check(t, err)
			_, err = s.Annul(ctx, "m", []string{id})
			check(t, err)
			victims, err := s.Refunded(ctx, "m")
			check(t, err)
			if got := signs(t, s, "mate", "victim", "account"); got != "===" || len(matches) != 1 ||
				!slices.Equal(victims, []string{"victim"}) {
				t.Errorf("by %s: matches %v, ratings %s, victims %v", id, matches, got, victims)
			}
		})
	}
}

func TestPruneFinishesAnAnnulment(t *testing.T) {
	confirmed(t, func(t *testing.T, s *Store) {
		check(t, s.Apply(t.Context(), duel("m", "a", "b")))
		check(t, s.update(t.Context(), func(c *conn) { // as if the result had not seen it
			c.exec(`INSERT INTO overtime_annulled VALUES ('m', '', $1)`, now())
		}))
		check(t, s.Prune(t.Context()))
		if got := signs(t, s, "a", "b"); got != "==" {
			t.Errorf("ratings %s", got)
		}
	})
}

func TestSparedPlayerOnlyGains(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		r := teamRound("m", 1, []string{"a", "b"}, []string{"c", "d"})
		r.Spared = []string{"a", "c"}
		check(t, s.Apply(t.Context(), r))
		if got := signs(t, s, "a", "b", "c", "d"); got != "++=-" || len(profile(t, s, "c").Scores) != 1 {
			t.Errorf("ratings %s", got)
		}
	})
}

func TestWinsAgainstNewPlayersStopAtTheCeiling(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		rating := func(id string) float64 { return profile(t, s, id).Ratings["ranked"] }
		for i := range 20 {
			check(t, s.Apply(ctx, duel(fmt.Sprint("m", i), "farmer", fmt.Sprint("guest", i))))
		}
		if mu := rating("farmer"); mu != provisionalCeiling {
			t.Errorf("20 wins against new players give %v", mu)
		}
		for i := range establishedAfter + 1 {
			check(t, s.Apply(ctx, duel(fmt.Sprint("upset", i), "newcomer", "farmer")))
			if mu := rating("newcomer"); mu > provisionalCeiling != (i == establishedAfter) {
				t.Errorf("%d wins against an established player give %v", i+1, mu)
			}
		}
	})
}
