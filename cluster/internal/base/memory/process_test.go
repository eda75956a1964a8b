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
		heap := Process(func() int64 { return system }, func() int64 { return 0 })
		for _, c := range []struct{ system, want int64 }{{10e9, 9e9}, {40e9, 36e9}, {0, 36e9}, {20e9, 18e9}} {
			system = c.system
			time.Sleep(resizeEvery)
			if got := heap.Read().Limit; got != c.want || debug.SetMemoryLimit(-1) != c.want {
				t.Errorf("with %d bytes: limits %d and %d, want %d", c.system, got, debug.SetMemoryLimit(-1), c.want)
			}
		}
	})
}

func TestChildrenCountAgainstTheLimitOfTheCollector(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "8000MB")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(8e9))
	synctest.Test(t, func(t *testing.T) {
		var children int64
		heap := Process(func() int64 { return 64e9 }, func() int64 { return children })
		for _, c := range []struct{ children, left int64 }{{1e9, 7e9}, {9e9, 2e9}, {0, 8e9}} {
			children = c.children
			time.Sleep(measureEvery)
			r := heap.Read()
			if r.Limit != 8e9 || r.Children != children || r.Live <= children || debug.SetMemoryLimit(-1) != c.left {
				t.Errorf("with %d bytes in children: %+v, and %d left", children, r, debug.SetMemoryLimit(-1))
			}
		}
	})
}
