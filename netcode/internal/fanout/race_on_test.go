//go:build race

package fanout

// raceDetector reports whether the race detector is on.
const raceDetector = true
