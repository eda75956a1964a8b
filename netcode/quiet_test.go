package netcode

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/internal/fanout"
	"github.com/overtime-server/overtime/netcode/token"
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
	if testing.Short() {
		t.Skip("takes seconds: make test-long")
	}
	// A ping or a pong at the very moment of a tick would make a connection without a socket look busy. So neither the
	// server's start nor the round-trip time is a multiple of a tick.
	pingBetweenTicks := func(*Config) { time.Sleep(time.Millisecond) }
	for _, loss := range []float64{0, 0.03} {
		virtual(t, pingBetweenTicks, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", grass{food: 500}.in(game.Interest{Cell: 400, Reach: 900}))
			link, stats := &lastMile{loss: loss, extra: 1100 * time.Microsecond}, e.srv.stats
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
				rest := 15*time.Second + time.Duration(round)*500*time.Millisecond
				draw(s, rest, aim)
				beats := uint64(rest / fastHeartbeat) // a redundant connection gets each again
				in, out = stats.MessagesIn.Load()-in, stats.MessagesOut.Load()-out
				if in > beats+5 || out > 2*beats+10 {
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
			skipped, late := stats.FramesSkipped.Load(), m.Config().Stats.Late.Load()
			if loss == 0 && skipped+late > 0 {
				t.Errorf("%d frames skipped, %d samples late", skipped, late)
			}
		})
	}
}

// counters is a game in which each channel has a row that a command of its number changes.
type counters struct {
	Values [4]int32
	pause  *atomic.Int64 // that a step takes, in ns
}

func countersGame(pause *atomic.Int64) func(*loop.Config) {
	return func(c *loop.Config) {
		c.Game = game.Def{
			Name: "counters", Version: 1,
			Kinds: []game.Kind{{Name: "counter", Fields: []game.Field{{Name: "n", Bits: 16, Linear: true}}}},
			New:   func(game.Setup) (game.Match, error) { return &counters{pause: pause}, nil },
		}
	}
}

func (m *counters) Step(t *game.Tick) {
	time.Sleep(time.Duration(m.pause.Load()))
	for _, e := range t.Events {
		switch e.Kind {
		case game.EventJoin:
			t.SetTeam(e.Player, 1)
		case game.EventAdmin:
			m.Values[e.Data[0]] += 5
		}
	}
}

func (m *counters) Rows(r *game.Rows) {
	r.Add(game.All, 1, 0, m.Values[0])
	r.Add(game.Team(1), 2, 0, m.Values[1])
	r.Add(game.Own(1), 3, 0, m.Values[2])
	r.Add(game.Own(1), 0, 0, m.Values[3])
}

func (m *counters) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *counters) Load(b []byte) error  { return game.LoadJSON(b, m) }

// summer adds up the rows of the last frame.
type summer struct {
	client.Nop
	sum           atomic.Int32
	tick, repeats atomic.Uint32 // the last tick, and how many were no later than the one before
}

func (s *summer) Frame(c *client.Client, tick uint32) {
	if s.tick.Swap(tick) >= tick {
		s.repeats.Add(1)
	}
	var sum int32
	c.View().Each(0, func(_ uint32, row []int32) { sum += row[0] })
	s.sum.Store(sum)
}

// After a silence of any length, a change in any channel comes at once as a delta, and mentions no other row.
func TestQuietMatchChangesAreDeltas(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", countersGame(new(atomic.Int64)))
		cfg, seen := e.sessionConfig(), &summer{}
		cfg.Dial, cfg.Handler, cfg.NoQuietFrames = e.dial, seen, true
		c, err := client.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = c.Run(ctx) }()
		after(2 * time.Second)
		before, began := c.Stats(), time.Now()
		const changes = 200
		for i := range int32(changes) {
			after(time.Duration(i) * time.Second / 30)
			if err := m.Admin([]byte{byte(i % 4)}); err != nil {
				t.Fatal(err)
			}
			if after(time.Second/30 + time.Millisecond); seen.sum.Load() != 5*(i+1) {
				t.Fatalf("change %d: the sum is %d", i, seen.sum.Load())
			}
		}
		after(time.Second)
		s, most := c.Stats(), 3*changes+uint64(time.Since(began)/fastHeartbeat)
		if s.Keyframes != before.Keyframes || s.HashMismatches+s.KeyframeRequests != 0 || s.Frames > most ||
			s.Changed-before.Changed != 2*changes/4 { // the row of All moves, and stops
			t.Errorf("%+v", s)
		}
	})
}

// The client of a quiet match that runs slowly stays connected, and its ticks stay near the match's.
func TestQuietMatchThatRunsSlowly(t *testing.T) {
	for _, step := range []time.Duration{35 * time.Millisecond, 100 * time.Millisecond, 8 * time.Second / 30} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			var pause atomic.Int64
			m := e.match("m", countersGame(&pause))
			m.SetStandby(playURL("b")) // which makes the client least patient
			cfg, seen := e.sessionConfig(), &summer{}
			cfg.Dial, cfg.Handler = e.dial, seen
			c, err := client.New(cfg)
			if err != nil {
				t.Fatal(err)
			}
			go func() { _ = c.Run(ctx) }()
			after(2 * time.Second)
			pause.Store(int64(step))
			defer pause.Store(0)
			for range 300 {
				if after(100 * time.Millisecond); int32(seen.tick.Load()-m.Tick()) > 25 {
					t.Fatalf("steps of %v: the client is at tick %d, the match at %d", step, seen.tick.Load(), m.Tick())
				}
			}
			_ = m.Admin([]byte{0})
			after(2*step + 50*time.Millisecond)
			s, repeats, sum := c.Stats(), seen.repeats.Load(), seen.sum.Load()
			if !s.Quiet || s.Reconnects+s.Silences != 0 || repeats != 0 || sum != 5 {
				t.Errorf("steps of %v: sum %d, %d ticks out of order, %+v", step, sum, repeats, s)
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
		// The game allocates once in each of the 3,000 ticks. One more in each would be 12 for a heartbeat.
		perBeat := float64(now.Mallocs-before.Mallocs-3000) / float64(100*time.Second/fastHeartbeat)
		if perBeat > 16 && !raceDetector {
			t.Errorf("%.2f allocations for each heartbeat", perBeat)
		}
	})
}

// startBystanders starts a match of counters with player 1, who sees all of them, and spectators who see only the
// first.
func startBystanders(t *testing.T, ctx context.Context, e *edge, h client.Handler) (*Match, []*client.Client) {
	m := e.match("m", func(c *loop.Config) {
		countersGame(new(atomic.Int64))(c)
		create := c.Game.New
		c.Game.New = func(s game.Setup) (game.Match, error) {
			m, err := create(s)
			return teamless{m}, err
		}
	})
	m.SetStandby(playURL("b")) // which makes the clients least patient
	var all []*client.Client
	for i := range 4 {
		cfg := e.sessionConfig()
		cfg.Token = e.sign(token.Player{Match: "m", ID: fmt.Sprint("p", i), Spectator: i > 0})
		cfg.Dial, cfg.Handler = e.dial, h
		c, err := client.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		go func() { _ = c.Run(ctx) }()
		all = append(all, c)
		after(1700 * time.Millisecond)
	}
	return m, all
}

// teamless is a game that sees no joins.
type teamless struct{ game.Match }

func (m teamless) Step(t *game.Tick) {
	t.Events = slices.DeleteFunc(slices.Clone(t.Events), func(e game.Event) bool { return e.Kind == game.EventJoin })
	m.Match.Step(t)
}

// While one player's rows change in every tick, the others get only heartbeats. Afterwards all have the same
// heartbeats again, and share their window.
func TestQuietForSomeMembers(t *testing.T) {
	virtual(t, func(*Config) { time.Sleep(time.Millisecond) }, func(t *testing.T, ctx context.Context, e *edge) {
		m, all := startBystanders(t, ctx, e, client.Nop{})
		for _, busy := range []bool{false, true, false} {
			play := func(d time.Duration) {
				for end := time.Now().Add(d); time.Now().Before(end); after(time.Second / 30) {
					if busy {
						_ = m.Admin([]byte{2}) // the count of frames shows if it is lost
					}
				}
			}
			play(10 * time.Second)
			actor, bystander := all[0].Stats(), all[3].Stats()
			quiet := m.Config().Stats.Quiet.Load()
			play(30 * time.Second)
			a, b := all[0].Stats(), all[3].Stats()
			if n := b.Frames - bystander.Frames; n > 76 || !b.Quiet || b.Silences+b.Reconnects != 0 {
				t.Errorf("busy %t: a bystander got %d frames: %+v", busy, n, b)
			}
			if n := a.Frames - actor.Frames; a.Quiet == busy || busy && n < 890 {
				t.Errorf("busy %t: the actor got %d frames: %+v", busy, n, a)
			}
			skipped := m.Config().Stats.Quiet.Load() - quiet
			var groups []fanout.Group
			m.Look(func(uint32, game.Match) { groups = m.fan.Groups() }) // on the match's goroutine
			if !busy && (skipped < 820 || len(groups) != 1 || groups[0].Inside != len(all)) {
				t.Errorf("%d frames were left out for everybody; groups: %+v", skipped, groups)
			}
		}
	})
}

// commander sends a command now and then.
type commander struct{ client.Nop }

func (commander) Frame(c *client.Client, tick uint32) {
	if tick%301 == 0 {
		_ = c.Command([]byte("x")) // far too few to be refused
	}
}

// A client expects a frame after its command, even that of a spectator, whose rows do not acknowledge it.
func TestQuietMatchAnswersSpectators(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		_, all := startBystanders(t, ctx, e, commander{})
		after(2 * time.Minute)
		for i, c := range all {
			if s := c.Stats(); !s.Quiet || s.Commands < 10 || s.Frames < 300 || s.Silences+s.Reconnects != 0 {
				t.Errorf("client %d: %+v", i, s)
			}
		}
	})
}

func TestOnlyPublicFramesAreBasesInACalmTime(t *testing.T) {
	q := quietMode{heartbeat: 30, changed: 100, calmAt: 170, held: true}
	for tick, want := range map[uint32]bool{90: false, 100: true, 130: true, 145: false, 170: false, 171: true} {
		if got := q.mayResume(tick); got != want {
			t.Errorf("tick %d: got %t, want %t", tick, got, want)
		}
	}
	q.held = false
	if !q.mayResume(145) {
		t.Error("a match that has a snapshot of every frame refuses one")
	}
}
