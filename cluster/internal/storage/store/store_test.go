package store

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/game/journal"
)

func open(t testing.TB, address string) *Store {
	t.Helper()
	s, err := Open(address)
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })
	return s
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantRepeat(t *testing.T, err error) {
	t.Helper()
	if !errors.Is(err, ErrRepeat) {
		t.Errorf("a result that is stored already: %v", err)
	}
}

func both(t *testing.T, test func(*testing.T, *Store)) {
	storetest.Both(t, func(t *testing.T, address string) { test(t, open(t, address)) })
	t.Run("pooled", func(t *testing.T) { test(t, open(t, storetest.Pooled(t))) })
	t.Run("unconfirmed", func(t *testing.T) {
		storetest.Both(t, func(t *testing.T, address string) { test(t, openUnconfirmed(t, address)) })
	})
}

func TestEachFormatHasItsOwnSchema(t *testing.T) {
	schema := PreviousSchema
	for format := journal.Previous; format <= journal.Latest(); format++ {
		if MatchFormat(schema) != format || schemaOf(format) != schema {
			t.Errorf("schema %d has format %d, and format %d has schema %d",
				schema, MatchFormat(schema), format, schemaOf(format))
		}
		schema++
	}
	if schema-1 != len(migrations) {
		t.Errorf("schema %d has no match format of its own", len(migrations))
	}
}

func TestDatabaseGetsOnlyTheSchemaThatIsAskedFor(t *testing.T) {
	previous, latest := journal.Previous, journal.Latest()
	newest := len(migrations)
	for _, c := range []struct {
		begun, confirm journal.Format // begun is 0 for a database without tables
		schema         int
		confirmed      bool
	}{
		{0, 0, newest, false}, {0, 7, PreviousSchema, true}, {0, previous, PreviousSchema, true},
		{0, latest, newest, true}, {previous, 0, PreviousSchema, false}, {previous, 7, PreviousSchema, false},
		{previous, previous, PreviousSchema, false}, {previous, latest, newest, true},
		{latest, previous, newest, false},
	} {
		storetest.Both(t, func(t *testing.T, address string) {
			node := open(t, address)
			if c.begun != 0 {
				node.BeginWith(c.begun)
				check(t, node.Ping(t.Context()))
			}
			_, to, err := open(t, address).Migrate(t.Context(), "", c.confirm)
			check(t, errors.Join(err, node.Apply(t.Context(), duel("m", "a", "b")), node.Ping(t.Context())))
			if to != c.schema || node.Schema() != c.schema || node.Confirmed() != c.confirmed {
				t.Errorf("%+v: schema %d; a node finds %d, confirmed %t", c, to, node.Schema(), node.Confirmed())
			}
		})
	}
}

func openUnconfirmed(t testing.TB, address string) *Store {
	t.Helper()
	s := open(t, address)
	s.BeginWith(journal.Previous)
	check(t, s.Ping(t.Context()))
	return s
}

func confirm(t testing.TB, s *Store) error {
	_, _, err := s.Migrate(t.Context(), "", journal.Latest())
	return err
}

func profile(t *testing.T, s *Store, player string) Profile {
	t.Helper()
	p, err := s.Profile(t.Context(), player)
	check(t, err)
	return p
}

func duel(match, winner, loser string) *Result {
	return &Result{
		Match: match, Round: 1, Names: map[string]string{winner: "Winner", loser: "Loser"}, Queue: "ranked",
		Scores: []Score{{"wins", winner, 1, false}, {"played", winner, 1, false}, {"played", loser, 1, false}},
		Teams:  []Team{{[]string{winner}, 0}, {[]string{loser}, 1}},
	}
}

func TestResultsCountOnce(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		var nodes sync.WaitGroup
		for node := range 4 { // which also migrate at the same time
			s := open(t, address)
			if !IsPostgres(address) {
				check(t, s.Ping(t.Context())) // only one process opens a file
			}
			nodes.Go(func() {
				for i := range 10 {
					i = (i + 3*node) % 10
					players := []string{"a", "b", "a"}[i%2:]
					err := s.Apply(t.Context(), duel(fmt.Sprint("m", i), players[0], players[1]))
					if err != nil && !errors.Is(err, ErrRepeat) {
						t.Error(err)
					}
				}
			})
		}
		nodes.Wait()
		s := open(t, address)
		if p := profile(t, s, "a"); p.Scores["wins"] != 5 || p.Scores["played"] != 10 {
			t.Errorf("scores %v", p.Scores)
		}
		if e, err := s.Entry(t.Context(), Board{Name: RatingBoard("ranked")}, "b"); err != nil || e.Rounds != 10 {
			t.Errorf("rating %+v, %v", e, err)
		}
	})
}

func TestBoards(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		const name, board = `'); DROP TABLE x;--<b>$1`, `o'clock $2 ü`
		r := &Result{Match: "m", Round: 1, Names: map[string]string{"p449": name}}
		for i := range 450 {
			r.Scores = append(r.Scores, Score{board, fmt.Sprintf("p%03d", i), int64(i/2 - 100), true})
		}
		check(t, s.Apply(t.Context(), r))
		check(t, s.Apply(t.Context(), &Result{Match: "m", Round: 2, Scores: []Score{
			{board, "p449", 999, true}, {board, "p449", 1000, true}, {board, "p448", 0, true},
			{"sum", "p449", MaxPoints, false}, {"sum", "p449", 5, false},
		}}))
		check(t, s.Apply(t.Context(), &Result{Match: "m", Round: 3, Scores: []Score{{"sum", "p449", 5, false}}}))
		var all []Entry
		for after := ""; len(all) == 0 || after != ""; {
			page, next, err := s.Board(t.Context(), Board{Name: board}, after, 75)
			if check(t, err); len(page) != 75 {
				t.Fatalf("a page of %d", len(page))
			}
			all, after = append(all, page...), next
		}
		if len(all) != 450 || all[0] != (Entry{1, "p449", name, 1000, 2, true, ""}) ||
			all[1] != (Entry{2, "p448", "", 124, 2, true, ""}) {
			t.Fatalf("%d entries, first %+v", len(all), all[:2])
		}
		for _, want := range []Entry{all[0], all[74], all[75], all[76], all[449]} {
			if got, err := s.Entry(t.Context(), Board{Name: board}, want.Player); err != nil || *got != want {
				t.Errorf("entry %+v, %v; want %+v", got, err, want)
			}
		}
		if got := profile(t, s, "p449").Scores["sum"]; got != MaxPoints {
			t.Errorf("sum %d", got)
		}
		for _, after := range []string{"x", "1.2.3", "1.2.3.00", "1.2.3.ff"} {
			if _, _, err := s.Board(t.Context(), Board{Name: board}, after, 10); !errors.Is(err, ErrCursor) {
				t.Errorf("cursor %q: %v", after, err)
			}
		}
	})
}

// The expected values are the known ones for new players on the usual scale, without added uncertainty.
func TestRate(t *testing.T) {
	for _, c := range []struct {
		ranks []int
		want  []Rating
	}{
		{[]int{0, 1}, []Rating{{27.635231, 8.065506}, {22.364769, 8.065506}}},
		{[]int{0, 0}, []Rating{{25, 8.065506}, {25, 8.065506}}},
		{[]int{0, 1, 2}, []Rating{{27.868877, 8.204837}, {25.717219, 8.057830}, {21.413904, 8.057830}}},
	} {
		var sides []side
		for _, rank := range c.ranks {
			sides = append(sides, side{rank: rank, stayed: []*Rating{new(NewRating)}})
		}
		rate(sides, 0)
		for i, want := range c.want {
			if got := sides[i].stayed[0]; math.Abs(got.Mu/scale-want.Mu)+math.Abs(got.Sigma/scale-want.Sigma) > 1e-5 {
				t.Errorf("ranks %v, team %d: %v ± %v, want %v", c.ranks, i, got.Mu/scale, got.Sigma/scale, want)
			}
		}
	}
}

func TestSavesNeverRollBack(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		enter := func(match, want string) int64 {
			t.Helper()
			data, lease, err := s.Enter(t.Context(), entrant("p", "P", "g", match))
			if err != nil || string(data.Data) != want {
				t.Fatalf("entering %s: %q, %v; want %q", match, data.Data, err, want)
			}
			check(t, s.Seat(t.Context(), "p", "g", lease))
			return lease
		}
		save := func(lease, version int64, data string, want Outcome) {
			t.Helper()
			r, err := s.Save(t.Context(), &Save{Player: "p", Game: "g", Lease: lease, Version: version, Match: "m1",
				Data: []byte(data)}, false)
			if err != nil || r.Outcome != want {
				t.Fatalf("saving %q: %+v, %v", data, r, err)
			}
		}
		first := enter("m1", "")
		save(first, 1<<40, "\x00\xfftwo", SaveWritten)
		save(first, 1, "late", SaveRepeated)
		second := enter("m2", "\x00\xfftwo")
		save(first, 1<<41, "stale", SaveDeferred)
		save(first, 1<<40, "again", SaveRepeated)
		save(first, 1<<41, "stale", SaveDeferred)
		save(second, 1, "three", SaveWritten)
		third := enter("m1", "three")
		save(first, 1<<42, "stale", SaveTaken)
		check(t, s.Delete(t.Context(), "p"))
		save(third, 1, "deleted", SaveDeleted)
		if p := profile(t, s, "p"); !p.Seen.IsZero() || len(p.Saves) != 0 {
			t.Errorf("after deletion: %+v", p)
		}
	})
}

func TestMove(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		move := func(guest, account string, want bool) {
			t.Helper()
			if moved, err := s.Move(t.Context(), guest, account, "Ada"); err != nil || moved != want {
				t.Fatalf("%s to %s: %v, %v", guest, account, moved, err)
			}
		}
		check(t, s.Apply(t.Context(), duel("m1", "g1", "g2")))
		_, lease, err := s.Enter(t.Context(), entrant("g1", "", "g", "m2"))
		check(t, err)
		move("g1", "u1", true)
		move("g1", "u1", true) // the response was lost
		move("g1", "u2", false)
		move("g2", "u1", false)
		check(t, s.Apply(t.Context(), duel("m2", "g1", "g2")))
		_, err = s.Save(t.Context(), &Save{Player: "g1", Game: "g", Lease: lease, Version: 1,
			Data: []byte("level 2")}, false)
		check(t, err)
		if p := profile(t, s, "u1"); p.Name != "Ada" || p.Scores["wins"] != 2 || p.Ratings["ranked"] < 1100 ||
			string(p.Saves["g"]) != "level 2" {
			t.Errorf("account: %+v", p)
		}
		if profile(t, s, "g2").Scores["played"] != 2 || len(profile(t, s, "g1").Scores) != 0 {
			t.Error("the guests' rows are wrong")
		}
		check(t, s.Delete(t.Context(), "u1"))
		if !profile(t, s, "g1").Seen.IsZero() || len(profile(t, s, "u1").Scores) != 0 {
			t.Error("rows are left after the deletion")
		}
	})
}

func TestMigrations(t *testing.T) {
	if sum := fmt.Sprintf("%.8x", sha256.Sum256([]byte(migrations[0]))); sum != "11933eb662291c8f" {
		t.Errorf("migration 1 has changed (%s): add a new one instead", sum)
	}
	storetest.Both(t, func(t *testing.T, address string) {
		released := migrations
		defer func() { migrations = released }()
		running := open(t, address)
		check(t, running.Apply(t.Context(), duel("m1", "a", "b")))
		const add = `ALTER TABLE overtime_players ADD COLUMN extra TEXT`
		migrations = append(slices.Clone(released), add+"; BROKEN")
		if confirm(t, open(t, address)) == nil {
			t.Fatal("a broken migration passed")
		}
		migrations = append(slices.Clone(released), add) // fails if the broken one left anything behind
		check(t, open(t, address).Ping(t.Context()))     // which confirms nothing
		check(t, running.Ping(t.Context()))
		check(t, confirm(t, open(t, address)))
		if wins := profile(t, open(t, address), "a").Scores["wins"]; wins != 1 {
			t.Errorf("%d wins", wins)
		}
		migrations = released
		for _, older := range []*Store{running, open(t, address)} {
			if err := older.Ping(t.Context()); err == nil || !strings.Contains(err.Error(), "this program knows") {
				t.Errorf("with a later schema: %v", err)
			}
		}
	})
}

func TestCopy(t *testing.T) {
	both(t, func(t *testing.T, to *Store) {
		from, ctx := open(t, storetest.SQLite(t)), t.Context()
		check(t, from.Apply(ctx, duel("m1", "a", "b")))
		_, lease, err := from.Enter(ctx, entrant("a", "", "g", "m1"))
		check(t, err)
		_, _, err = from.Enter(ctx, entrant("b", "", "g", "m1"))
		check(t, err)
		_, err = from.Save(ctx, &Save{Player: "a", Game: "g", Lease: lease, Version: 1, Data: []byte{0, 255}}, false)
		check(t, err)
		ban := Ban{"cheating", time.Now().Add(time.Hour).UTC().Truncate(time.Second)}
		check(t, from.SetBan(ctx, []string{"b"}, &ban))
		_, err = Copy(ctx, from, to)
		check(t, err)
		wantRepeat(t, to.Apply(ctx, duel("m1", "a", "b")))
		for _, id := range []string{"a", "b"} {
			if got, want := profile(t, to, id), profile(t, from, id); !reflect.DeepEqual(got, want) {
				t.Errorf("%+v, want %+v", got, want)
			}
		}
		if bans, _, err := to.Bans(ctx, 0); err != nil || bans["b"] != ban {
			t.Errorf("bans %v, %v", bans, err)
		}
		if _, err := Copy(ctx, from, to); err == nil || !strings.Contains(err.Error(), "not empty") {
			t.Errorf("second copy: %v", err)
		}
	})
}

func BenchmarkFirstPage(b *testing.B) {
	for name, address := range map[string]func(testing.TB) string{"sqlite": storetest.SQLite,
		"postgres": storetest.Postgres} {
		for _, entries := range []int{5_000, 50_000} {
			b.Run(fmt.Sprintf("%s/%d", name, entries), func(b *testing.B) {
				s, r := open(b, address(b)), &Result{}
				for i := range entries {
					r.Scores = append(r.Scores, Score{"best", fmt.Sprint("p", i), int64(i * 7919 % 1000), true})
					if len(r.Scores) == 1000 {
						check(b, s.Apply(b.Context(), r))
						r = &Result{Round: r.Round + 1}
					}
				}
				if name == "postgres" { // as autovacuum does within a minute
					check(b, s.view(b.Context(), func(c *conn) { c.exec(`ANALYZE overtime_scores, overtime_players`) }))
				}
				for b.Loop() {
					_, _, err := s.Board(b.Context(), Board{Name: "best"}, "", 20)
					check(b, err)
				}
			})
		}
	}
}

func TestCloseLeavesOneFile(t *testing.T) {
	path := storetest.SQLite(t)
	s := open(t, path)
	for i := range 20 { // which prepares statements
		check(t, s.Apply(t.Context(), ratedRound(i, 2)))
	}
	check(t, s.Delete(t.Context(), "p1"))
	check(t, s.Erase(t.Context()))
	check(t, s.Apply(t.Context(), ratedRound(20, 2)))
	check(t, s.Close())
	if files, _ := filepath.Glob(path + "*"); len(files) != 1 {
		t.Errorf("files %v", files)
	}
}

func TestPreparedStatementsSurviveErrors(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		for i := range 20 { // every second one is a duplicate
			for _, tail := range []string{"", "RETURNING name"} {
				err := s.update(t.Context(), func(c *conn) {
					query, name := `INSERT INTO overtime_counters VALUES ($1, 0) `+tail, fmt.Sprint(tail, i/2)
					if tail == "" {
						c.exec(query, name)
					} else {
						c.row(query, []any{name}, new(string))
					}
				})
				if (err == nil) != (i%2 == 0) {
					t.Errorf("insertion %d %s: %v", i, tail, err)
				}
			}
		}
	})
}
