package netcode

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
)

// scribe is a game that notes its commands and leaves.
type scribe struct {
	game.Match
	note func(string)
}

func (m scribe) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind == game.EventCommand || e.Kind == game.EventLeave {
			m.note(string(e.Data))
		}
	}
}

// tunnel is a network that loses what is written while it is down, and breaks its connections when it is back.
type tunnel struct {
	down  atomic.Bool
	mu    sync.Mutex
	conns []net.Conn
}

type tunnelConn struct {
	net.Conn
	of *tunnel
}

func (c tunnelConn) Write(b []byte) (int, error) {
	if c.of.down.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func (n *tunnel) cut() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, c := range n.conns {
		c.Close()
	}
}

func (n *tunnel) to(e *edge) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if n.down.Load() {
			return nil, errors.New("in a tunnel")
		}
		conn, err := e.dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		n.conns = append(n.conns, conn)
		return tunnelConn{conn, n}, nil
	}
}

func TestCommandsPrecedeTheLeave(t *testing.T) {
	for _, state := range []string{"working", "dead", "broken"} {
		for _, count := range []int{1, 1000} {
			virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
				var got, want []string
				m := e.match("m", func(c *loop.Config) {
					countersGame(nil)(c)
					c.Game.New = func(game.Setup) (game.Match, error) {
						return scribe{&counters{}, func(s string) { got = append(got, s) }}, nil
					}
				})
				n, cfg := &tunnel{}, e.sessionConfig()
				cfg.Dial = n.to(e)
				s, err := client.PlayConfig(ctx, cfg)
				if err != nil {
					t.Fatal(err)
				}
				after(2 * time.Second)
				n.down.Store(state != "working")
				if state == "broken" {
					n.cut()
					after(100 * time.Millisecond)
				}
				for i := range count {
					want = append(want, fmt.Sprint(i))
					if err := s.Command([]byte(want[i])); err != nil {
						t.Fatal(err)
					}
				}
				s.Leave()
				after(3 * time.Second)
				n.cut()
				n.down.Store(false)
				after(10 * time.Second)
				s.Close()
				_ = m.Look(func(uint32, game.Match) {
					if !slices.Equal(got, append(want, "left")) {
						t.Errorf("%s connection, %d commands: the game got %d events: %.100s",
							state, count, len(got), fmt.Sprint(got))
					}
				})
			})
		}
	}
}
