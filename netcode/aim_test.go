package netcode

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
)

// The shooter template's runner, in cm.
const runnerSpeed, headRadius = 600, 20

// gallery is a game with one runner. Button 1 shoots at the place in the first axis, which wraps.
type gallery struct {
	hz   int
	tick uint32
	held bool
	*tallyOfShots
}

type tallyOfShots struct {
	stall atomic.Int64 // ns for which the next tick stands still
	lag   atomic.Int64 // ms by which the screen of the last input was behind its tick

	mu          fenced
	shots, hits int
	reachable   int // shots at a place that the match can still rewind to: those hit if every claim is believed
}

func (g *gallery) place(tick uint32) int32 { return int32(int(tick) * runnerSpeed / g.hz) }

func (g *gallery) Step(t *game.Tick) {
	g.tick = t.N
	time.Sleep(time.Duration(g.stall.Swap(0)))
	in, ok := t.Input(1)
	if ok {
		g.lag.Store(int64(t.N-in.Seen) * 1000 / int64(g.hz))
	}
	pressed := in.Buttons != 0 && !g.held
	if g.held = in.Buttons != 0; !ok || !pressed {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.shots++
	if saw := t.Saw(1, 1); saw != nil && math.Abs(float64(int16(saw[0])-in.Axes[0])) <= headRadius {
		g.hits++
	}
	if in.Axes[0]-int16(g.place(t.N-uint32(rewindAt(g.hz)*g.hz/1000))) >= -headRadius {
		g.reachable++
	}
}

func (g *gallery) Rows(r *game.Rows)    { r.Put(game.All, 1, 0)[0] = g.place(g.tick) }
func (g *gallery) Save(b []byte) []byte { return fmt.Appendf(b, "%d %t", g.tick, g.held) }
func (g *gallery) Load(b []byte) error {
	_, err := fmt.Sscan(string(b), &g.tick, &g.held)
	return err
}

// rewindAt returns the game's Def.Rewind. With long ticks, the default does not even cover the interpolation.
func rewindAt(hz int) int {
	if hz < 20 {
		return game.MaxExtendedRewind
	}
	return game.MaxRewind
}

func (s *tallyOfShots) def(hz, every int) game.Def {
	return game.Def{
		Name: "gallery", Version: 1, Hz: hz, Every: every, Exact: true, Rewind: rewindAt(hz),
		Kinds: []game.Kind{{Name: "runner", Past: true, Fields: []game.Field{{Name: "x", Bits: 32, Linear: true}}}},
		New:   func(game.Setup) (game.Match, error) { return &gallery{hz: hz, tallyOfShots: s}, nil },
	}
}

func (s *tallyOfShots) reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shots, s.hits, s.reachable = 0, 0, 0
}

// aimPerfectly draws frames for a time, and clicks on the runner in some of them.
func aimPerfectly(s *client.Session, rng *rand.Rand, fps int, d time.Duration) {
	var release, press time.Time
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(time.Duration((0.95 + 0.1*rng.Float64()) * float64(time.Second) / float64(fps)))
		s.Update()
		var in game.Input
		for _, r := range s.Rows("runner") {
			in.Axes[0] = int16(int32(math.Round(r.Get("x"))))
		}
		if now, tick := time.Now(), time.Second/30; now.After(press) && s.Welcome() != nil {
			tick = max(tick, time.Second/time.Duration(s.Welcome().Hz))
			release, press = now.Add(tick), now.Add(3*tick+time.Duration(rng.Int64N(int64(3*tick))))
		}
		if time.Now().Before(release) {
			in.Buttons = 1
		}
		s.Control(in)
	}
}

// frameShooter is a program without interpolation: it answers each state frame, and shoots at what that shows.
type frameShooter struct {
	client.Nop
	frames int
}

func (f *frameShooter) Frame(c *client.Client, _ uint32) {
	var in game.Input
	c.View().Each(0, func(_ uint32, row []int32) { in.Axes[0] = int16(row[0]) })
	if f.frames++; f.frames%7 < 2 {
		in.Buttons = 1
	}
	c.Send(in)
}

// overLine returns a dialer whose connections pass through a line, each with its own seed.
func overLine(dial dialer, line relay.Profile) dialer {
	var seed atomic.Uint64
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return relay.Wrap(conn, line, seed.Add(1)), nil
	}
}

var steadyLine = relay.Profile{RTT: 60 * time.Millisecond, Jitter: 4 * time.Millisecond}

// check fails a test if the bound on claims has cost more than some points of the hits, or a fifth of the shots miss.
func (s *tallyOfShots) check(t *testing.T, points float64) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	hits, reachable := 100*float64(s.hits)/float64(s.shots), 100*float64(s.reachable)/float64(s.shots)
	t.Logf("%.1f%% of %d shots hit, and %.1f%% would if every claim were believed", hits, s.shots, reachable)
	if s.shots == 0 || reachable == 0 || hits < reachable-points {
		t.Errorf("want at most %v points less", points)
	}
	if s.hits < s.shots*8/10 {
		t.Error("too few shots hit")
	}
}

type aimCase struct {
	line           string // of package relay; "": steadyLine
	hz, every, fps int    // without fps the client is a frameShooter
	single         bool   // it opens no redundant connections
}

func TestHonestAimHits(t *testing.T) {
	cases := []aimCase{{"", 60, 1, 30, false}, {"lossy", 60, 1, 144, true}, {"lossy", 60, 1, 0, false}}
	rates := [][3]int{{60, 1, 60}, {60, 1, 30}, {30, 1, 144}, {5, 1, 60}, {128, 2, 240}, {60, 3, 60}, {60, 3, 0}}
	for _, r := range rates {
		if !testing.Short() && !raceDetector {
			cases = append(cases, aimCase{"", r[0], r[1], r[2], false}, aimCase{"4g", r[0], r[1], r[2], false},
				aimCase{"lossy", r[0], r[1], r[2], false}, aimCase{"lossy", r[0], r[1], r[2], true})
		}
	}
	for _, c := range cases {
		t.Run(fmt.Sprint(c), func(t *testing.T) { virtual(t, nil, c.run) })
	}
}

func (c aimCase) run(t *testing.T, ctx context.Context, e *edge) {
	const length = 2 * time.Minute
	var tally tallyOfShots
	m := e.match("m", func(cfg *loop.Config) { cfg.Game = tally.def(c.hz, c.every) })
	line, err := relay.Lookup(c.line)
	if err != nil {
		line = steadyLine
	}
	cfg := e.sessionConfig()
	cfg.NoRedundancy, cfg.Dial = c.single, overLine(e.dial, line)
	if c.fps == 0 {
		cfg.Handler = &frameShooter{}
		p, err := client.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(ctx, length)
		defer cancel()
		_ = p.Run(ctx) // until the timeout
		after(5 * time.Second)
	} else {
		s, err := client.PlayConfig(ctx, cfg)
		if err != nil {
			t.Fatal(err)
		}
		aimPerfectly(s, rand.New(rand.NewPCG(1, 2)), c.fps, length)
		hangUp(s)
	}
	tally.check(t, 1)
	if stats := m.Config().Stats; stats.Corrected.Load() > stats.Applied.Load()/100 {
		t.Errorf("%d of %d samples were corrected", stats.Corrected.Load(), stats.Applied.Load())
	}
}

// The aim is as good as ever in the second after the program, the game or the owner of the match has stood still.
func TestHonestAimHitsAfterAStall(t *testing.T) {
	for _, hz := range []int{30, 60} {
		for _, outage := range []time.Duration{0, 300 * time.Millisecond, 2 * time.Second} {
			t.Run(fmt.Sprint(hz, "/", outage), func(t *testing.T) {
				inTown(t, []string{"a", "b"}, func(t *testing.T, w *town) { aimAfterStalls(t, w, hz, outage) })
			})
		}
	}
}

func aimAfterStalls(t *testing.T, w *town, hz int, outage time.Duration) {
	var tally tallyOfShots
	def, standby, rng := tally.def(hz, 1), &shadow{t: t}, rand.New(rand.NewPCG(1, 2))
	m := w.edges["a"].match("m", func(c *loop.Config) { c.Game, c.Replica = def, standby })
	core, err := loop.NewCore(new(tallyOfShots).def(hz, 1), m.Header())
	if err != nil {
		t.Fatal(err)
	}
	standby.mu.Lock()
	standby.core = core
	standby.mu.Unlock()
	m.Release(loop.Solo)
	m.SetStandby(playURL("b"))
	s, err := client.PlayConfig(w.ctx, client.Config{
		URL: playURL("a"), Token: w.edges["a"].token("m", "p"), Dial: overLine(w.dial, steadyLine),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer hangUp(s)
	// The shots count from when the player sees the match move again.
	judge := func(what string, onTheirWay time.Duration) {
		for i, tick := 0, s.Tick(); i < 3; {
			if aimPerfectly(s, rng, 60, time.Millisecond); s.Tick() != tick {
				i, tick = i+1, s.Tick()
			}
		}
		aimPerfectly(s, rng, 60, onTheirWay) // of earlier ones
		tally.reset()
		aimPerfectly(s, rng, 60, time.Second)
		t.Log("after", what)
		tally.check(t, 0)
		aimPerfectly(s, rng, 60, 10*time.Second)
		if lag := tally.lag.Load(); lag > 250 { // the line and the interpolation take up to 200 ms
			t.Errorf("10 s later, input is still applied %d ms after its screen", lag)
		}
	}
	const usual = 150 * time.Millisecond
	judge("the join", usual)
	time.Sleep(outage)
	judge("a stall of the program", usual)
	tally.stall.Store(int64(outage))
	aimPerfectly(s, rng, 60, outage)
	judge("a stall of the game", usual+200*time.Millisecond) // those at the frozen picture are early, and wait 250 ms

	w.kill("a", standby)
	w.answer("b", func(ctx context.Context, _ string, _ uint32) (Route, error) {
		<-ctx.Done()
		return Route{}, ErrBusy
	})
	aimPerfectly(s, rng, 60, outage)
	if core, err = loop.NewCore(def, m.Header()); err != nil {
		t.Fatal(err)
	}
	if err := core.Load(standby.core.Save()); err != nil {
		t.Fatal(err)
	}
	cfg := w.edges["b"].config("m")
	cfg.Game, cfg.Epoch = def, 2
	if _, err := w.edges["b"].srv.Continue(cfg, core); err != nil {
		t.Fatal(err)
	}
	judge("a failover", usual)
}
