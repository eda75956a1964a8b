package store

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestHistoryIsReplacedByRevision(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, x := t.Context(), running(t, s, "a")
		write := func(data string, revision int64, wantDone bool, want string) int64 {
			t.Helper()
			done, err := s.WriteHistory(ctx, x.ID, []byte(data), revision)
			check(t, err)
			got, revision, err := s.ReadHistory(ctx, x.ID, 0)
			if done != wantDone || string(got) != want || err != nil {
				t.Fatalf("after %q: done %v, history %q, error %v", data, done, got, err)
			}
			return revision
		}
		first := write("one", 0, true, "one")
		write("late", 0, false, "one")
		second := write("two", first, true, "two")
		write("late", first, false, "two")
		copied := open(t, storetest.SQLite(t))
		_, err := Copy(ctx, s, copied)
		check(t, err)
		for _, s := range []*Store{s, copied} {
			if head, _, err := s.ReadHistory(ctx, x.ID, 2); string(head) != "tw" {
				t.Errorf("the head is %q: %v", head, err)
			}
		}
		write("", second, true, "")
		third := write("three", 0, true, "three")
		_, err = s.EndMatch(ctx, x.ID, x.FencingToken)
		check(t, err)
		check(t, s.update(ctx, func(c *conn) { c.exec(`UPDATE overtime_matches SET due = 1`) }))
		check(t, s.Prune(ctx))
		if list, err := s.EndedWorlds(ctx, "", 9); len(list) != 1 || list[0].ID != x.ID || err != nil {
			t.Fatalf("the ended worlds are %v: %v", list, err)
		}
		write("", third, true, "")
		write("of an ended world", 0, true, "")
	})
}

func TestPruneDeletesHistoriesWithoutAWorld(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, lasting, gone := t.Context(), running(t, s, "a").ID, running(t, s, "b").ID
		for _, id := range []string{lasting, gone} {
			_, err := s.WriteHistory(ctx, id, []byte("one"), 0)
			check(t, err)
		}
		check(t, s.update(ctx, func(c *conn) { c.exec(`DELETE FROM overtime_matches WHERE id = $1`, gone) }))
		check(t, s.Prune(ctx))
		for id, want := range map[string]string{lasting: "one", gone: ""} {
			if got, _, err := s.ReadHistory(ctx, id, 0); string(got) != want || err != nil {
				t.Errorf("world %s has the history %q: %v", id, got, err)
			}
		}
	})
}
