package bots

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Frames of a match at 60 Hz reach a bot for 10 virtual seconds. No admin listener answers.
func TestVerdictOfASlowRun(t *testing.T) {
	const tick = time.Second / 60
	for name, c := range map[string]struct {
		gap, think, pause time.Duration // the pause comes once
		ticks             uint32        // from frame to frame
		others            int           // matches that are on time
		want              string
	}{
		"on time":         {gap: tick, ticks: 1, want: "fine"},
		"a narrow link":   {gap: 3 * tick, ticks: 3, want: "fine"},
		"a failover":      {gap: tick, ticks: 1, pause: 1500 * time.Millisecond, want: "fine"},
		"23 of 60 ticks":  {gap: time.Second / 23, ticks: 1, want: "SLOW: the server was"},
		"one slow match":  {gap: tick * 4 / 3, ticks: 1, others: 50, want: "SLOW: the server was"},
		"a freeze":        {gap: tick, ticks: 1, pause: 4 * time.Second, want: "SLOW: the server was"},
		"bots that think": {gap: 3 * tick, think: 3 * tick, ticks: 3, want: "SLOW: the bots were"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := new(slot)
			r := &run{admins: &admins{}, slots: []*slot{s}}
			r.interval.Store(int64(tick))
			clock, m := r.ticks.watch("m", 60), r.startSpeedometer(t.Context(), nil)
			for n := uint32(1); time.Since(m.first.at) < 10*time.Second; n++ {
				gap := c.gap
				if n == 100 {
					gap += c.pause
				}
				time.Sleep(gap)
				r.gaps.add(gap)
				clock.frame(n*c.ticks, time.Now())
				for other := range c.others {
					r.gaps.add(tick)
					r.ticks.watch(fmt.Sprint(other), 60).frame(uint32(time.Since(m.first.at)/tick), time.Now())
				}
				s.thinking.Add(int64(c.think))
				s.thoughts.Add(1)
				if time.Since(m.last.at) >= time.Second {
					m.step()
				}
			}
			rep := Report{FramesPerPlayerS: 23, Speed: m.stop(t.Context())}
			var table strings.Builder
			if err := rep.WriteTable(&table); err != nil || !strings.HasPrefix(rep.verdict(), c.want) || !rep.OK() ||
				!strings.HasSuffix(table.String(), rep.verdict()+"\n") || rep.Speed.FramesDue != 60 {
				t.Errorf("%s: want a run that passes with %q, got\n%s", name, c.want, &table)
			}
		})
	}
}
