package netcode

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/schema"
)

func diagnosedCounters(c *loop.Config) {
	countersGame(new(atomic.Int64))(c)
	c.Node = "n1"
}

// lagNow explains the lag of a match at this moment.
func lagNow(t *testing.T, m *Match) loop.LagVerdict {
	t.Helper()
	log, err := loop.DecodeDiagnostics(m.Diagnostics())
	if err != nil {
		t.Fatal(err)
	}
	return log.Explain(time.Now().UnixMilli(), time.Now().UnixMilli())
}

func TestQuietMatchMeasuresPings(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", diagnosedCounters)
		link := &lastMile{extra: 151 * time.Millisecond}
		s := link.play(t, ctx, e.dial, e.sessionConfig())
		defer hangUp(s)
		after(2 * time.Minute)
		before := e.srv.stats.trips.Load()
		after(2 * time.Minute)
		if n := e.srv.stats.trips.Load() - before; n < 8 || n > 12 {
			t.Errorf("%d pings in two quiet minutes", n)
		}
		if v := lagNow(t, m); v.Text != "the ping was 402 ms" {
			t.Errorf("%+v", v)
		}
	})
}

func TestQuietMatchNoticesAHeldCommand(t *testing.T) {
	for way, name := range []string{"to the client", "to the server"} {
		for _, held := range []time.Duration{0, 800 * time.Millisecond, 1500 * time.Millisecond} {
			virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
				m := e.match("m", diagnosedCounters)
				link := &lastMile{rate: 1 << 30}
				s := link.play(t, ctx, e.dial, e.sessionConfig())
				defer hangUp(s)
				after(64500 * time.Millisecond) // between two heartbeats
				link.with(func() { link.free[way] = time.Now().Add(held) })
				if err := s.Command([]byte("move")); err != nil {
					t.Fatal(err)
				}
				after(4 * time.Second)
				if v := lagNow(t, m); (v.Cause == "network") != (held > 0) || held == 0 && v.Cause != "none" {
					t.Errorf("held for %v on the way %s: %+v", held, name, v)
				}
			})
		}
	}
}

func TestClosedTabIsNoLag(t *testing.T) {
	for code, want := range map[schema.CloseCode]string{
		schema.CloseNormal: "none", schema.CloseGoingAway: "none", closeAbnormal: "network",
	} {
		virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
			m := e.match("m", diagnosedCounters)
			c, _, _ := e.rawJoin(e.token("m", "a"))
			if after(time.Second); code != closeAbnormal {
				c.bytes(closeFrame(uint16(code), ""))
			}
			c.Close()
			after(time.Second)
			if v := lagNow(t, m); string(v.Cause) != want || len(m.Info().Present) != 1 || m.Info().Online != 0 {
				t.Errorf("close code %d: %+v, with %+v", code, v, m.Info().Roster)
			}
		})
	}
}
