//go:build !repeatable

package simtest

const repeatable = false

func startScheduler(uint64)                {}
func stopScheduler() (turns, trace uint64) { return 0, 0 }
