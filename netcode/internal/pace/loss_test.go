package pace

import (
	"testing"
	"time"
)

// Packet loss on a link with bandwidth to spare does not lower the rate of state frames.
func TestPaceUnderLoss(t *testing.T) {
	for _, rtt := range []float64{40, 100, 200} {
		for _, share := range []float64{0.02, 0.05} {
			l := (&line{hz: 30, rtt: rtt, jitter: 8, idle: 33, loss: share, seed: 1}).run(2 * time.Minute)
			if missed := l.missed(20_000); missed > 30 {
				t.Errorf("%v ms, %v loss: %d of 3000 frames left out", rtt, share, missed)
			}
		}
	}
}

// A link that loses packets and then becomes slow is noticed all the same.
func TestPaceLossyAndSlow(t *testing.T) {
	l := (&line{hz: 30, rtt: 40, jitter: 8, size: 100, loss: 0.02, rate: halved, seed: 1}).run(70 * time.Second)
	if ages := l.ages(15_000); quantile(ages, 0.5) > 150 || quantile(ages, 0.99) > 600 {
		t.Errorf("age p50 %v, p99 %v ms", quantile(ages, 0.5), quantile(ages, 0.99))
	}
}

func TestOnlyLaterMissesCountAgainstRedundantConnections(t *testing.T) {
	for _, stall := range []int{5, 8} { // frames; the second lowers the rate
		var p Pace
		l := Lag{Every: 1, Hz: 30, Trip: time.Millisecond}
		run := func(frames int, busy, redundant bool) (crowded bool) {
			for range frames {
				l.Tick, l.Busy, l.Redundant = l.Tick+1, busy, redundant
				if p.Next(l, l.Tick) == Send {
					l.Seen = l.Tick
				}
				if p.MayBePartial() && !p.Partial() {
					p.StartPartial()
				}
				crowded = crowded || p.Crowded()
			}
			return crowded
		}
		run(30, false, false)
		if run(stall, true, false); !p.Slow() {
			t.Fatalf("a stall of %d frames is not noticed", stall)
		}
		if run(150, false, true) || p.Slow() {
			t.Errorf("a stall of %d frames counts against the connections that open after it", stall)
		}
		if !run(3, true, true) || run(1, false, false) {
			t.Error("later misses must count, and only until the connections close")
		}
	}
}

func TestANarrowLinkHasNoRoomForRedundantConnections(t *testing.T) {
	var p Pace
	budget := p.StartPartial()
	l := Lag{Every: 1, Hz: 30, Trip: time.Millisecond}
	for l.Tick = 1; l.Tick <= 120; l.Tick++ {
		l.Redundant = l.Tick == 120
		if p.Next(l, l.Tick) == Send {
			l.Seen = l.Tick
			budget.Sent(firstSize, 1)
		}
		if p.Crowded() != l.Redundant {
			t.Fatalf("tick %d: crowded is %v", l.Tick, p.Crowded())
		}
	}
}
