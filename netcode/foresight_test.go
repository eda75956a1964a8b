package netcode

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

var noLimit = []byte(`{"score_limit":0,"minutes":60}`)

// rulesOf makes what a client plays ahead with.
func rulesOf(t testing.TB, def game.Def) *predict.Player {
	t.Helper()
	def = def.WithDefaults()
	s := game.Setup{Hz: def.Hz, Seats: def.Seats, Settings: noLimit}
	s.Static = def.Static(s)
	p, err := predict.New(def, s)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// behind puts a line in front of a client's server.
func (e *edge) behind(p relay.Profile, seed uint64) func(*client.Config) {
	return func(c *client.Config) {
		c.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := e.dial(ctx, network, addr)
			if err != nil || p.RTT == 0 {
				return conn, err
			}
			return relay.Wrap(conn, p, seed), nil
		}
	}
}

// diviner foresees where its player is, and notes when a new state moves that: what a person sees as a correction.
type diviner struct {
	game.Brain
	c      *client.Client
	rules  *predict.Player
	tick   uint32 // of the newest controls
	was    []int32
	shifts []int32
	frames int
	wrong  int // views with the own body elsewhere than it is foreseen

	corrected atomic.Int32 // the length of shifts
}

// Think looks whether a new state has moved what was foreseen, before there are new controls.
func (d *diviner) Think(v game.View, me uint32) game.Input {
	if d.c != nil {
		d.frames++
		if now, here := d.body(d.c, d.tick); d.tick > v.Tick() && here && now != nil && d.was != nil { // else it died, or came back: nobody foresees that
			if far := game.Length(now[0]-d.was[0], now[1]-d.was[1]); far > 0 {
				d.shifts = append(d.shifts, far)
				d.corrected.Add(1)
			}
		}
		d.tick = d.c.Target()
		want, _ := d.body(d.c, d.tick-1)
		v = d.c.ViewAhead(d.rules) // as a person sees it
		v.Each(arena.KindSelf, func(_ uint32, self []int32) {
			v.Each(arena.KindBody, func(id uint32, row []int32) {
				if id == uint32(self[arena.SelfBody]) && want != nil && !slices.Equal(row[:2], want) { // nil: over a slow line it went on into a wall
					d.wrong++
				}
			})
		})
	}
	return d.Brain.Think(v, me)
}

// body returns where the own body is foreseen to be after a tick, and in the newest state.
func (d *diviner) body(c *client.Client, tick uint32) (place []int32, here bool) {
	for _, r := range c.Foresee(d.rules, tick, game.Input{}) {
		if r.Kind == arena.KindBody && r.Is != nil {
			place = slices.Clone(r.Is[:2])
		}
	}
	c.View().Each(arena.KindSelf, func(_ uint32, row []int32) { here = row[arena.SelfRespawn] == 0 })
	return place, here
}

// frame foresees the tick whose controls have just been sent.
func (d *diviner) frame(c *client.Client, _ uint32) {
	d.c = c
	d.was, _ = d.body(c, d.tick)
}

// TestForesight has 8 bots play, each behind a line, and each foresees itself as a page does.
func TestForesight(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	const line = 10 * time.Millisecond
	for _, c := range []struct {
		p         relay.Profile
		longer    time.Duration // the round trip after 10 s; 0: the same
		perMinute float64
		p95       int32
	}{
		{relay.Profile{Name: "50 ms", RTT: 50 * time.Millisecond, Jitter: line}, 0, 0, 0},
		{relay.Profile{Name: "100 ms", RTT: 100 * time.Millisecond, Jitter: line}, 0, 0, 0},
		{relay.Profile{Name: "200 ms", RTT: 200 * time.Millisecond, Jitter: line}, 0, 1, 128},
		{relay.Profile{Name: "from 100 to 200 ms", RTT: 100 * time.Millisecond, Jitter: line}, 200 * time.Millisecond, 1, 128},
		{relay.Profile{Name: "stalls", RTT: 100 * time.Millisecond, Jitter: line, StallEvery: 5 * time.Second, StallFor: 150 * time.Millisecond}, 0, 30, 200},
	} {
		if raceDetector && c.p.StallEvery == 0 {
			continue // each takes a minute then
		}
		t.Run(c.p.Name, func(t *testing.T) {
			virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
				e.match("m", func(c *loop.Config) { c.Game, c.Settings = arena.Game(), noLimit })
				def := arena.Game().WithDefaults()
				static := def.Static(game.Setup{Hz: def.Hz, Seats: def.Seats})
				var all []*diviner
				began := time.Now()
				for i := range 8 {
					d := &diviner{rules: rulesOf(t, def), Brain: def.Brain(game.BrainSetup{Seed: uint64(i), Hz: def.Hz, Static: static, Skill: 50})}
					all = append(all, d)
					w := &walker{brain: d}
					w.onFrame = func(c *client.Client, tick uint32) {
						if time.Since(began) > 5*time.Second { // clocks have settled
							d.frame(c, tick)
						}
					}
					e.playAs(ctx, e.token("m", fmt.Sprint("p", i)), w, func(cfg *client.Config) {
						e.behind(c.p, uint64(i))(cfg)
						if dial := cfg.Dial; c.longer != 0 {
							cfg.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
								conn, err := dial(ctx, network, addr)
								if err == nil {
									time.AfterFunc(10*time.Second, func() { conn.(*relay.Conn).SetRTT(c.longer) })
								}
								return conn, err
							}
						}
					})
				}
				// Input is late until the lead has grown by the 50 ms of a longer way, at 5 % and after a round trip.
				count := func() (n int) {
					for _, d := range all {
						n += int(d.corrected.Load())
					}
					return n
				}
				after(10 * time.Second)
				before, adapting := count(), 0
				if after(1500 * time.Millisecond); c.longer != 0 {
					adapting = count() - before
				}
				after(23500 * time.Millisecond)
				var shifts []int32
				frames := 0
				for _, d := range all {
					if d.wrong > 0 {
						t.Errorf("%d views ahead show the player elsewhere", d.wrong)
					}
					shifts, frames = append(shifts, d.shifts...), frames+d.frames
				}
				slices.Sort(shifts)
				minutes, p95 := float64(frames)/30/60, int32(0)
				if len(shifts) > 0 {
					p95 = shifts[len(shifts)*95/100]
				}
				t.Logf("%.1f minutes of play: %.2f corrections a minute, 95 %% of them by at most %d units", minutes, float64(len(shifts))/minutes, p95)
				if minutes < 3 || float64(len(shifts)-adapting)/minutes > c.perMinute || adapting > 2*len(all) ||
					p95 > c.p95 {
					t.Errorf("corrections %v", shifts)
				}
			})
		})
	}
}

// yard is a game in which crates, which everybody predicts, and the players' runners move in no predictable way.
type yard struct {
	Crates []struct {
		ID uint32 `show:"id"`
		X  int32  `show:"linear"`
	} `show:"predict"`
	Runners []yardRunner `show:"predict"`
}

type yardRunner struct {
	Number uint32 `show:"player"`
	X      int32  `show:"linear"`
}

// wobble is small, so that the runner's errors are the last that a slow link would correct.
func wobble(tick uint32) int32 { return int32(tick * tick % 7) }

// On a link that has no room for all rows, every frame has the player's own.
func TestReducedFramesKeepPredictedRows(t *testing.T) {
	def := structs.Rules[yard]{
		Def: game.Def{Name: "yard", Version: 1},
		Join: func(m *yard, _ *structs.Tick, p game.Player) {
			m.Crates = slices.Grow(m.Crates, 400)[:400]
			m.Runners = append(m.Runners, yardRunner{Number: p.Number})
		},
		Step: func(m *yard, t *structs.Tick) {
			for i := range m.Crates {
				m.Crates[i].ID, m.Crates[i].X = uint32(i+1), int32(t.Rand.IntN(10_000))
			}
			for i := range m.Runners {
				m.Runners[i].X = wobble(t.N)
			}
		},
	}.Game()
	runners := slices.IndexFunc(def.Kinds, func(k game.Kind) bool { return k.Name == "state/runners[]" })
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) { c.Game = def })
		var frames, wrong atomic.Int32
		w := &walker{}
		w.onFrame = func(c *client.Client, tick uint32) {
			c.View().Each(uint8(runners), func(_ uint32, row []int32) {
				frames.Add(1)
				if row[len(row)-1] != wobble(tick) {
					wrong.Add(1)
				}
			})
		}
		slow := relay.Profile{RTT: 50 * time.Millisecond, Rate: 4000}
		e.playAs(ctx, e.token("m", "slow"), w, e.behind(slow, 1))
		after(30 * time.Second)
		if left := e.srv.stats.RowsLeft.Load(); left < 10_000 || frames.Load() < 100 || wrong.Load() > 0 {
			t.Errorf("%d rows were left out; the runner is wrong in %d of %d frames", left, wrong.Load(), frames.Load())
		}
	})
}

// marksman runs about and shoots at what is on its screen, two frames behind the newest state; the others run.
type marksman struct {
	rules *predict.Player // nil: it only runs
	c     *client.Client
	rnd   *game.Rand
	shown []map[uint32][]int32 // bodies of the last states
	way   game.Angle
	until uint32
	lock  int
	at    uint32
	last  map[uint32][2]int32 // shots and hits
	shots int
	hits  int
}

func (m *marksman) Think(v game.View, me uint32) (in game.Input) {
	if v.Tick() >= m.until {
		m.until, m.way = v.Tick()+uint32(m.rnd.Range(10, 24)), game.Angle(m.rnd.IntN(1<<16))
	}
	in.Axes[0], in.Axes[1] = int16(game.Cos(m.way)/2-1), int16(game.Sin(m.way)/2-1)
	if m.rules == nil {
		return in
	}
	var own uint32
	v.Each(arena.KindSelf, func(_ uint32, r []int32) { own = uint32(r[arena.SelfBody]) })
	now := map[uint32][]int32{}
	v.Each(arena.KindBody, func(id uint32, r []int32) {
		was, ok := m.last[id]
		m.last[id] = [2]int32{r[arena.BodyShots], r[arena.BodyHits]}
		switch {
		case id == own && ok:
			m.shots += int(r[arena.BodyShots]-was[0]) & 255
		case id != own:
			now[id] = slices.Clone(r)
			if ok {
				m.hits += int(r[arena.BodyHits]-was[1]) & 255
			}
		}
	})
	m.shown = append(m.shown, now)
	if len(m.shown) < 3 {
		return in
	}
	m.shown = m.shown[len(m.shown)-3:]
	in.Seen = v.Tick() - 2
	var self []int32 // where the shot comes from
	for _, r := range m.c.Foresee(m.rules, m.c.Target()-1, in) {
		if r.ID == own && r.Next != nil {
			self = r.Next
		}
	}
	if self == nil {
		return in
	}
	m.aim(&in, self[arena.BodyX], self[arena.BodyY])
	return in
}

// aim turns to the nearest one on the screen, and fires when it has looked there for a moment.
func (m *marksman) aim(in *game.Input, x, y int32) {
	far, target := int32(2400), uint32(0)
	for id, s := range m.shown[0] {
		if m.shown[2][id] == nil {
			continue // it has died since
		}
		d := game.Length(s[arena.BodyX]-x, s[arena.BodyY]-y)
		if d > 2400 {
			continue // no rifle reaches there
		}
		if id == m.at {
			d /= 2
		}
		if d < far || d == far && id < target {
			far, target = d, id
		}
	}
	if target == 0 {
		return
	}
	if m.lock++; target != m.at {
		m.lock, m.at = 0, target
	}
	s := m.shown[0][target]
	in.Axes[2] = int16(game.Atan2(s[arena.BodyY]-y, s[arena.BodyX]-x))
	if m.lock > 6 {
		in.Buttons = arena.ButtonRifle
	}
}

// hall is an arena without walls.
func hall(game.Setup) []byte {
	m := arena.Map{Version: 1, Tile: arena.Tile, Width: 18, Height: 12}
	for y := range m.Height {
		row := "#................#"
		if y == 0 || y == m.Height-1 {
			row = "##################"
		}
		m.Rows = append(m.Rows, row)
	}
	for x := int32(2); x < 16; x += 3 {
		m.Spawns = append(m.Spawns, arena.Spot{X: x*arena.Tile + 128, Y: 3*arena.Tile + 128}, arena.Spot{X: x*arena.Tile + 128, Y: 8*arena.Tile + 128})
	}
	b, _ := json.Marshal(m)
	return b
}

// TestShotsHitWhatWasSeen counts the hits of a perfect aim at players who run.
func TestShotsHitWhatWasSeen(t *testing.T) {
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	for _, c := range []struct {
		rtt  time.Duration
		past bool
		hits int // percent, at least
	}{{100, true, 95}, {150, true, 85}, {250, true, 75}, {100, false, 0}} {
		if raceDetector && c.rtt != 250 {
			continue // as above
		}
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			def := arena.Game()
			def.Static, def.Kinds[arena.KindBody].Past = hall, c.past
			e.match("m", func(c *loop.Config) { c.Game, c.Settings = def, noLimit })
			shooter := &marksman{rules: rulesOf(t, def), rnd: game.NewRand(1), last: map[uint32][2]int32{}}
			p := e.playAs(ctx, e.token("m", "shooter"), &walker{brain: shooter}, e.behind(relay.Profile{RTT: c.rtt * time.Millisecond, Jitter: 10 * time.Millisecond}, 1))
			shooter.c = p.Client
			for i := range 5 {
				e.playAs(ctx, e.token("m", fmt.Sprint("p", i)), &walker{brain: &marksman{rnd: game.NewRand(uint64(i + 2))}}, nil)
			}
			after(125 * time.Second)
			rate := 100 * shooter.hits / max(1, shooter.shots)
			t.Logf("%d ms, with a past %t: %d %% of %d shots hit", c.rtt, c.past, rate, shooter.shots)
			if shooter.shots < 100 || rate < c.hits || !c.past && rate > 60 {
				t.Errorf("%d ms: %d shots, %d hits, want %d %%", c.rtt, shooter.shots, shooter.hits, c.hits)
			}
		})
	}
}
