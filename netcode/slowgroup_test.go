package netcode

import (
	"bytes"
	"context"
	"fmt"
	"slices"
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
			m := e.match("m", (&lab{mob: 24, calm: true}).in(nil))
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

// A link of 64 kbit/s has room for the game, but needs 200 ms for a window's prefix. A player who has dropped out of
// the shared window returns to it without a gap between state frames, whatever made them drop out.
func TestReturnToTheWindowOnANarrowLink(t *testing.T) {
	for name, disturb := range map[string]func(*lastMile, *player){
		"slow start": func(*lastMile, *player) {},
		"reconnect":  func(_ *lastMile, p *player) { p.Cut() },
		"delay spike": func(link *lastMile, _ *player) {
			link.with(func() { link.free[0] = time.Now().Add(300 * time.Millisecond) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
				e.match("m", (&lab{mob: 24, calm: true}).in(nil))
				other := e.hear(ctx, token.Player{ID: "other"}, nil)
				after(5 * time.Second)
				link := &lastMile{rate: 8000}
				p := e.hear(ctx, token.Player{ID: "narrow"}, func(c *client.Config, w *wiretap) {
					w.dial, c.Gap = link.dialer(ctx, e.dial), link.noteGap
				})
				after(15 * time.Second)
				disturb(link, p.player)
				after(time.Second)
				if n := link.stalls(45 * time.Second); n != 0 {
					t.Errorf("%d gaps of more than 100 ms between state frames", n)
				}
				p.honest(t)
				p.tap.inflateAll(t)
				from := time.Now().Add(-3 * time.Second)
				shared, got := other.tap.deflated(from.Add(-time.Second)), p.tap.deflated(from)
				for _, b := range got {
					if !slices.ContainsFunc(shared, func(s []byte) bool { return bytes.Equal(s, b) }) {
						t.Fatal("the player has not returned to the shared window")
					}
				}
				if len(got) < 80 {
					t.Errorf("%d compressed frames in 3 s", len(got))
				}
			})
		})
	}
}
