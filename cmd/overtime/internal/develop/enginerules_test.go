package develop

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestReloadsDoNotWaitForBackgroundJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b background
		var ended []int
		began := time.Now()
		b.start(t.Context(), func(ctx context.Context) {
			<-ctx.Done()
			time.Sleep(time.Minute)
			ended = append(ended, 1)
		})
		synctest.Wait()
		for _, job := range []int{2, 3} {
			b.start(t.Context(), func(context.Context) { ended = append(ended, job) })
		}
		waited := time.Since(began)
		b.wait()
		if waited != 0 || !slices.Equal(ended, []int{1, 3}) {
			t.Errorf("waited %v, and the jobs %v ended", waited, ended)
		}
	})
}
