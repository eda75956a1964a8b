package netcode

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// Slow players at the same rate who have no views of their own share a window, in a team too; those who keep up are not disturbed.
func TestSlowCompany(t *testing.T) {
	for _, team := range []uint32{0, 1} {
		virtual(t, func(c *Config) { c.Reduced = -1 }, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", (&lab{mob: 24}).in(nil))
			var rate atomic.Int64
			var slow, quick []*heard
			for i := range 3 {
				quick = append(quick, e.hear(ctx, token.Player{ID: fmt.Sprint("quick", i), Team: team}, nil))
				slow = append(slow, e.hear(ctx, token.Player{ID: fmt.Sprint("slow", i), Team: team}, func(_ *client.Config, w *wiretap) {
					w.dial = e.narrow(ctx, 20*time.Millisecond, &rate)
				}))
			}
			after(3 * time.Second)
			begin := time.Now()
			full := meanSize(quick[0].tap.deflated(time.Time{}))
			rate.Store(int64(30 * full * 6 / 10))
			after(20 * time.Second)
			names := map[string]int{}
			total := 0
			for _, p := range slow {
				for _, b := range p.tap.deflated(begin) {
					names[string(b)]++
					total++
				}
			}
			shared := 0
			for _, n := range names {
				if n > 1 {
					shared += n
				}
			}
			t.Logf("team %d: %d of %d compressed frames of slow players were shared, %.0f bytes a frame, %.0f of those who keep up",
				team, shared, total, meanSize(slow[0].tap.deflated(begin)), full)
			if total < 60 || shared < total/4 {
				t.Errorf("team %d: %d of %d compressed frames were shared", team, shared, total)
			}
			for i := range quick {
				if s := quick[i].honest(t); s.Frames < 22*30 || s.Keyframes != 1 {
					t.Errorf("quick %d: %d frames, %d keyframes", i, s.Frames, s.Keyframes)
				}
				if s := slow[i].honest(t); s.Frames < 60 || s.Frames > 500 {
					t.Errorf("slow %d: %d frames", i, s.Frames)
				}
				slow[i].tap.inflateAll(t)
			}
			rate.Store(0)
			after(10 * time.Second)
			for i, p := range slow {
				if s := p.honest(t); s.Connects != 1 {
					t.Errorf("slow %d connected %d times", i, s.Connects)
				}
			}
			if n := len(m.fan.Groups()); n != 1 || m.fan.Groups()[0].Inside != 6 {
				t.Errorf("%d companies are left, %d inside the first", n, m.fan.Groups()[0].Inside)
			}
			_ = m.Kick("nobody", "") // orders what was read here before the match's next tick
		})
	}
}

// On a link that has room for the game but not for the window's prefix, the prefix is tried ever more rarely.
func TestPrefixBacksOffOnANarrowLink(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{mob: 24}).in(nil))
		e.play(ctx, "m", "other")
		after(5 * time.Second)
		freezes := 0
		var rate atomic.Int64
		rate.Store(5000)
		w := &walker{}
		e.playAs(ctx, e.token("m", "narrow"), w, func(c *client.Config) {
			c.Dial = e.narrow(ctx, 100*time.Millisecond, &rate)
			c.Gap = func(d time.Duration) {
				if fence.Load(); d > 150*time.Millisecond {
					freezes++
				}
			}
		})
		after(15 * time.Second)
		before := freezes
		after(90 * time.Second)
		if t.Logf("%d freezes, then %d", before, freezes-before); before == 0 || freezes-before > 4 {
			t.Errorf("%d freezes in the first 15 s, %d in the 90 s after", before, freezes-before)
		}
	})
}
