//go:build race

package simtest

// raceDetector reports whether the race detector is on. Simulations then take ten times as long, and run one seed.
const raceDetector = true
