//go:build repeatable

package simtest

import "runtime"

// repeatable reports whether the runtime has the patches of .ci/repeatable.
const repeatable = true

func startScheduler(seed uint64)           { runtime.SimStart(seed) }
func stopScheduler() (turns, trace uint64) { return runtime.SimStop() }
