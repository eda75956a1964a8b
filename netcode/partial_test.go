package netcode

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
)

// places is where the bodies are, by id.
type places map[uint32][2]int32

func placesOf(v game.View) places {
	p := places{}
	v.Each(arena.KindBody, func(id uint32, row []int32) { p[id] = [2]int32{row[arena.BodyX], row[arena.BodyY]} })
	return p
}

// trial is an arena match of bots, the first of them on a line of their own.
type trial struct {
	*edge
	m       *Match
	rate    atomic.Int64
	players []*player

	mu   sync.Mutex
	now  places                       // where the bodies are
	seen places                       // where the first player has them
	tick uint32                       // of that
	acks int32                        // of their samples were answered, as they were told
	back int                          // times that they were told of fewer
	ages []time.Duration              // of their states, as they come
	gaps [tapePlayers][]time.Duration // between everybody's states
}

// watched is the arena under a trial's eyes.
type watched struct {
	game.Match
	*trial
}

func (w watched) Rows(r *game.Rows) {
	w.Match.Rows(r)
	p := places{}
	for _, row := range r.Channel(game.All) {
		if v := r.Values(row); row.Kind == arena.KindBody {
			p[row.ID] = [2]int32{v[arena.BodyX], v[arena.BodyY]}
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now = p
}

func newTrial(ctx context.Context, e *edge) *trial {
	y := &trial{edge: e}
	y.m = e.match("m", func(c *loop.Config) {
		c.Game = arena.Game()
		inner := c.Game.New
		c.Game.New = func(s game.Setup) (game.Match, error) {
			m, err := inner(s)
			return watched{m, y}, err
		}
	})
	for i := range tapePlayers {
		w := &walker{brain: y.m.Config().Game.Brain(game.BrainSetup{Seed: uint64(i), Hz: 30, Static: y.m.Static(), Skill: 50})}
		if i == 0 {
			w.onFrame = y.frame
		}
		y.players = append(y.players, e.playAs(ctx, e.token("m", fmt.Sprint("p", i)), w, func(c *client.Config) {
			c.Gap = func(d time.Duration) {
				y.mu.Lock()
				defer y.mu.Unlock()
				y.gaps[i] = append(y.gaps[i], d)
			}
			if i == 0 {
				c.Dial = e.narrow(ctx, 20*time.Millisecond, &y.rate)
			}
		}))
	}
	return y
}

// frame notes what the first player has.
func (y *trial) frame(c *client.Client, tick uint32) {
	y.mu.Lock()
	defer y.mu.Unlock()
	y.ages = append(y.ages, y.m.Lateness(tick))
	y.seen, y.tick = placesOf(c.View()), tick
	c.View().Each(uint8(len(y.m.Config().Game.Kinds)+1), func(_ uint32, row []int32) {
		if row[0] < y.acks {
			y.back++
		}
		y.acks = row[0]
	})
}

// report is what a while was like.
type report struct {
	bytes, frames float64         // a second, of the first player
	ages          []time.Duration // of their states as they came, ascending
	moments       []time.Duration // of the state that they had, at every moment, ascending
	off           []float64       // how far each body was, at every moment, from where they had it, ascending; bodies that one of them lacks: infinite
	late          []uint32        // lateness, at every moment, ascending
	gaps          []time.Duration // of the others, ascending
}

func at[T any](sorted []T, q float64) T { return sorted[int(q*float64(len(sorted)-1))] }

func (r *report) String() string {
	ms := func(d []time.Duration) string {
		return fmt.Sprintf("p50 %d p99 %d max %d ms", at(d, 0.5).Milliseconds(), at(d, 0.99).Milliseconds(), at(d, 1).Milliseconds())
	}
	return fmt.Sprintf("%.0f B/s, %.1f frames/s; age on arrival %s, at every moment %s; bodies off by p50 %.0f p90 %.0f; rows wrong for up to p50 %d p99 %d max %d frames; gap of the others p50 %v p99 %v",
		r.bytes, r.frames, ms(r.ages), ms(r.moments), at(r.off, 0.5), at(r.off, 0.9),
		at(r.late, 0.5), at(r.late, 0.99), at(r.late, 1), at(r.gaps, 0.5), at(r.gaps, 0.99))
}

// take lets time pass.
func (y *trial) take(d time.Duration) *report {
	r := &report{}
	before := y.players[0].Stats()
	y.mu.Lock()
	y.ages, y.gaps = nil, [tapePlayers][]time.Duration{}
	y.mu.Unlock()
	for end := time.Now().Add(d); time.Now().Before(end); {
		after(11 * time.Millisecond)
		if len(r.moments)%8 == 0 {
			r.late = append(r.late, y.lateness())
		}
		y.mu.Lock()
		r.moments = append(r.moments, y.m.Lateness(y.tick))
		for id, a := range y.now {
			off := math.Inf(1)
			if b, ok := y.seen[id]; ok {
				off = math.Hypot(float64(a[0]-b[0]), float64(a[1]-b[1]))
			}
			r.off = append(r.off, off)
		}
		for id := range y.seen {
			if _, ok := y.now[id]; !ok {
				r.off = append(r.off, math.Inf(1))
			}
		}
		y.mu.Unlock()
	}
	s := y.players[0].Stats()
	r.bytes, r.frames = float64(s.BytesIn-before.BytesIn)/d.Seconds(), float64(s.Frames-before.Frames)/d.Seconds()
	y.mu.Lock()
	defer y.mu.Unlock()
	r.ages = slices.Sorted(slices.Values(y.ages))
	for _, g := range y.gaps[1:] {
		r.gaps = append(r.gaps, g...)
	}
	slices.Sort(r.moments)
	slices.Sort(r.off)
	slices.Sort(r.late)
	slices.Sort(r.gaps)
	return r
}

// lateness returns for how many state frames a row that the first player is not sent has been wrong; 0: they are sent every row.
func (y *trial) lateness() uint32 {
	defer y.m.Kick("nobody", "") // orders what is read here before the match's next tick
	for _, x := range y.m.members {
		if p := &x.member.fan; p.Partial() {
			return p.Late()
		}
	}
	return 0
}

// On half of the bytes that they need a player's state is young, and what is wrong with it is put right soon; the others do not notice
// them; and soon after it is over they have every row of every frame again.
func TestHalfTheBytes(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		y := newTrial(ctx, e)
		after(4 * time.Second)
		full := y.take(6 * time.Second)
		y.rate.Store(int64(full.bytes / 2))
		first := y.take(2 * time.Second)
		long := 40 * time.Second
		if raceDetector {
			long = 15 * time.Second
		}
		half := y.take(long)
		if n := e.srv.stats.Reduced.Load(); n != 1 || e.srv.stats.RowsLeft.Load() < 500 {
			t.Errorf("%d players with views of their own, %d rows left out", n, e.srv.stats.RowsLeft.Load())
		}
		y.rate.Store(0)
		back := y.take(3 * time.Second)
		again := y.take(4 * time.Second)
		t.Log("all of it:        ", full)
		t.Log("half, first 2 s:  ", first)
		t.Log("half of it:       ", half)
		t.Log("all, first 3 s:   ", back)
		t.Log("all of it:        ", again)
		ms := func(ages []time.Duration, q float64) int64 { return at(ages, q).Milliseconds() }
		// Bounds are looser than what is aimed at, 150 and 250 ms: no two runs are the same. At most a frame may take what TestThinFindsItsSize
		// allows. The first one that is left to find the line slow may have every row, up to 420 bytes or 0.8 s, behind 0.3 s of others.
		if ms(half.ages, 0.99) > 180 || ms(half.ages, 1) > 380 || ms(half.moments, 0.99) > 600 || ms(first.ages, 1) > 1400 {
			t.Errorf("age p99 %d ms, max %d ms, at every moment p99 %d ms; to begin with max %d ms",
				ms(half.ages, 0.99), ms(half.ages, 1), ms(half.moments, 0.99), ms(first.ages, 1))
		}
		if at(half.late, 0.99) > 240 || half.frames < 5 || half.bytes > 0.9*full.bytes/2 {
			t.Errorf("rows wrong for up to %d state frames, %.1f frames a second, %.0f B/s", at(half.late, 0.99), half.frames, half.bytes)
		}
		if a, b := at(full.gaps, 0.99), at(half.gaps, 0.99); b > a+a/20 {
			t.Errorf("gap of the others p99 %v, was %v", b, a)
		}
		if again.frames < 29 || ms(again.ages, 1) > 50 || e.srv.stats.Reduced.Load() != 0 {
			t.Errorf("afterwards %.1f frames a second, up to %d ms old", again.frames, ms(again.ages, 1))
		}
		if y.back > 0 || y.acks == 0 {
			t.Errorf("told of fewer answers than before %d times, of %d at last", y.back, y.acks)
		}
		for i, p := range y.players {
			if s := p.honest(t); s.Keyframes != 1 {
				t.Errorf("player %d: %d keyframes", i, s.Keyframes)
			}
		}
	})
}

// A player who comes back from a view of their own gets a keyframe, for nobody else has what they have; and so does one who changes teams.
func TestReducedComesBack(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", (&lab{mob: 40}).in(nil))
		var rate atomic.Int64
		p := e.hear(ctx, token.Player{ID: "slow", Team: 1}, func(_ *client.Config, w *wiretap) { w.dial = e.narrow(ctx, 20*time.Millisecond, &rate) })
		other := e.hear(ctx, token.Player{ID: "quick", Team: 1}, nil)
		after(3 * time.Second)
		for i := range 3 {
			rate.Store(700)
			after(8 * time.Second)
			if n := e.srv.stats.Reduced.Load(); n != 1 {
				t.Errorf("%d players with views of their own", n)
			}
			before := p.Stats()
			rate.Store(0)
			p.Cut()
			after(2 * time.Second)
			if s := p.honest(t); s.Connects != uint64(i+2) || s.Keyframes != before.Keyframes+1 || s.KeyframeRequests != 0 {
				t.Errorf("%d connects, %d keyframes, %d asked for", s.Connects, s.Keyframes-before.Keyframes, s.KeyframeRequests)
			}
			if n := e.srv.stats.Reduced.Load(); n != 0 {
				t.Errorf("%d players with views of their own after they came back", n)
			}
		}
		if s := other.honest(t); s.Keyframes != 1 || s.Frames < 30*30 {
			t.Errorf("the other noticed: %d frames, %d keyframes", s.Frames, s.Keyframes)
		}
		if m.fan.Partial() != 0 || len(m.fan.Groups()) > 2 {
			t.Errorf("%d views, %d companies are left", m.fan.Partial(), len(m.fan.Groups()))
		}
		_ = m.Kick("nobody", "") // orders what was read here before the match's next tick
	})
}

// No more players than Config.Reduced have views of their own; the others share frames.
func TestReducedIsBounded(t *testing.T) {
	virtual(t, func(c *Config) { c.Reduced = 2 }, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{mob: 40}).in(nil))
		var rate atomic.Int64
		var all []*heard
		for i := range 4 {
			all = append(all, e.hear(ctx, token.Player{ID: fmt.Sprint("p", i)}, func(_ *client.Config, w *wiretap) { w.dial = e.narrow(ctx, 20*time.Millisecond, &rate) }))
		}
		after(3 * time.Second)
		rate.Store(700)
		after(8 * time.Second)
		if n := e.srv.stats.Reduced.Load(); n != 2 {
			t.Errorf("%d players with views of their own", n)
		}
		rate.Store(0)
		after(5 * time.Second)
		for _, p := range all {
			p.honest(t)
		}
	})
}
