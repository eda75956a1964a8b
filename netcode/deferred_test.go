package netcode

import (
	"context"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// estate is a game with a clock, and with large states for everybody, for team 1 and nearby.
type estate struct{ Tick int32 }

var estateDef = game.Def{
	Name: "estate", Version: 1, New: func(game.Setup) (game.Match, error) { return &estate{}, nil },
	Kinds: []game.Kind{
		{Name: "clock", Fields: []game.Field{{Name: "n", Bits: 32}}},
		{Name: "stone", Fields: []game.Field{{Name: "n", Bits: 32}}},
	},
}

func (m *estate) Step(t *game.Tick) {
	m.Tick++
	for _, e := range t.Events {
		if e.Kind == game.EventAdmin {
			t.Finish([]byte("over"))
		}
	}
}

func (m *estate) Rows(r *game.Rows) {
	r.Add(game.All, 1, 0, m.Tick)
	for id := range uint32(5000) {
		n := int32(id%7) << 20
		r.Add(game.All, 2+id, 1, n)
		r.Add(game.Team(1), 10000+id, 1, n)
		r.PutAt(0, 0, 20000+id, 1)[0] = n
	}
}

func (m *estate) Save(b []byte) []byte { return game.SaveJSON(b, m) }
func (m *estate) Load(b []byte) error  { return game.LoadJSON(b, m) }

// stallCompression makes deferred frames wait until the returned function is called.
func (e *edge) stallCompression() (resume func()) {
	for range cap(e.srv.compressing) {
		e.srv.compressing <- struct{}{}
	}
	return func() {
		for range cap(e.srv.compressing) {
			<-e.srv.compressing
		}
	}
}

// visitor returns a client of team 1 in match m, and what it has seen.
func (e *edge) visitor(ctx context.Context, id string) (*client.Client, *summer) {
	cfg, seen := e.sessionConfig(), &summer{}
	cfg.Dial, cfg.Handler, cfg.Token = e.dial, seen, e.sign(token.Player{Match: "m", ID: id, Team: 1})
	c, err := client.New(cfg)
	if err != nil {
		e.t.Fatal(err)
	}
	go func() { _ = c.Run(ctx) }()
	return c, seen
}

// However long the keyframes of a join or a resume take to compress, the others get every frame.
func TestLargeJoinDelaysNobody(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) { c.Game = estateDef })
		_, first := e.visitor(ctx, "first")
		returning, _ := e.visitor(ctx, "returning")
		after(time.Second)

		resume, frames := e.stallCompression(), first.sum.Load()
		joiner, seen := e.visitor(ctx, "joiner")
		returning.Cut()
		after(100 * time.Millisecond)
		returned := returning.Stats().Frames
		after(200 * time.Millisecond)
		got := first.sum.Load() - frames
		if got != 9 || joiner.Stats().Frames > 0 || returning.Stats().Frames > returned {
			t.Errorf("the first player got %d of 9 frames, the joiner %+v, the other %+v",
				got, joiner.Stats(), returning.Stats())
		}
		resume()
		after(time.Second)
		for i, s := range []client.Stats{joiner.Stats(), returning.Stats()} {
			if s.HashMismatches+s.DecodeErrors > 0 || s.Reconnects != uint64(i) || s.BytesIn > deferredBytes {
				t.Errorf("client %d: %+v", i, s)
			}
		}
		if seen.sum.Load() != first.sum.Load() || seen.repeats.Load() > 0 {
			t.Errorf("the joiner is at tick %d, want %d", seen.sum.Load(), first.sum.Load())
		}
	})
}

// deferredBytes is less than one keyframe of the estate takes without compression.
const deferredBytes = 32 << 10

// The end of a match waits for a keyframe, and a close sends it uncompressed, after which nobody compresses it.
func TestEndWhileAKeyframeWaits(t *testing.T) {
	for _, closes := range []bool{false, true} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			m := e.match("m", func(c *loop.Config) { c.Game = estateDef })
			resume := e.stallCompression()
			c, seen := e.visitor(ctx, "joiner")
			if after(100 * time.Millisecond); closes {
				e.session().end(schema.CloseMatchOver, "")
			} else {
				_ = m.Admin([]byte("end"))
			}
			after(100 * time.Millisecond)
			resume()
			after(500 * time.Millisecond)
			s := c.Stats()
			if seen.sum.Load() == 0 || s.HashMismatches+s.DecodeErrors+s.Reconnects > 0 ||
				c.Status().Phase != client.Ended || s.BytesIn > deferredBytes != closes {
				t.Errorf("closes is %t; at tick %d: %+v, %+v", closes, seen.sum.Load(), c.Status(), s)
			}
			if sent := e.srv.stats.DeflatedBytes.Load(); sent > deferredBytes != closes {
				t.Errorf("closes is %t, and the keyframes have %d bytes after compression", closes, sent)
			}
		})
	}
}
