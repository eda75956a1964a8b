package lobbylog

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

func TestLineMarkIsRenewedAndRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
		m := NewLineMark(dir, log)
		for range 2 {
			m.Set(true)
			time.Sleep(time.Hour)
			if age, set := NewLineMark(dir, log).Age(); !set || age != time.Hour {
				t.Errorf("age %v, set %v", age, set)
			}
		}
		NewLineMark(dir, log).Set(false)
		if _, set := m.Age(); set {
			t.Error("the next process has not removed the mark")
		}
	})
}
