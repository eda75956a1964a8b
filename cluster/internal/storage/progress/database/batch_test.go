package database

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/storage/store"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
)

// withBatches runs a test in virtual time, with one connection to PostgreSQL.
func withBatches(t *testing.T, test func(t *testing.T, db *DB)) {
	address := storetest.Postgres(t) + "&connection_limit=2"
	synctest.Test(t, func(t *testing.T) {
		db, err := Open(Config{Address: address, Peers: new(peers.Peers), Log: slog.New(slog.DiscardHandler)},
			func(context.Context, *store.Store) error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		defer db.Store.Close()
		test(t, db)
	})
}

// atOnce lets calls wait for the connection together, in their order.
func atOnce(db *DB, count int, call func(i int) error) []error {
	release, _ := db.acquire(context.Background())
	errs := make([]error, count)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { errs[i] = call(i) })
		synctest.Wait()
	}
	release()
	all.Wait()
	return errs
}

func score(ctx context.Context, db *DB, number int, board string) error {
	id := fmt.Sprint(number)
	return db.Write(Batched(ctx), func(ctx context.Context) error {
		return db.Store.Apply(ctx, &store.Result{Match: id, Scores: []store.Score{{Board: board, Player: id}}})
	})
}

func TestOnlyABusyNodeLingers(t *testing.T) {
	withBatches(t, func(t *testing.T, db *DB) {
		read := func(int) error { return db.Read(Batched(t.Context()), lasting(0)) }
		takes := func(reads int, want time.Duration) {
			t.Helper()
			began := time.Now()
			for i := range reads {
				if err := read(i); err != nil {
					t.Fatal(err)
				}
			}
			if took := time.Since(began); took != want {
				t.Errorf("%d reads took %v, want %v", reads, took, want)
			}
		}
		takes(100, 0)
		atOnce(db, 100, read)
		takes(1, linger)
		time.Sleep(busyAfter)
		takes(100, 0)
	})
}

func TestBadWriteFailsAlone(t *testing.T) {
	withBatches(t, func(t *testing.T, db *DB) {
		boards := []string{"b", "not \x00 text", "b", "b"}
		for i, err := range atOnce(db, len(boards), func(i int) error { return score(t.Context(), db, i, boards[i]) }) {
			if (err != nil) != (i == 1) {
				t.Errorf("write %d: %v", i, err)
			}
		}
		entries, _, err := db.Store.Board(t.Context(), store.Board{Name: "b"}, "", 9)
		if len(entries) != 3 || db.Failures() != 1 || db.FailedBatches() != 1 {
			t.Errorf("entries %v, %v; %d failures", entries, err, db.Failures())
		}
	})
}

// silenceOnce makes the next query wait until it is canceled.
func silenceOnce(db *DB) {
	var once sync.Once
	db.cfg.Route = func(ctx context.Context, query func(context.Context) error) error {
		once.Do(func() { <-ctx.Done() })
		return query(ctx)
	}
}

func TestBatchEndsWhenAllCallersHaveGivenUp(t *testing.T) {
	withBatches(t, func(t *testing.T, db *DB) {
		silenceOnce(db)
		began := time.Now()
		errs := atOnce(db, 2, func(i int) error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(1+i)*time.Second)
			defer cancel()
			return score(ctx, db, i, "b")
		})
		if !slices.Equal(errs, []error{ErrDown, ErrDown}) || time.Since(began) != 2*time.Second || db.Problem() != nil {
			t.Errorf("%v after %v; problem %v", errs, time.Since(began), db.Problem())
		}
	})
}

func TestLatecomerHasItsOwnWait(t *testing.T) {
	withBatches(t, func(t *testing.T, db *DB) {
		release, _ := db.acquire(t.Context())
		time.AfterFunc(turnTimeout+time.Second, release)
		first := make(chan error)
		go func() { first <- score(t.Context(), db, 0, "b") }()
		time.Sleep(turnTimeout - time.Second)
		if late, early := score(t.Context(), db, 1, "b"), <-first; late != nil || early == nil {
			t.Errorf("the first write: %v; the second: %v", early, late)
		}
	})
}

func TestWritesWithoutBatchesLeaveTurnsForOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, _ := limited(7)
		var all sync.WaitGroup
		defer all.Wait()
		for range 7 * batchWidth {
			all.Go(func() { _ = db.Write(Batched(t.Context()), lasting(time.Second)) }) // the last would be spooled
		}
		synctest.Wait()
		if err := db.Read(t.Context(), lasting(0)); err != nil {
			t.Error(err)
		}
	})
}

func TestBatchThatTimesOut(t *testing.T) {
	withBatches(t, func(t *testing.T, db *DB) {
		silenceOnce(db)
		began := time.Now()
		errs := atOnce(db, 3, func(i int) error { return score(t.Context(), db, i, "b") })
		if slices.Contains(errs, nil) || time.Since(began) != Timeout || db.Problem() == nil || db.Width() != 1 {
			t.Errorf("%v after %v; problem %v, width %d", errs, time.Since(began), db.Problem(), db.Width())
		}
		time.Sleep(slowPause)
		if db.Width() != batchWidth {
			t.Error("batches do not resume")
		}
	})
}
