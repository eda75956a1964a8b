package client

import (
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

// Single and double taps of one frame arrive once each, with the aim and the picture of that frame.
func TestLatchAtAllRates(t *testing.T) {
	for _, hz := range []time.Duration{10, 30, 60, 128} {
		for _, fps := range []uint32{30, 60, 144, 240} {
			var l inputLatch
			var want, got []game.Input
			var tick time.Duration
			for frame := uint32(1); frame < 20*(fps+1); frame++ {
				now := time.Duration(frame) * time.Second / time.Duration(fps)
				for ; tick < now; tick += time.Second / hz {
					if in, ok := l.take(tick); ok && in.Buttons != 0 {
						got = append(got, in)
					}
				}
				in := game.Input{Seen: frame, Axes: [game.NumAxes]int16{int16(frame)}}
				if frame%(fps+1) == 1 || frame%(2*fps+2) == 3 {
					in.Buttons = 1
					want = append(want, in)
				}
				l.observe(in, now)
			}
			if !slices.Equal(got, want) {
				t.Errorf("%d Hz, %d fps: sent %v, want %v", hz, fps, got, want)
			}
		}
	}
}
