package store

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/names"
	"github.com/overtime-server/overtime/game"
)

func newWorld(name string) *Checkpoint {
	prefix := names.Prefix(game.Def{Name: "g", Worlds: true}, name)
	return &Checkpoint{Match: Match{ID: names.NewID(prefix), Game: "g", Prefix: prefix, World: name, Version: 1,
		Asleep: true, Summary: "{}", State: []byte("new")}}
}

func readMatch(t *testing.T, s *Store, id string) *Match {
	t.Helper()
	x, err := s.ReadMatch(t.Context(), id)
	check(t, err)
	return x
}

// running adds a world, and claims it for term 10.
func running(t *testing.T, s *Store, name string) *Checkpoint {
	t.Helper()
	x := newWorld(name)
	added, err := s.AddMatch(t.Context(), x)
	if check(t, err); !added {
		t.Fatalf("world %s was not added", name)
	}
	x.FencingToken, err = s.ClaimMatch(t.Context(), readMatch(t, s, x.ID), 10)
	if check(t, err); x.FencingToken == 0 {
		t.Fatalf("world %s was not claimed", name)
	}
	x.Asleep, x.Term = false, 10
	return x
}

func TestOneWorldForEachName(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		first, second := running(t, s, "a"), newWorld("a")
		if added, err := s.AddMatch(t.Context(), second); added || err != nil {
			t.Fatalf("a second world of the name: %v, %v", added, err)
		}
		if found, err := s.FindMatch(t.Context(), first.Prefix); err != nil || found.ID != first.ID {
			t.Fatalf("the name leads to %+v, %v", found, err)
		}
		if ended, err := s.EndMatch(t.Context(), first.ID, first.FencingToken); !ended || err != nil {
			t.Fatalf("end: %v, %v", ended, err)
		}
		if written, err := s.WriteMatch(t.Context(), first); written || err != nil {
			t.Errorf("a forgotten copy writes an ended world: %v, %v", written, err)
		}
		if added, err := s.AddMatch(t.Context(), second); !added || err != nil {
			t.Errorf("the name is not free: %v, %v", added, err)
		}
		list, err := s.ListMatches(t.Context(), MatchQuery{Limit: 9, Game: "g", Worlds: true, Asleep: true, Version: 1})
		if count, _ := s.CountMatches(t.Context(), true); err != nil || count != 1 || len(list) != 1 {
			t.Errorf("%d worlds: %+v, %v", count, list, err)
		}
	})
}

func TestCheckpointsAreOrderedAndFenced(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x := running(t, s, "a")
		write := func(what string, term, first, tick uint32, want bool) {
			t.Helper()
			x.Term, x.First, x.Tick, x.State = term, first, tick, []byte(what)
			written, err := s.WriteMatch(t.Context(), x)
			stored := string(readMatch(t, s, x.ID).State)
			if err != nil || written != want || (stored == what) != want {
				t.Fatalf("%s: %v, %v; stored %q", what, written, err, stored)
			}
		}
		write("first", 10, 0, 50, true)
		write("an earlier tick", 10, 0, 40, false)
		write("a successor that lacks stored ticks", 11, 45, 60, false)
		write("a successor", 11, 50, 4_000_000_000, true)
		write("its predecessor", 10, 0, 4_000_000_001, false)
		seen := readMatch(t, s, x.ID)
		stale := *seen
		stale.Due--
		if generation, err := s.ClaimMatch(t.Context(), &stale, 99); generation != 0 || err != nil {
			t.Fatalf("a claim from before a renewal: %d, %v", generation, err)
		}
		for i, want := range []bool{true, false} {
			if generation, err := s.ClaimMatch(t.Context(), seen, 99); generation != 0 != want || err != nil {
				t.Fatalf("claim %d: %d, %v", i, generation, err)
			}
		}
		write("the copy before the claim", 100, 4_000_000_000, 4_000_000_002, false)
		b, c := running(t, s, "b"), running(t, s, "c")
		renewed, err := s.RenewMatches(t.Context(), []Match{x.Match, b.Match, c.Match})
		if err != nil || renewed[x.ID] || !renewed[b.ID] || !renewed[c.ID] {
			t.Errorf("renewed %v, %v", renewed, err)
		}
	})
}

func TestSleepingMatchesHaveDeadlinesAndSeats(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		running(t, s, "renewed")
		var due string
		for name, wake := range map[string]time.Time{
			"never": {}, "later": time.Now().Add(time.Hour), "due": time.Now().Add(-time.Second),
		} {
			x := running(t, s, name)
			x.Asleep, x.Wake, x.Seats = true, wake, []string{name, "both"}
			for i, want := range []bool{true, false} { // falling asleep ends the generation
				if written, err := s.WriteMatch(t.Context(), x); written != want || err != nil {
					t.Fatalf("write %d of %s: %v, %v", i, name, written, err)
				}
			}
			if name == "due" {
				due = x.ID
			}
		}
		for _, want := range [][]string{{due}, nil} {
			taken, err := s.TakeDue(t.Context(), true, 9)
			if err != nil || !slices.EqualFunc(taken, want, func(x Match, id string) bool { return x.ID == id }) {
				t.Fatalf("taken %+v, %v; want %v", taken, err, want)
			}
		}
		x := readMatch(t, s, due)
		x.Version, x.State = 2, []byte("upgraded")
		check(t, s.RewriteMatch(t.Context(), x, time.Time{}))
		if after := readMatch(t, s, due); after.Due != x.Due || x.Due == 0 {
			t.Errorf("the deadline was %d, and is %d", x.Due, after.Due)
		}
		seated, err := s.SeatedAsleep(t.Context(), []string{"nobody", "due"}, 9)
		if err != nil || len(seated) != 1 || seated[0].ID != due || seated[0].Version != 2 {
			t.Errorf("seated in %+v, %v", seated, err)
		}
	})
}

func TestAWorldHoldsASaveUntilItReleasesIt(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		x, world := &saver{T: t, s: s}, newWorld("a").ID
		earlier := x.seat(x.offer("m"))
		x.save(earlier, "1", false, true)
		data, lease, err := s.Hold(t.Context(), entrant("p", "P", "g", world))
		if err != nil || string(data.Data) != "1" {
			t.Fatalf("the world gets %q, %v", data.Data, err)
		}
		x.save(earlier, "stale", true, false)
		_, _, entering := s.Enter(t.Context(), entrant("p", "P", "g", "other"))
		_, _, holding := s.Hold(t.Context(), entrant("p", "P", "g", newWorld("b").ID))
		for _, err := range []error{entering, holding} {
			if held, _ := errors.AsType[HeldError](err); held.Match != world {
				t.Errorf("another match asks for the save: %v", err)
			}
		}
		release := &Save{Player: "p", Game: "g", Lease: lease, Version: 9, Data: []byte("2"), Held: true, Release: true}
		_, err = s.Save(t.Context(), release, false)
		check(t, err)
		x.save(x.seat(x.offer("later")), "3", false, true)
		release.Version++
		_, err = s.Save(t.Context(), release, false) // a repeat after a revival
		if stored := string(profile(t, s, "p").Saves["g"]); err != nil || stored != "3" {
			t.Errorf("stored %q, %v", stored, err)
		}
	})
}
