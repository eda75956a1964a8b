package netcode

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// The old connection still reaches the server here, so closing it early would show as a drop.
func TestSilentConnectionIsReplacedUnnoticed(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		game, link := &lab{mob: 4, talk: 3}, &lastMile{}
		e.match("m", game.in(nil))
		s := link.play(t, ctx, e.dial, e.sessionConfig())
		defer hangUp(s)
		after(3 * time.Second)
		link.with(func() { link.deaf = link.dials })
		var notes, said []string
		for i := range 20 {
			notes = append(notes, fmt.Sprint(i))
			if err := s.Command([]byte("note " + notes[i])); err != nil {
				t.Fatal(err)
			}
			after(100 * time.Millisecond)
		}
		after(time.Second)
		s.Update()
		for _, m := range s.Messages() {
			said = append(said, string(m.Data))
		}
		ascending(t, "messages", said, len(said))
		if game.count("drop") != 0 || !slices.Equal(game.noted(), notes) {
			t.Errorf("%d drops, commands %v", game.count("drop"), game.noted())
		}
		// Up to 200 ms, two round trips for the probe, two for the handshake and the hello, and a tick.
		if gap := slices.Max(link.gaps); link.dials != 2 || gap > 640*time.Millisecond {
			t.Errorf("%d dials, no state for %v", link.dials, gap)
		}
	})
}

// A stalled server accepts TCP connections, and answers on all of them when it runs again.
func TestStalledServerCausesNoReconnects(t *testing.T) {
	const players = 12
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		game, link := &lab{mob: 4}, &lastMile{}
		e.match("m", game.in(nil))
		dial := link.dialer(ctx, e.dial)
		for i := range players {
			e.playAs(ctx, e.token("m", fmt.Sprint(i)), &walker{}, func(c *client.Config) { c.Dial = dial })
		}
		for i, stall := range []time.Duration{600 * time.Millisecond, 2 * time.Second, 5 * time.Second} {
			after(3 * time.Second)
			link.with(func() { link.dials, link.heldUntil = 0, time.Now().Add(stall) })
			after(stall + time.Second)
			joins, open := e.srv.stats.Joined.Load(), e.srv.stats.Connections.Load()
			if link.dials != (i+1)*players || joins != players || open != players || game.count("drop") != 0 {
				t.Errorf("%v: %d dials, %d joins, %d connections, %d drops",
					stall, link.dials, joins, open, game.count("drop"))
			}
		}
	})
}

func TestRedundancyOutlastsALongDrop(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{mob: 16}).in(nil))
		link := &lastMile{loss: 0.02}
		defer hangUp(link.play(t, ctx, e.dial, e.sessionConfig()))
		after(20 * time.Second)
		for i, drop := range []func(){
			func() { link.loss, link.heldUntil = 0, time.Now().Add(2500*time.Millisecond) },
			func() { link.deaf = link.dials },
		} {
			link.with(drop)
			after(5 * time.Second)
			if s := e.srv.stats; s.Redundant.Load() != 3 || int(s.Joined.Load()) != i+1 {
				t.Errorf("drop %d: %d redundant connections, %d joins, closes %v",
					i, s.Redundant.Load(), s.Joined.Load(), s.Closes())
			}
		}
	})
}

// A connection stays with its goroutine, which answers probes, for as long as its match does not tick.
func TestStalledMatchKeepsAnswering(t *testing.T) {
	needsLift(t)
	e := startTCP(t, nil)
	defer e.stop()
	m := e.match("m", nil)
	c, _, err := e.joined(e.token("m", "a"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(patience))
	c.message(c.w.Ping(1))
	x := e.session()
	eventually(t, "the match reads", func() bool { return x.sock.Handoff.Waiting() })
	ping := func(n uint32) {
		c.SetDeadline(time.Now().Add(patience))
		for c.message(c.w.Ping(n)); ; {
			m, err := c.readMessage()
			if err != nil {
				t.Fatal(err)
			}
			if p, ok := schema.ReadPong(&m); ok && p.Client == n {
				time.Sleep(20 * time.Millisecond) // within the rate limit
				return
			}
		}
	}
	ping(2)
	frozen := make(chan struct{})
	m.Freeze(0, func(uint32) { close(frozen) })
	<-frozen
	ping(3)
	time.Sleep(time.Duration(offerAgain))
	if ping(4); x.sock.Handoff.Waiting() {
		t.Error("the connection waits for the frozen match again, so its client would replace it")
	}
	m.Thaw()
	eventually(t, "the match reads again", func() bool {
		ping(5)
		return x.sock.Handoff.Waiting()
	})
}
