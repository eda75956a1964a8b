package host

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/game/loop"
)

// Orders wait while a match stands still, and no longer than they may.
func TestGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := &Match{gone: make(chan struct{})}
		done := 0
		order := func() error { return m.Submit(t.Context(), func() error { done++; return nil }) }
		if order() != nil || done != 1 {
			t.Fatal("an open gate stops orders")
		}
		m.HoldOrders()
		m.HoldOrders()
		time.AfterFunc(time.Second/2, m.TakeOrders)
		if err := order(); err != nil || done != 2 {
			t.Errorf("after the match went on: %v", err)
		}
		m.HoldOrders()
		began := time.Now()
		if err := order(); err != vocab.ErrMoved || done != 2 || time.Since(began) != moveTime {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
		m.TakeOrders()
		m.TakeOrders()
		if err := m.Submit(t.Context(), func() error { return loop.ErrBusy }); err == nil {
			t.Error("an error is lost")
		}
	})
}

func TestFailedStartsAreLoggedOnceAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		h := &Host{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}}
		for range 90 {
			for _, err := range []error{nil, loop.ErrConfig, errors.New("no level")} {
				_ = h.creationError("tag", err)
			}
			time.Sleep(time.Second)
		}
		if strings.Count(log.String(), "no level") != 2 {
			t.Errorf("the log has:\n%s", &log)
		}
	})
}
