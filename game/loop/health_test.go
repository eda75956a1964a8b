package loop

import (
	"testing"
	"time"
)

func TestHealthKeepsTheWorstOfItsOwnLink(t *testing.T) {
	bubble(t, func(t *testing.T) {
		m, _ := startTest(t, nil)
		a, b := enter(t, m, "a", who("a")), enter(t, m, "b", who("b"))
		for _, ms := range []time.Duration{40, 90, 50} {
			m.RoundTrip(a, ms*time.Millisecond)
			m.Stalled(a, 4*ms*time.Millisecond)
		}
		m.RoundTrip(&link{}, time.Second)
		wait(30)
		ok(t, m.Sample(a, sampleFor(1, 1))) // too late
		ok(t, m.Sample(b, sampleFor(2*maxSampleGap, 0)))
		m.OverLimit(a)
		cut(m, a)
		stop(m)
		want := linkHealth{trip: 90 * time.Millisecond, stall: 360 * time.Millisecond, refused: 2}
		if got := m.plan.ids["a"].health; got != want {
			t.Errorf("a has %+v, want %+v", got, want)
		}
		if got := m.plan.ids["b"].health; got != (linkHealth{refused: 1}) || m.cfg.Stats.Stale.Load() != 0 {
			t.Errorf("b has %+v, and %d items were stale", got, m.cfg.Stats.Stale.Load())
		}
	})
}
