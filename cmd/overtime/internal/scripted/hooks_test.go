package scripted

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster"
)

// downFor is a server.ts whose process returns after that time.
type downFor time.Duration

func (d downFor) Call(ctx context.Context, _ string, _, _ any) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(time.Duration(d)):
		return nil
	}
}

func TestOnResultWaitsWhileServerTSIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		defer func() {
			if p := recover(); p != nil || time.Since(began) != time.Hour {
				t.Errorf("onResult has ended after %v: %v", time.Since(began), p)
			}
		}()
		hooks{downFor(time.Hour)}.onResult(cluster.Result{}, nil)
	})
}
