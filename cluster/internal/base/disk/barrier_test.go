package disk

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestBarrier(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		closeFor := func(d time.Duration) {
			open, err := CloseBarrier(t.Context(), dir)
			if err != nil {
				t.Fatal(err)
			}
			time.AfterFunc(d, open)
		}
		b := NewBarrier(dir)
		wait := func(want time.Duration) {
			t.Helper()
			began := time.Now()
			if err := b.Wait(t.Context()); err != nil || (time.Since(began)-want).Abs() > 2*BarrierPoll {
				t.Errorf("waited for %v, %v; want %v", time.Since(began), err, want)
			}
		}
		wait(0)
		closeFor(time.Second)
		closeFor(2 * time.Second) // after the first
		wait(2 * time.Second)

		closeFor(MaxBarrier + 10*time.Second) // a backup that is frozen
		wait(MaxBarrier)
		wait(0)
		time.Sleep(time.Minute)
		closeFor(time.Second)
		wait(time.Second)
	})
}
