package netcode

import (
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// lastMile is a player's link with a round trip of 100 ms. All of their connections share its bandwidth, and a lost
// packet holds up only its own connection.
type lastMile struct {
	mu    fenced
	loss  float64
	rate  int           // bytes a second each way, with 52 bytes of headers for each write; 0: no limit
	extra time.Duration // latency each way, on top of 50 ms
	rng   *rand.Rand
	free  [2]time.Time
	dials int
	gaps  []time.Duration // between state frames

	heldUntil time.Time // nothing passes before
	deaf      int       // so many of the first connections bring the client nothing
}

func (l *lastMile) with(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

func (l *lastMile) carry(ctx context.Context, from, to net.Conn, way, number int) {
	type packet struct {
		due  time.Time
		data []byte
	}
	queue := make(chan packet, 1<<12)
	defer close(queue)
	go func() {
		defer to.Close()
		for p := range queue {
			select {
			case <-time.After(time.Until(p.due)):
				_, _ = to.Write(p.data)
			case <-ctx.Done():
			}
		}
	}()
	for {
		data := make([]byte, 1400)
		n, err := from.Read(data)
		if err != nil {
			return
		}
		l.with(func() {
			if way == 0 && number <= l.deaf {
				return
			}
			due := time.Now().Add(max(0, time.Until(l.heldUntil)))
			if l.rate > 0 {
				due = due.Add(max(0, time.Until(l.free[way])) + time.Duration(n+52)*time.Second/time.Duration(l.rate))
				l.free[way] = due
			}
			if l.rng.Float64() < l.loss {
				due = due.Add(160 * time.Millisecond)
			}
			queue <- packet{due.Add(50*time.Millisecond + l.extra), data[:n]}
		})
	}
}

// dialer returns a dialer whose connections pass through the link until ctx ends.
func (l *lastMile) dialer(ctx context.Context, dial dialer) dialer {
	l.rng = rand.New(rand.NewPCG(1, 1))
	return func(dialing context.Context, network, addr string) (net.Conn, error) {
		c, err := dial(dialing, network, addr)
		if err != nil {
			return nil, err
		}
		var number int
		l.with(func() { l.dials++; number = l.dials })
		near, far := net.Pipe()
		go l.carry(ctx, c, far, 0, number)
		go l.carry(ctx, far, c, 1, number)
		return near, nil
	}
}

func (l *lastMile) noteGap(d time.Duration) { l.with(func() { l.gaps = append(l.gaps, d) }) }

// play plays a Session over the link until ctx ends.
func (l *lastMile) play(t *testing.T, ctx context.Context, dial dialer, cfg client.Config) *client.Session {
	cfg.Dial, cfg.Gap = l.dialer(ctx, dial), l.noteGap
	s, err := client.PlayConfig(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	s.Control(game.Input{Buttons: 1})
	return s
}

// stalls lets time pass and counts the gaps of more than 100 ms between state frames.
func (l *lastMile) stalls(d time.Duration) (n int) {
	l.with(func() { l.gaps = nil })
	after(d)
	l.with(func() {
		n = len(slices.DeleteFunc(l.gaps, func(gap time.Duration) bool { return gap <= 100*time.Millisecond }))
	})
	return n
}

// hangUp ends a Session and waits for its packets.
func hangUp(s *client.Session) {
	s.Close()
	after(5 * time.Second)
}

func (e *edge) sessionConfig() client.Config {
	return client.Config{URL: "ws://" + e.addr + "/v1/play", Token: e.token("m", "a")}
}

func TestRedundancyHidesLoss(t *testing.T) {
	var stalls, merged [2]int
	for i, off := range []bool{true, false} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", (&lab{mob: 16, talk: 7}).in(nil))
			cfg, link := e.sessionConfig(), &lastMile{}
			cfg.NoRedundancy = off
			s := link.play(t, ctx, e.dial, cfg)
			defer hangUp(s)
			if n := link.stalls(40 * time.Second); n != 0 || link.dials != 1 {
				t.Errorf("on a clean link: %d stalls, %d connections", n, link.dials)
			}
			link.with(func() { link.loss = 0.02 })
			after(10 * time.Second)
			before := m.Config().Stats.Merged.Load()
			stalls[i], merged[i] = link.stalls(90*time.Second), int(m.Config().Stats.Merged.Load()-before)
			if open := e.srv.stats.Redundant.Load(); !off && (open != 3 || link.dials != 4 || e.srv.Players() != 1) {
				t.Errorf("%d redundant connections, %d made, %d players", open, link.dials, e.srv.Players())
			}
			link.with(func() { link.loss = 0 })
			after(65 * time.Second)
			if stats := e.srv.stats; stats.Connections.Load() != 1 || stats.Joined.Load() != 1 || stats.KeyframeRequests.Load() != 0 {
				t.Errorf("after the loss: %d connections, %d joins", stats.Connections.Load(), stats.Joined.Load())
			}
			s.Update()
			var said []string
			for _, msg := range s.Messages() {
				said = append(said, string(msg.Data))
			}
			ascending(t, "messages", said, len(said))
		})
	}
	t.Logf("stalls %v, merged samples %v", stalls, merged)
	// One connection stalls once for each lost packet, which makes its stalls the reference for both directions. Its
	// merged samples are no reference: the client sends earlier as the jitter grows, which can avoid most of them.
	lost := stalls[0]
	if lost < 30 || stalls[1] > lost/10 || merged[1] > lost/5 {
		t.Error("redundant connections do not help enough")
	}
}

func TestRedundancyBacksOffOnANarrowLink(t *testing.T) {
	var stalls [2]int
	for i, off := range []bool{true, false} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			e.match("m", (&lab{mob: 16}).in(nil))
			cfg, link := e.sessionConfig(), &lastMile{loss: 0.01, rate: 5400}
			cfg.NoRedundancy = off
			defer hangUp(link.play(t, ctx, e.dial, cfg))
			stalls[i] = link.stalls(5 * time.Minute)
			if trials := (link.dials - 1) / 3; e.srv.stats.Joined.Load() != 1 || !off && (trials < 1 || trials > 3) {
				t.Errorf("%d joins, %d trials", e.srv.stats.Joined.Load(), trials)
			}
		})
	}
	if t.Logf("stalls %v", stalls); stalls[1] > stalls[0]*3/2 {
		t.Error("the trials cost too much")
	}
}

func TestRedundancyThroughAProxyAndAFailover(t *testing.T) {
	inTown(t, []string{"owner", "standby", "door"}, func(t *testing.T, w *town) {
		_, shadow := w.shadowed("owner", "m")
		w.answer("door", always(w.through("owner"), nil))
		link := &lastMile{loss: 0.02}
		cfg := client.Config{URL: playURL("door"), Token: w.edges["owner"].token("m", "a")}
		cfg.NoQuiet = true // nothing moves in this match
		s := link.play(t, w.ctx, w.dial, cfg)
		defer hangUp(s)
		for _, node := range []string{"owner", "standby"} {
			if node == "standby" {
				w.kill("owner", shadow)
				w.takeOver("standby", "m", shadow, 2)
				w.answer("door", always(w.through("standby"), nil))
			}
			after(20 * time.Second)
			stats := w.edges[node].srv.stats
			if n := link.stalls(30 * time.Second); n > 2 || stats.Redundant.Load() != 3 || stats.Joined.Load() != 1 {
				t.Errorf("%s: %d stalls, %d redundant connections, %d joins, %d frames skipped, closes %v",
					node, n, stats.Redundant.Load(), stats.Joined.Load(), stats.FramesSkipped.Load(), stats.Closes())
			}
		}
	})
}

func hasCopies(m *wire.ServerMessage) bool { return m.CopiesLength() > 0 }

func TestRedundantConnectionsAreChecked(t *testing.T) {
	virtual(t, func(c *Config) { c.MaxRedundant = 4 }, func(t *testing.T, _ context.Context, e *edge) {
		e.match("m", nil)
		join := func(id string) (*rawClient, string) {
			c, w, _ := e.rawJoin(e.token("m", id))
			c.message(c.w.Ping(1))
			after(50 * time.Millisecond)
			return c, w.Resume
		}
		redundant := func(token string, want schema.CloseCode) (*rawClient, *tape) {
			t.Helper()
			c, r := e.rawHello(schema.Hello{Redundant: token})
			after(150 * time.Millisecond)
			if r.expect(t, want); (r.count(hasCopies) > 0) != (want == 0) {
				t.Errorf("%d messages with copies, closed with %d", r.count(hasCopies), want)
			}
			return c, r
		}
		_, old := join("a")
		a, current := join("a")
		_, other := join("b")
		redundant(e.token("m", "a"), schema.CloseResumeToken)
		redundant(old, schema.CloseUnavailable)
		_, first := redundant(current, 0)
		redundant(current, 0)
		redundant(current, 0)
		redundant(current, schema.CloseUnavailable) // three for each player
		flooder, _ := redundant(other, 0)
		redundant(other, schema.CloseUnavailable) // four on this node
		for i := range uint32(30) {
			flooder.message(samplesFrom(1+32*i, 32))
		}
		a.Close()
		after(time.Second)
		first.expect(t, schema.CloseNormal)
		if s := e.srv.stats; s.Closes()[schema.CloseRateLimit] != 1 || s.Redundant.Load() != 0 || s.Connections.Load() != 0 {
			t.Errorf("closes %v, %d redundant connections of %d", s.Closes(), s.Redundant.Load(), s.Connections.Load())
		}
	})
}

// Over TLS and real sockets, the copies are the main connection's messages, and samples reach the match.
func TestRedundantConnectionOverTLS(t *testing.T) {
	e := startOver(t, true, nil)
	defer e.stop()
	m := e.match("m", nil)
	main, w, err := e.joined(e.token("m", "a"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer main.Close()
	direct := main.record(true, nil)
	c, err := e.raw(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.message(c.w.Hello(&schema.Hello{Version: schema.Version, Redundant: w.Resume}))
	msg, err := c.readMessage()
	if err != nil || !hasCopies(&msg) {
		t.Fatalf("no copies: %v", err)
	}
	c.message(samplesFrom(1, 1))
	all := func(*wire.ServerMessage) bool { return true }
	for end := time.Now().Add(10 * time.Second); m.Config().Stats.Applied.Load() == 0 || direct.count(all) < int(msg.FirstCopy())+8; {
		if time.Sleep(10 * time.Millisecond); time.Now().After(end) {
			t.Fatal("the sample was not applied")
		}
	}
	direct.mu.Lock()
	defer direct.mu.Unlock()
	for number, copied := range schema.ReadCopies(&msg) {
		if want := direct.msgs[number-1].Table().Bytes; !slices.Equal(copied, want) { // number 0 is the welcome
			t.Errorf("message %d is %x, its copy %x", number, want, copied)
		}
	}
}
