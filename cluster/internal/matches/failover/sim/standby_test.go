package sim

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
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
func TestSimNewStandbyDelaysNoFrame(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		var sent atomic.Int64
		w.Exact = true
		w.Change = func(c *cluster.Config) {
			begin, dial := c.Games[0].New, nodetest.Env(c).Dial
			c.Games[0].Hz = 30
			c.Games[0].New = func(s game.Setup) (game.Match, error) {
				m, err := begin(s)
				return ballast{m}, err
			}
			nodetest.Env(c).Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
				conn, err := dial(ctx, network, addr)
				if err != nil {
					return nil, err
				}
				return thinConn{conn, &sent}, nil
			}
		}
		w.Grow(4)
		m := w.Create(w.Nodes[0], 1)
		if !w.Eventually(10*time.Second, func() bool { return w.AllProtected() == nil }) {
			w.Fail("at first: %v", w.AllProtected())
		}
		time.Sleep(time.Second)
		standby := func() string {
			p, _ := w.Hosts(m)[0].Host.Get(m.ID).Protection()
			return p.Standby
		}
		old, began, before := standby(), time.Now(), sent.Load()
		w.Stop(w.ByID(old), 10*time.Second)
		time.Sleep(4 * time.Second)
		if now := standby(); now == old || w.AllProtected() != nil || sent.Load()-before < ballastBytes*3/4 {
			w.Fail("the standby is %q after %d bytes%s", now, sent.Load()-before, w.Dump(m))
		}
		p := m.Players[0]
		p.Mu.Lock()
		defer p.Mu.Unlock()
		last := began
		for _, f := range p.Frames {
			if f.At.After(began) {
				if gap := f.At.Sub(last); gap > 50*time.Millisecond {
					w.Fail("a gap of %v before tick %d", gap, f.Tick)
				}
				last = f.At
			}
		}
		if time.Since(last) > 50*time.Millisecond {
			w.Fail("no frame for %v", time.Since(last))
		}
	})
}

// A new standby gains only a fifth of a tick per tick on this match, and its first snapshot may be 2 s old.
func TestSimHeavyMatchIsSoonProtectedAgain(t *testing.T) {
	for age := range 4 {
		simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
			w.Conditions = simtest.Conditions{Hz: 20, Load: 0.8, Churn: true}
			w.Grow(4)
			m := w.Create(w.Nodes[0], 1)
			time.Sleep(3*time.Second + time.Duration(age)*time.Second/2)
			w.Kill(w.ByID(w.Hosts(m)[0].Failover.Record(m.ID).Standby))
			if !w.Eventually(2*time.Second, func() bool { return w.Protected(m) == nil }) {
				w.Fail("%v", w.Protected(m))
			}
		})
	}
}
