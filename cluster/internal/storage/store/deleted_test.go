package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestDeletedStaysDeleted(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, before := t.Context(), time.Now().Add(-time.Second)
		play := func(match string, round uint32, player string, want int64) {
			t.Helper()
			r := duel(match, "winner", player)
			r.Round = round
			check(t, s.Apply(ctx, r))
			if p := profile(t, s, "u"); p.Scores["played"] != want || want == 0 && p.Name != "" {
				t.Fatalf("after round %d of %s: %+v", round, match, p)
			}
		}
		_, err := s.Move(ctx, "g", "u", "Ada")
		check(t, err)
		check(t, s.Delete(ctx, "u"))
		check(t, s.Return(ctx, Visit{"u", "m1", 1, before})) // written late
		play("m1", 1, "u", 0)
		play("m2", 1, "g", 0)
		for _, board := range []string{"played", RatingBoard("ranked")} {
			entries, _, err := s.Board(ctx, Board{Name: board}, "", 10)
			if len(entries) != 1 || entries[0].Player != "winner" || entries[0].Rounds != 2 {
				t.Errorf("board %s: %+v, %v", board, entries, err)
			}
		}

		check(t, s.Return(ctx, Visit{"g", "m2", 3, time.Now()}))
		if x, err := s.Identity(ctx, "g"); x.Owner != "g" {
			t.Errorf("the guest belongs to %q again: %v", x.Owner, err)
		}
		_, err = s.Move(ctx, "g", "u", "")
		check(t, err)
		play("m2", 2, "g", 0)
		play("m2", 3, "g", 1)
		play("m1", 2, "u", 1)
		check(t, s.Delete(ctx, "g"))
		play("m2", 4, "g", 0)
	})
}

func TestDeletionExcusesNoLaterAbsence(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		stayAway := func(match string) Profile {
			r := duel(match, "winner", "u")
			r.Left, r.Absent = []string{"u"}, []string{"u"}
			check(t, s.Apply(ctx, r))
			return profile(t, s, "u")
		}
		check(t, s.Delete(ctx, "u"))
		if p := stayAway("m1"); !p.Seen.IsZero() {
			t.Errorf("a deleted player is back: %+v", p)
		}
		check(t, s.Return(ctx, Visit{"u", "m2", 1, time.Now()}))
		check(t, s.Apply(ctx, duel("m2", "u", "loser")))
		before := profile(t, s, "u").Ratings["ranked"]
		if after := stayAway("m3").Ratings["ranked"]; after >= before {
			t.Errorf("staying away took the rating from %v to %v", before, after)
		}
	})
}

func TestBannedPlayersAreOffTheBoards(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx := t.Context()
		want := func(entries, rank int) {
			t.Helper()
			page, _, err := s.Board(ctx, Board{Name: RatingBoard("ranked")}, "", 10)
			check(t, err)
			own, err := s.Entry(ctx, Board{Name: RatingBoard("ranked")}, "b")
			if check(t, err); len(page) != entries || own.Rank != rank {
				t.Errorf("page %+v, own entry %+v", page, own)
			}
		}
		check(t, s.Apply(ctx, duel("m", "a", "b")))
		check(t, s.SetBan(ctx, []string{"a"}, &Ban{Expires: time.Now().Add(time.Hour)}))
		check(t, s.EndBans(ctx))
		want(1, 1)
		check(t, s.SetBan(ctx, []string{"a"}, &Ban{Expires: time.Now().Add(-time.Second)}))
		check(t, s.EndBans(ctx))
		want(2, 2)
	})
}

// Many rows make SQLite move some between pages, which leaves copies that secure_delete does not overwrite.
func TestNothingOfADeletedPlayerIsInTheFiles(t *testing.T) {
	ctx, path, random := t.Context(), storetest.SQLite(t), rand.New(rand.NewPCG(1, 2))
	s := open(t, path)
	var deleted []string
	for round := range uint32(10) {
		r := &Result{Match: "m", Round: round, Names: map[string]string{}}
		for i := range 200 {
			id := fmt.Sprintf("%08x-%s", random.Uint32(), []string{"kept", "gone"}[i%2])
			r.Names[id], r.Scores = "name of "+id, append(r.Scores, Score{Board: "b", Player: id, Points: int64(i)})
			if i%2 == 1 {
				deleted = append(deleted, id)
			}
		}
		check(t, s.Apply(ctx, r))
	}
	check(t, s.Erase(ctx))
	check(t, s.Delete(ctx, deleted...))
	check(t, s.Erase(ctx))
	for _, name := range []string{path, path + "-wal"} {
		file, err := os.ReadFile(name)
		check(t, err)
		if n := bytes.Count(file, []byte("-gone")); n > 0 || name == path && !bytes.Contains(file, []byte("-kept")) {
			t.Errorf("%s has %d copies of deleted names and ids, or lacks the others", name, n)
		}
	}
}

func TestAnEntryIsAReturn(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, before := t.Context(), time.Now().Add(-time.Second)
		check(t, s.Delete(ctx, "u"))
		world := newWorld("w").ID
		_, _, err := s.Enter(ctx, Entrant{Player: "u", Game: "g", Match: "early", Time: before})
		check(t, err)
		_, _, err = s.Enter(ctx, Entrant{Player: "u", Game: "g", Match: "sent", Time: time.Now(), Transferred: true})
		if err != ErrDeleted {
			t.Errorf("a transfer returns %v", err)
		}
		_, _, err = s.Hold(ctx, Entrant{Player: "u", Game: "g", Match: world, Time: time.Now()})
		check(t, err)
		found, err := s.Tombstones(ctx, []string{"u"})
		if got := found["u"].Returned; err != nil || len(got) != 1 || got[0] != world {
			t.Errorf("returned to %v, %v", got, err)
		}
	})
}
