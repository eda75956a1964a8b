//go:build !race

package fanout

const raceDetector = false
