package store

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// Simulated nodes share a file. If virtual time passed while one of them holds its write lock, another could stop that
// time by waiting for the lock, and its write would fail.
func TestTruncateWaitsForReadersInRealTime(t *testing.T) {
	path := storetest.SQLite(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, s := t.Context(), open(t, path)
		check(t, s.Apply(ctx, duel("m", "a", "b")))
		reader, err := s.read.BeginTx(ctx, nil)
		check(t, err)
		check(t, reader.QueryRowContext(ctx, `SELECT count(*) FROM overtime_players`).Scan(new(int)))

		began := time.Now()
		if err := s.Truncate(ctx); err == nil {
			t.Error("the log was emptied under a reader")
		}
		if passed := time.Since(began); passed != 0 {
			t.Errorf("%v of virtual time have passed", passed)
		}
		check(t, reader.Rollback())
		check(t, s.Truncate(ctx))
	})
}
