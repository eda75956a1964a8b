package store

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// publicID returns a guest's id. Its order is the same in every collation.
func publicID(n int) string {
	return "g" + strings.Map(func(r rune) rune { return r - '0' + 'a' }, fmt.Sprintf("%016d", n))
}

func insertLines(t testing.TB, s *Store, board string, list []line) {
	var rows [][]any
	for _, x := range list {
		rows = append(rows, (&Result{Private: x.Private}).scoreRow(x.Player, board, x.Points, x.reached))
	}
	check(t, s.update(t.Context(), func(c *conn) { c.insert(insertScores, rows, "") }))
}

func TestBoardsAgreeWithASortedList(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		ctx, random := t.Context(), rand.New(rand.NewPCG(3, 4))
		var all []line
		for i := range 40 {
			e := Entry{Player: publicID(i), Points: random.Int64N(7) - 3, Rounds: 1, Private: random.IntN(2) == 0}
			all = append(all, line{e, random.Int64N(3)})
		}
		all[1].Points, all[2].Points = MaxPoints, -MaxPoints
		insertLines(t, s, "b", all)
		check(t, s.SetBan(ctx, []string{all[0].Player}, &Ban{}))
		all = all[1:]
		for b, sign := range map[Board]int{{"b", false}: -1, {"b", true}: 1} {
			slices.SortFunc(all, func(x, y line) int {
				return cmp.Or(sign*cmp.Compare(x.Points, y.Points), cmp.Compare(x.reached, y.reached),
					cmp.Compare(x.Player, y.Player))
			})
			var want []Entry
			for i, x := range all {
				x.Rank = i + 1
				want = append(want, x.Entry)
			}
			for _, limit := range []int{1, 2, 7, 100} {
				var got []Entry
				for after := ""; len(got) == 0 || after != "" && len(got) <= len(want); {
					page, next, err := s.Board(ctx, b, after, limit)
					check(t, err)
					got, after = append(got, page...), next
					if last := got[len(got)-1]; last.Private &&
						strings.Contains(next, hex.EncodeToString([]byte(last.Player))) {
						t.Errorf("the cursor %s has a private id", next)
					}
				}
				if !slices.Equal(got, want) {
					t.Fatalf("%+v in pages of %d:\n%v, want\n%v", b, limit, got, want)
				}
				for i, e := range want {
					first := max(0, min(i-(limit-1)/2, len(want)-limit))
					end := min(first+limit, len(want))
					page, next, own, err := s.Around(ctx, b, e.Player, limit)
					if check(t, err); *own != e || !slices.Equal(page, want[first:end]) ||
						(next == "") != (end == len(want)) {
						t.Fatalf("%+v, %d around %v: %v, own %v, next %q", b, limit, e, page, own, next)
					}
					if next != "" {
						if page, _, err = s.Board(ctx, b, next, 1); err != nil || page[0] != want[end] {
							t.Fatalf("%+v, after %d around %v: %v, %v", b, limit, e, page, err)
						}
					}
				}
			}
		}
	})
}

func TestEntriesOfABackendsMatchesArePrivate(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		for round, c := range []struct {
			player        string
			backend, want bool
		}{
			{"ada@example.com", false, true},
			{"guillermomartinez", true, true},
			{publicID(1), true, true},
			{publicID(1), false, false},
			{publicID(1), true, false},
		} {
			check(t, s.Apply(t.Context(), &Result{Match: "m", Round: uint32(round), Private: c.backend,
				Scores: []Score{{"b", c.player, 1, true}}}))
			if e, err := s.Entry(t.Context(), Board{Name: "b"}, c.player); err != nil || e.Private != c.want {
				t.Errorf("%+v: %+v, %v", c, e, err)
			}
		}
	})
}

func TestForgedCursorTellsNothingAboutPrivateIDs(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		insertLines(t, s, "b", []line{{Entry{Player: publicID(5), Private: true}, 7},
			{Entry{Player: "mia@example.com"}, 7}})
		for _, guess := range []string{"a", "mia", "mia@example.com", "z", publicID(4), publicID(5), publicID(6)} {
			page, _, err := s.Board(t.Context(), Board{Name: "b"}, cursor{1, 0, 7, guess}.String(), 10)
			if err != nil || len(page) != 0 {
				t.Errorf("after %s: %v, %v", guess, page, err)
			}
		}
	})
}

// A query that sorts or scans a table takes longer as the board grows.
func TestBoardQueriesReadRangesOfTheIndex(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		var all []line
		for i := range 2000 {
			all = append(all, line{Entry{Player: publicID(i), Points: int64(i % 5)}, int64(i)})
		}
		insertLines(t, s, "b", all)
		args := []any{"b", 20, 2, 1000, publicID(1)}
		for _, query := range []string{
			selectLines + laterTies, selectLines + earlierTies, selectLines + lowerPoints, selectLines + higherPoints,
			countAhead(Board{}), countAhead(Board{LowerIsBetter: true}),
		} {
			var plan, row string
			explain, dest := `EXPLAIN `, []any{&row}
			if s.driver == sqlite {
				explain, dest = `EXPLAIN QUERY PLAN `, []any{new(int), new(int), new(int), &row}
			}
			check(t, s.update(t.Context(), func(c *conn) {
				c.exec(`ANALYZE overtime_scores`)
				c.each(explain+query, args[:3+2*strings.Count(query, "$5")], dest, func() { plan += row + "\n" })
			}))
			if !strings.Contains(plan, "overtime_scores_rank") || strings.Contains(plan, "Sort") ||
				strings.Contains(plan, "TEMP B-TREE") || strings.Contains(plan, "SCAN s") {
				t.Errorf("%s\n%s", query, plan)
			}
		}
	})
}

func FuzzCursor(f *testing.F) {
	s := open(f, storetest.SQLite(f))
	insertLines(f, s, "b", []line{{Entry{Player: publicID(1)}, 7}, {Entry{Player: "ada"}, 7}, {Entry{Player: "bo"}, 8}})
	for _, x := range []cursor{{1, 0, 7, "#0"}, {0, -1, 7, publicID(1)}, {1, 1 << 62, -1, "#99999999999"}} {
		f.Add(x.String(), false)
	}
	f.Add("9223372036854775807.0.9223372036854775807.00", true)
	f.Fuzz(func(t *testing.T, after string, lower bool) {
		entries, next, err := s.Board(t.Context(), Board{"b", lower}, after, 1)
		if err != nil && !errors.Is(err, ErrCursor) || len(entries) > 1 || len(entries) == 1 && entries[0].Rank < 0 {
			t.Fatalf("%v, %v", entries, err)
		}
		if _, err := parseCursor(next); next != "" && err != nil && entries[0].Rank < 1<<29 {
			t.Errorf("the next cursor %q is refused", next)
		}
	})
}

// BenchmarkAround reads around a player in the middle of a board with few different scores.
func BenchmarkAround(b *testing.B) {
	for name, address := range map[string]func(testing.TB) string{"sqlite": storetest.SQLite,
		"postgres": storetest.Postgres} {
		for _, entries := range []int{30_000, 300_000} {
			b.Run(fmt.Sprintf("%s/%d", name, entries), func(b *testing.B) {
				s, all := open(b, address(b)), make([]line, entries)
				for i := range all {
					all[i] = line{Entry{Player: publicID(i), Points: int64(i % 9)}, int64(i)}
				}
				insertLines(b, s, "b", all)
				check(b, s.update(b.Context(), func(c *conn) { c.exec(`ANALYZE overtime_scores`) }))
				for i := 0; b.Loop(); i++ {
					_, _, _, err := s.Around(b.Context(), Board{"b", i%2 == 0}, publicID(entries/18*9+4), 20)
					check(b, err)
				}
			})
		}
	}
}

func TestPrivateMatchKeepsThePublicName(t *testing.T) {
	both(t, func(t *testing.T, s *Store) {
		const id = "uaaaaaaaaaaaaaaaaaaaa"
		for round, c := range []struct {
			board, name   string
			private       bool
			shown, public string
		}{
			{"secret", "Jane Realname", true, "Jane Realname", ""},
			{"open", "", false, "", ""},
			{"open", "Guest", false, "Guest", "Guest"},
			{"open", "Nick", false, "Nick", "Nick"},
			{"open", "Jane Realname", true, "Nick", "Nick"},
		} {
			ctx := t.Context()
			_, _, err := s.Enter(ctx, Entrant{Player: id, Name: c.name, Game: "g", Match: "m", Private: c.private})
			check(t, err)
			check(t, s.Apply(ctx, &Result{Match: "m", Round: uint32(round), Private: c.private,
				Names: map[string]string{id: c.name}, Scores: []Score{{Board: c.board, Player: id}}}))
			entry, err := s.Entry(ctx, Board{Name: c.board}, id)
			check(t, err)
			if name, err := s.Name(ctx, id); name != c.public || entry.Name != c.shown {
				t.Errorf("after %+v: name %q, entry %+v, %v", c, name, entry, err)
			}
		}
	})
}
