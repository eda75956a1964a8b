package saves

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/progress/database"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestFailedWriteIsNotOvertaken(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for failure, passes := range map[string]int{"lock_not_available": holdBackFailures, "check_violation": 0} {
		address := storetest.Postgres(t)
		s := open(t, address, slog.DiscardHandler)
		check(s.db.Ping(t.Context(), database.MaxTimeout))
		storetest.Exec(t, address, `CREATE FUNCTION fault() RETURNS trigger LANGUAGE plpgsql AS $$
			BEGIN RAISE `+failure+`; END $$;
			CREATE TRIGGER fault BEFORE INSERT ON overtime_applied FOR EACH ROW WHEN (NEW.match_id = 'ab')
			EXECUTE FUNCTION fault()`)
		for i, duel := range []string{"ab", "bc", "xy", "cd"} {
			_, err := s.spool.put(write{Time: int64(i), Result: &store.Result{Match: duel, Queue: "q",
				Teams: []store.Team{{Players: []string{duel[:1]}}, {Players: []string{duel[1:]}, Rank: 1}}}})
			check(err)
		}
		_, err := s.spool.put(write{Time: 9, Save: &store.Save{Player: "a", Game: "g", Lease: 1}}) // never waits
		check(err)
		drain := func(want ...string) {
			t.Helper()
			s.drain(t.Context())
			var left []string
			for _, w := range s.spool.all() {
				left = append(left, strings.Join(w.players(), ""))
			}
			if !slices.Equal(left, want) || s.db.Problem() == nil {
				t.Fatalf("%s: the spool has %v, want %v; problem %v", failure, left, want, s.db.Problem())
			}
		}
		for range passes {
			drain("ab", "bc", "cd")
		}
		drain("ab") // a write that never succeeds does not hold the others for ever
	}
}
