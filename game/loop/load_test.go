package loop

import (
	"math"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

// Rules that are too slow slow the match, and players see every tick that runs.
func TestOverloadIsShownEvenly(t *testing.T) {
	for _, over := range []float64{0.95, 1.05, 1.2, 2} {
		bubble(t, func(t *testing.T) {
			def := counterDef(func(*counter, *game.Tick) { time.Sleep(time.Duration(over * float64(time.Second) / 30)) })
			m, s := startTest(t, func(c *Config) { c.Game = def })
			ok(t, m.Attach(&link{name: "a"}, who("a"))) // enter would wait for only two ticks' time
			wait(60)
			frames, tick := s.frames, m.Tick()
			wait(300) // 10 s
			frames, tick = s.frames-frames, m.Tick()-tick
			fence.Add(1)
			want := 300 / max(1, over)
			if math.Abs(float64(tick)-want) > 3 || math.Abs(float64(frames)-want) > 3 {
				t.Errorf("ticks take %v of their time: %d run and %d are shown, want %.0f", over, tick, frames, want)
			}
			if _, late := m.Clock(); late > 5*time.Second/30 {
				t.Errorf("ticks take %v of their time: the last one is %v old", over, late)
			}
			stop(m)
		})
	}
}

// The same with a standby, which needs as long for a tick and answers a millisecond after that.
func TestOverloadWithStandbyIsShownEvenly(t *testing.T) {
	for _, over := range []float64{0.97, 1.05, 1.2, 2} {
		bubble(t, func(t *testing.T) {
			took := time.Duration(over * float64(time.Second) / 30)
			def := counterDef(func(*counter, *game.Tick) { time.Sleep(took) })
			first := def.New
			cores := 0
			def.New = func(s game.Setup) (game.Match, error) {
				w, err := first(s)
				if cores++; cores > 1 {
					w.(*counter).onStep = nil // the standby's: its time is the follower's delay
				}
				return w, err
			}
			m, s, _ := startFollowed(t, took+time.Millisecond, func(c *Config) { c.Game = def })
			a := &link{name: "a"}
			ok(t, m.Attach(a, who("a")))
			wait(60)
			frames, tick := s.frames, m.Tick()
			for n := range uint32(10) { // messages are as young as the frames
				ok(t, m.Command(a, n+1, []byte("say x")))
				wait(30)
			}
			frames, tick = s.frames-frames, m.Tick()-tick
			want := 300 / max(1, over)
			if float64(tick) < 0.93*want || math.Abs(float64(frames)-float64(tick)) > 3 {
				t.Errorf("ticks take %v of their time: %d run and %d are shown, want %.0f", over, tick, frames, want)
			}
			if m.Tick()-s.sent > 2 || len(a.messages) < 9 || m.Patience() == 0 {
				t.Errorf("ticks take %v of their time: frame %d at tick %d, %d messages", over, s.sent, m.Tick(), len(a.messages))
			}
			fence.Add(1)
			stop(m)
		})
	}
}
