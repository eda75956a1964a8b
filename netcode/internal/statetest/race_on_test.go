//go:build race

package statetest

// raceDetector reports whether the race detector is on. The simulations then run their short forms.
const raceDetector = true
