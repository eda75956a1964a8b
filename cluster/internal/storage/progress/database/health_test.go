package database

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowWritesGetMoreTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := &DB{health: health{log: slog.New(slog.DiscardHandler)}}
		slow := func(ctx context.Context) error {
			select {
			case <-ctx.Done():
			case <-time.After(30 * time.Second):
			}
			return ctx.Err()
		}
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if db.Write(impatient, slow) == nil || db.Problem() != nil {
			t.Errorf("after a caller gave up: %v", db.Problem())
		}
		var retries Patience
		for attempt, want := range []bool{false, false, false, true, true} {
			err := retries.Run(func(timeout time.Duration) error { return db.WriteWithin(t.Context(), timeout, slow) })
			if (err == nil) != want || (db.Problem() == nil) != want {
				t.Errorf("attempt %d: %v, problem %v", attempt, err, db.Problem())
			}
		}
	})
}

func TestNewCauseOfAnOutageIsLogged(t *testing.T) {
	db, log := limited(1)
	for _, err := range []error{io.EOF, io.ErrUnexpectedEOF, errors.New("no tables"), errors.New("no tables")} {
		db.set(pinging, err)
	}
	if text := log.String(); strings.Count(text, "\n") != 2 || !strings.Contains(text, "no tables") {
		t.Error(text)
	}
}
