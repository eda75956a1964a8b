package store

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// fillBoard gives the players p0, p1 and so on entries whose points and times are expressions of their number n.
func fillBoard(t *testing.T, s *Store, entries int, points, reached string) {
	check(t, s.update(t.Context(), func(c *conn) {
		c.exec(fmt.Sprintf(`WITH RECURSIVE numbers (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM numbers WHERE n < %d)
			%s SELECT 'p' || n, 'b', %s, 1, %s, 0 FROM numbers`, entries-1, insertScores, points, reached))
		c.exec(`ANALYZE overtime_scores`)
	}))
}

func TestCachedRanksAgreeWithCounts(t *testing.T) {
	const entries = topSize + 2000
	for name, values := range map[string][2]string{"mixed": {"n % 9", "n % 100"}, "equal": {"4", "0"}} {
		test := func(t *testing.T, s *Store, b Board) {
			random := rand.New(rand.NewPCG(5, 6))
			compare := func(c *conn, player string) line {
				t.Helper()
				x, _ := s.ranked(c, b, player)
				if want := (c.countAhead(b, x, maxRank) + 1) % (maxRank + 1); x.Rank != want {
					t.Errorf("%+v: %+v, want rank %d", b, x, want)
				}
				return x
			}
			check(t, s.autocommit(t.Context(), func(c *conn) {
				const set = `UPDATE overtime_scores SET points = $2, reached = $3 WHERE player = $1`
				for range 12 { // the clock stands still, so the top has each player's old points
					x := compare(c, fmt.Sprint("p", 1+random.IntN(entries-1)))
					s.ranks.with(b, func(state *rankedBoard) { state.counted = maxRank })
					compare(c, x.Player)
					c.exec(set, x.Player, random.IntN(11)-1, 100)
					compare(c, x.Player)
					c.exec(set, x.Player, x.Points, x.reached)
				}
				c.exec(set, "p9999", b.abovePoints()/2, 0)
				time.Sleep(topLife)
				compare(c, "p4")
				compare(c, "p103")
			}))
		}
		t.Run(name, func(t *testing.T) {
			storetest.Both(t, func(t *testing.T, address string) {
				synctest.Test(t, func(t *testing.T) {
					s := open(t, address)
					fillBoard(t, s, entries, values[0], values[1])
					check(t, s.SetBan(t.Context(), []string{"p0"}, &Ban{}))
					test(t, s, Board{"b", false})
					test(t, s, Board{"b", true})
				})
			})
		})
	}
}

func TestRanksReadFewEntries(t *testing.T) {
	address, entries := storetest.Postgres(t), 1_000_000
	if testing.Short() {
		entries = 50_000
	}
	synctest.Test(t, func(t *testing.T) {
		s, random := open(t, address), rand.New(rand.NewPCG(7, 8))
		fillBoard(t, s, entries, "n % 9", "n / 50")
		const ranks = 300
		for _, b := range []Board{{"b", false}, {"b", true}} {
			var work [2]struct{ entries, pages int }
			const read = `SELECT SUM(pg_stat_get_xact_tuples_returned(t)), SUM(pg_stat_get_xact_blocks_fetched(t))
				FROM unnest('{overtime_scores, overtime_scores_rank, overtime_scores_pkey}'::regclass[]) t`
			check(t, s.update(t.Context(), func(c *conn) {
				c.row(read, nil, &work[0].entries, &work[0].pages)
				for range ranks {
					s.ranked(c, b, fmt.Sprint("p", random.IntN(entries)))
					time.Sleep(time.Second / ranks)
				}
				c.row(read, nil, &work[1].entries, &work[1].pages)
			}))
			each := (work[1].entries - work[0].entries) / ranks
			t.Logf("%+v: a rank reads %d entries and %d pages", b, each, (work[1].pages-work[0].pages)/ranks)
			if each < exactRank || each > 4*exactRank { // with its share of a full count and two tops
				t.Errorf("%+v: a rank reads %d entries", b, each)
			}
		}
	})
}

func TestRankCacheIsBounded(t *testing.T) {
	var r rankCache
	for i := range 2 * maxTops {
		r.with(Board{Name: fmt.Sprint(i)}, func(*rankedBoard) {})
	}
	if len(r.boards) != maxTops {
		t.Errorf("%d boards", len(r.boards))
	}
}
