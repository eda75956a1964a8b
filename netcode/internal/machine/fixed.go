package machine

import (
	"os"
	"runtime/debug"
	"strings"
)

// FixedCores is so many that no test fills them, even while each match of unknown cost counts as one.
const FixedCores = 1 << 16

// FixedMeter is a loop.CPUMeter of a process that has FixedCores to itself, and uses none.
type FixedMeter struct{}

// Measure implements loop.CPUMeter.
func (FixedMeter) Measure() (used, available float64) { return 0, FixedCores }

// Fixed reports whether this process is one of Overtime's own test binaries, whose nodes get a FixedMeter. With the
// real one, they would rightly refuse matches while other tests keep the machine busy. A test of admission sets
// TEST_REAL_CPU before it starts its nodes. Programs, and the tests of games, always measure. Any goroutine.
func Fixed() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && isOwnTest(info) && os.Getenv("TEST_REAL_CPU") == ""
}

func isOwnTest(info *debug.BuildInfo) bool {
	return info.Main.Path == "github.com/overtime-server/overtime" && strings.HasSuffix(info.Path, ".test")
}
