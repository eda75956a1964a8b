package backoff

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestAttempts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		began, last, longest := time.Now(), time.Now(), time.Duration(0)
		for range Attempts(ctx, time.Second, 5*time.Second) {
			if pause := time.Since(last); pause < longest/2 || pause > longest {
				t.Fatalf("a pause of %v, want half to all of %v", pause, longest)
			}
			last, longest = time.Now(), min(max(2*longest, time.Second), 5*time.Second)
		}
		if time.Since(began) != time.Minute {
			t.Errorf("the attempts ended after %v", time.Since(began))
		}
		count := 0
		for range Attempts(ctx, time.Second, time.Second) {
			count++
		}
		if count != 1 {
			t.Errorf("%d attempts with a context that has ended, want 1", count)
		}
	})
}
