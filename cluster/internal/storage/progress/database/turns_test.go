package database

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func limited(connections int) (*DB, *strings.Builder) {
	log := &strings.Builder{}
	db := &DB{health: health{log: slog.New(slog.NewTextHandler(log, nil))}}
	db.limitTo(connections)
	return db, log
}

func lasting(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error {
		select {
		case <-ctx.Done():
		case <-time.After(d):
		}
		return ctx.Err()
	}
}

func TestFullPoolIsNoOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db, log := limited(1)
		errs := make([]error, 3)
		var all sync.WaitGroup
		for i := range errs { // the second waits for 4 s and then takes 4 s
			all.Go(func() { errs[i] = db.Write(t.Context(), lasting(4*time.Second)) })
			synctest.Wait()
		}
		all.Wait()
		if errs[0] != nil || errs[1] != nil || errs[2] == nil || db.Problem() != nil {
			t.Errorf("%v; problem %v", errs, db.Problem())
		}
		if p := db.Incidents(); len(p) != 1 || !strings.Contains(p[0], "connection_limit") ||
			!strings.Contains(log.String(), "connection_limit") || strings.Contains(log.String(), "unavailable") {
			t.Errorf("problems %v, log %s", p, log)
		}
		if time.Sleep(incidentLife); len(db.Incidents()) > 0 {
			t.Errorf("later: %v", db.Incidents())
		}
	})
}

func TestCrowdEntersWhileWritesContinue(t *testing.T) {
	for _, connections := range []int{1, 2, 7} {
		synctest.Test(t, func(t *testing.T) {
			const trip = 150 * time.Millisecond
			db, log := limited(connections)
			load := func(ctx context.Context) error {
				err := errors.Join(db.Read(ctx, lasting(2*trip)), db.Write(ctx, lasting(5*trip)))
				if err != nil {
					t.Errorf("%d connections: an entry that had begun failed", connections)
				}
				return err
			}
			var all sync.WaitGroup
			for range 40 {
				all.Go(func() {
					for again := true; again; {
						ctx, cancel := context.WithTimeout(t.Context(), 7*time.Second)
						err := db.AsEntry(ctx, load)
						if again = err != nil; again {
							db.Note(EntryRefused, "refused", err)
						}
						cancel()
					}
				})
			}
			for range 10 {
				if err := db.Write(t.Context(), lasting(6*trip)); err != nil {
					t.Errorf("%d connections: a write failed", connections)
				}
			}
			all.Wait()
			if text := log.String(); strings.Contains(text, "unavailable") ||
				!strings.Contains(text, "connection_limit") {
				t.Errorf("%d connections: %s", connections, text)
			}
		})
	}
}
