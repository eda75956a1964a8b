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

// A stall can leave a partial view behind, whose budget takes many seconds to grow. That is no sign of a narrow link.
func TestOnlyLateFramesOfAPartialViewCountAgainstRedundantConnections(t *testing.T) {
	const whole = 400 // bytes of a frame with all rows
	for _, hz := range []uint32{5, 30} {
		for _, carried := range []int{100, whole} {
			var p Pace
			budget, sent, late := p.StartPartial(), 0, 0
			l := Lag{Every: 1, Hz: hz, Trip: time.Millisecond}
			for l.Tick = 1; l.Tick <= 90*hz && !p.Crowded(); l.Tick++ {
				l.Redundant = sent >= 10
				if p.Next(l, l.Tick) != Send {
					continue
				}
				size := min(whole, int(budget.Room()))
				budget.Sent(size, whole-size)
				l.Seen, l.Bytes, l.Took = l.Tick, l.Bytes+uint64(size), partialWait/2
				if sent++; sent <= 5 || carried == whole && sent%40 <= 1 || size > carried { // stalls, or a queue
					l.Took, late = 2*partialWait, late+1
				}
			}
			if narrow := carried < whole; p.Crowded() != narrow || p.Partial() != narrow || narrow && late != 5+3 {
				t.Errorf("%d Hz, room for %d bytes: crowded is %v and partial is %v after %d late frames",
					hz, carried, p.Crowded(), p.Partial(), late)
			}
		}
	}
}
