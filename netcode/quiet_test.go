package netcode

import (
	"context"
	"math"
	"runtime"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

func TestTrend(t *testing.T) {
	for _, c := range []struct {
		frames string // + holds, - does not
		on     bool
	}{
		{"+++", false}, {"++++", true}, {"++++-", true}, {"++++--", false}, {"++++--+++", false},
		{"++++-++-++-++-", true}, {"++++-+-+-", false}, {"+++-+++", true},
	} {
		x := trend{limit: 4}
		for _, f := range c.frames {
			x.add(f == '+')
		}
		if x.on != c.on {
			t.Errorf("%s: %t", c.frames, x.on)
		}
	}
}

// draw runs a game loop of 60 Hz for a time, and returns the longest step that the first cell took on screen.
func draw(s *client.Session, d time.Duration, in game.Input) (x, longest float64) {
	x = math.NaN()
	for end := time.Now().Add(d); time.Now().Before(end); after(time.Second / 60) {
		s.Update()
		s.Control(in)
		if rows := s.Rows("cell"); len(rows) > 0 {
			if now := rows[0].Get("x"); !math.IsNaN(x) {
				longest = max(longest, math.Abs(now-x))
			}
			x = rows[0].Get("x")
		}
	}
	return x, longest
}

// A player who stands still on a wide map is sent next to nothing, and walks on without a jump. Neither the pacing nor
// redundant connections take the silence for trouble.
func TestQuietMatchResumes(t *testing.T) {
	for _, loss := range []float64{0, 0.03} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", grass{food: 500}.in(game.Interest{Cell: 400, Reach: 900}))
			link, stats := &lastMile{loss: loss}, e.srv.stats
			s := link.play(t, ctx, e.dial, e.sessionConfig())
			defer hangUp(s)
			aim := game.Input{Axes: [4]int16{2: 1234}} // which moves nothing
			for round := range 6 {
				walk := game.Input{Axes: [4]int16{int16(32767 * (round%2*2 - 1))}}
				from, _ := draw(s, time.Second, aim)
				to, step := draw(s, 5*time.Second, walk)
				if math.Abs(to-from) < 1500 || loss == 0 && step > 6*1.1 { // 12 a tick
					t.Errorf("loss %v, round %d: from %v to %v, in steps of up to %v", loss, round, from, to, step)
				}
				draw(s, 3*time.Second, aim)
				in, out := stats.MessagesIn.Load(), stats.MessagesOut.Load()
				draw(s, 15*time.Second+time.Duration(round)*500*time.Millisecond, aim)
				if in, out = stats.MessagesIn.Load()-in, stats.MessagesOut.Load()-out; in > 10 || out > 20 {
					t.Errorf("loss %v, round %d: %d messages in and %d out while nothing moved", loss, round, in, out)
				}
				if status := s.Status(); status.Text != "" {
					t.Errorf("loss %v, round %d: %+v", loss, round, status)
				}
			}
			if stats.Joined.Load() != 1 || stats.Keyframes.Load() != 1 || (stats.Redundant.Load() > 0) != (loss > 0) {
				t.Errorf("loss %v: %d joins, %d keyframes, %d redundant connections",
					loss, stats.Joined.Load(), stats.Keyframes.Load(), stats.Redundant.Load())
			}
			if skipped, late := stats.FramesSkipped.Load(), m.Config().Stats.Late.Load(); loss == 0 && skipped+late > 0 {
				t.Errorf("%d frames skipped, %d samples late", skipped, late)
			}
		})
	}
}

// What is no change of rows does not wait for the heartbeat either, and the ticks in between allocate nothing.
func TestQuietMatchSendsNewsAtOnce(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", nil)
		cfg := e.sessionConfig()
		cfg.Dial, cfg.Handler = e.dial, client.Nop{}
		c, err := client.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = c.Run(ctx) }()
		for name, news := range map[string]func(){
			"announcement": func() { _ = m.Announce("hello") },
			"standby":      func() { m.SetStandby(playURL("b")) },
			"pause":        func() { _ = m.Pause(true) },
		} {
			after(2 * time.Second)
			for frames := c.Stats().Frames; c.Stats().Frames == frames; { // until a heartbeat
				after(10 * time.Millisecond)
			}
			after(time.Second)
			before := c.Stats()
			news()
			after(time.Second / 30)
			if now := c.Stats(); !before.Quiet || now.Frames != before.Frames+1 {
				t.Errorf("%s: quiet %t, %d frames within a tick", name, before.Quiet, now.Frames-before.Frames)
			}
		}

		var before, now runtime.MemStats
		runtime.ReadMemStats(&before)
		after(100 * time.Second)
		runtime.ReadMemStats(&now)
		if perTick := float64(now.Mallocs-before.Mallocs) / 3000; perTick > 1.6 && !raceDetector { // one is the game's
			t.Errorf("%.2f allocations a tick", perTick)
		}
	})
}
