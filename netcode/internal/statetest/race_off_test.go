//go:build !race

package statetest

const raceDetector = false
