package cluster

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
)

const ballastBytes = 1 << 20

// ballast makes the saved state of a match large.
type ballast struct{ game.Match }

func (m ballast) Save(b []byte) []byte { return append(m.Match.Save(b), make([]byte, ballastBytes)...) }
func (m ballast) Load(b []byte) error  { return m.Match.Load(b[:len(b)-ballastBytes]) }

// thinConn takes a second for each megabyte of large writes, and counts those bytes.
type thinConn struct {
	net.Conn
	bytes *atomic.Int64
}

func (c thinConn) Write(p []byte) (int, error) {
	if len(p) >= 8<<10 {
		c.bytes.Add(int64(len(p)))
		time.Sleep(time.Duration(len(p)) * time.Microsecond)
	}
	return c.Conn.Write(p)
}

// While a large state is on its way to a new standby, which takes a second, players get every frame on time.
func TestNewStandbyDelaysNoFrame(t *testing.T) {
	simulate(t, *simSeed, func(w *simWorld) {
		var sent atomic.Int64
		w.exact = true
		w.change = func(c *Config) {
			begin, dial := c.Games[0].New, c.net.dial
			c.Games[0].Hz = 30
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				m, err := begin(s)
				return ballast{m}, err
			}
			c.net.dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				conn, err := dial(ctx, network, addr)
				if err != nil {
					return nil, err
				}
				return thinConn{conn, &sent}, nil
			}
		}
		w.grow(4)
		m := w.create(w.nodes[0], 1)
		if !w.eventually(10*time.Second, func() bool { return w.allProtected() == nil }) {
			w.fail("at first: %v", w.allProtected())
		}
		time.Sleep(time.Second)
		standby := func() string {
			p, _ := w.hosts(m)[0].Node.host.Get(m.id).Protection()
			return p.Standby
		}
		old, began, before := standby(), time.Now(), sent.Load()
		w.stop(w.byID(old), 10*time.Second)
		time.Sleep(4 * time.Second)
		if now := standby(); now == old || w.allProtected() != nil || sent.Load()-before < ballastBytes*3/4 {
			w.fail("the standby is %q after %d bytes%s", now, sent.Load()-before, w.dump(m))
		}
		p := m.players[0]
		p.mu.Lock()
		defer p.mu.Unlock()
		last := began
		for _, f := range p.frames {
			if f.at.After(began) {
				if gap := f.at.Sub(last); gap > 50*time.Millisecond {
					w.fail("a gap of %v before tick %d", gap, f.tick)
				}
				last = f.at
			}
		}
		if time.Since(last) > 50*time.Millisecond {
			w.fail("no frame for %v", time.Since(last))
		}
	})
}
