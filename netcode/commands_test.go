package netcode

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// counted counts the bytes of a recording. Owned by the match until that is over.
type counted struct{ bytes int }

func (c *counted) Write(b []byte) (int, error) { c.bytes += len(b); return len(b), nil }

// A player who sends commands that the game ignores, as many as the connection allows, and comes back whenever they are shut out, fills recordings and
// the standby's line no faster than the bound for one player.
func TestCommandsAreBounded(t *testing.T) {
	record := &counted{}
	const seconds = 60
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		m := e.match("m", func(c *loop.Config) { c.Empty, c.Record = -1, record })
		data := make([]byte, schema.MaxCommand)
		closed := 0
		for began := time.Now(); time.Since(began) < seconds*time.Second; {
			c, w, _ := e.rawJoin(e.token("m", "a"))
			for !c.told.Load() && time.Since(began) < seconds*time.Second {
				w.Command++
				c.message(c.w.Command(w.Command, data))
				after(20 * time.Millisecond)
			}
			closed++
			after(time.Second)
		}
		if closed < 3 {
			t.Errorf("the player was shut out %d times", closed-1)
		}
		m.Stop(loop.OverFinished)
		after(time.Second)
	})
	if most := commandBurst + commandRate*seconds*5/4; record.bytes > most || record.bytes < commandBurst {
		t.Errorf("%d bytes were recorded in %d s, want at most %d", record.bytes, seconds, most)
	}
}

// A pen that reports 480 points a second, and a client that hands over more than the server takes, stay connected.
func TestFrequentCommandsAreBatched(t *testing.T) {
	for _, c := range []struct{ perFrame, padding int }{{8, 0}, {100, 0}, {1, 1000}} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			l := &lab{}
			e.match("m", l.in(nil))
			s, err := client.PlayConfig(ctx, client.Config{URL: "ws://" + e.addr + "/v1/play", Token: e.token("m", "a"), Dial: e.dial})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			var accepted []string
			for range 20 * 60 {
				after(time.Second / 60)
				for range c.perFrame {
					note := fmt.Sprintf("%0*d", c.padding, len(accepted))
					if s.Command([]byte("note "+note)) == nil {
						accepted = append(accepted, note)
					}
				}
			}
			if c.perFrame == 8 {
				s.Leave() // which waits for the last ones
			}
			after(12 * time.Second)
			if !slices.Equal(l.noted(), accepted) || c.perFrame == 8 && (len(accepted) != 8*20*60 || l.count("leave") != 1) {
				t.Errorf("%+v: %d commands accepted, %d applied, %d leaves", c, len(accepted), len(l.noted()), l.count("leave"))
			}
			if joined := e.srv.stats.Joined.Load(); joined != 1 {
				t.Errorf("%+v: %d connections, closed with %v", c, joined, e.srv.stats.Closes())
			}
		})
	}
}

// Batches do not let one player fill the inbox that all share.
func TestCommandBatchesAreLimited(t *testing.T) {
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		l := &lab{}
		e.match("m", l.in(nil))
		c, _, r := e.rawJoin(e.token("m", "a"))
		batch := slices.Repeat([][]byte{[]byte("note")}, 1+schema.MaxMoreCommands)
		for i := range 40 {
			c.message(c.w.Commands(uint32(1+i*len(batch)), batch))
		}
		after(time.Second)
		if r.expect(t, schema.CloseRateLimit); len(l.noted()) > commandsBurst {
			t.Errorf("%d commands were applied", len(l.noted()))
		}
	})
}
