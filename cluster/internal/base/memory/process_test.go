package memory

import (
	"math"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheLimitFollowsAResizedContainer(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(math.MaxInt64))
	synctest.Test(t, func(t *testing.T) {
		system := int64(10e9)
		heap := Process(func() int64 { return system })
		for _, c := range []struct{ system, want int64 }{{10e9, 9e9}, {40e9, 36e9}, {0, 36e9}, {20e9, 18e9}} {
			system = c.system
			time.Sleep(resizeEvery)
			if got := heap.Read().Limit; got != c.want || debug.SetMemoryLimit(-1) != c.want {
				t.Errorf("with %d bytes: limits %d and %d, want %d", c.system, got, debug.SetMemoryLimit(-1), c.want)
			}
		}
	})
}
