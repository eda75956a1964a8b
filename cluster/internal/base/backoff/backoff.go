// Package backoff repeats an attempt with growing pauses.
package backoff

import (
	"context"
	"iter"
	"math/rand/v2"
	"time"
)

// Attempts yields at once, and then after each pause until ctx ends. The pause doubles from first up to limit, and a
// random part of up to half is left out, so that callers who have failed together do not try again together.
func Attempts(ctx context.Context, first, limit time.Duration) iter.Seq[struct{}] {
	return func(yield func(struct{}) bool) {
		for pause := first; yield(struct{}{}); pause = min(2*pause, limit) {
			select {
			case <-ctx.Done():
			case <-time.After(pause - rand.N(pause/2+1)):
			}
			if ctx.Err() != nil {
				return
			}
		}
	}
}
