package store

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

func TestAFailedRoundWaitsUntilItIsApplied(t *testing.T) {
	storetest.Both(t, func(t *testing.T, address string) {
		ctx, s := t.Context(), open(t, address)
		check(t, s.Ping(ctx))
		take := func(want int) []FailedRound {
			t.Helper()
			list, err := s.TakeFailedRounds(ctx, 9, time.Hour)
			if len(list) != want || err != nil {
				t.Fatalf("%d rounds are due, want %d: %v", len(list), want, err)
			}
			return list
		}
		r := &Result{Match: "m", Round: 2, Scores: []Score{{Board: "b", Player: "p", Points: 1}},
			Retry: &Retry{Report: []byte("{}")}}
		check(t, s.Apply(ctx, r))
		check(t, s.Apply(ctx, r))
		x := take(1)[0]
		if p, err := s.Profile(ctx, "p"); len(p.Scores) > 0 || err != nil || string(x.Report) != "{}" {
			t.Fatalf("scores %v, report %q: %v", p.Scores, x.Report, err)
		}
		take(0)
		check(t, s.PostponeFailedRound(ctx, x, 0))
		take(1)
		check(t, s.Apply(ctx, &Result{Match: "m", Round: 2}))
		check(t, s.PostponeFailedRound(ctx, x, 0))
		take(0)
		check(t, s.view(ctx, func(c *conn) {
			if c.row(`SELECT 1 FROM overtime_failed_rounds`, nil, new(int)) {
				t.Error("the round is left")
			}
		}))
	})
}
