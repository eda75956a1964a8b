package netcode

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
)

// A player with many messages gets them in a fraction of their bytes, also after a stall and on a new connection.
func TestPrivateTrafficIsCompressed(t *testing.T) {
	const size = 300
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", (&lab{mob: 4, tell: size}).in(nil))
		p := e.hear(ctx, token.Player{ID: "a", Team: 1}, nil)
		var w schema.ClientWriter
		for name, disturb := range map[string]func(){
			"nothing":    func() {},
			"a stall":    func() { p.tap.stall(time.Second) },
			"a cut":      p.Cut,
			"a keyframe": func() { p.tap.say(frame(fin|opBinary, w.Keyframe())) },
		} {
			after(time.Second)
			disturb()
			after(4 * time.Second)
			before := p.Stats().BytesIn
			after(time.Second)
			if got := p.honest(t).BytesIn - before; got == 0 || got > 30*size/3 {
				t.Errorf("after %s, 30 messages of %d bytes and their states take %d bytes", name, size, got)
			}
		}
		p.tap.inflateAll(t)
		if s := p.Stats(); s.Missed != 0 || get(p.walker, func() int { return len(p.messages) }) < 23*30 {
			t.Errorf("%d messages were lost, or too few have come", s.Missed)
		}
	})
}

// A player who gets a large message now and then has it compressed, and shares the others' window again afterwards.
func TestLargeMessagesAreCompressed(t *testing.T) {
	for _, team := range []uint32{0, 1} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			e.match("m", (&lab{mob: 24, calm: true}).in(nil))
			all := []*heard{
				e.hear(ctx, token.Player{ID: "a", Team: team}, nil),
				e.hear(ctx, token.Player{ID: "b", Team: team}, nil),
			}
			after(3 * time.Second)
			var w schema.ClientWriter
			all[1].tap.say(frame(fin|opBinary, w.Command(1, []byte("say 6"))))
			after(4 * time.Second)
			a, b := all[0].honest(t).BytesIn, all[1].honest(t).BytesIn
			if n := get(all[1].walker, func() int { return len(all[1].messages) }); n != 6 || b > a+3*game.MaxMessage {
				t.Errorf("team %d: with %d large messages a player got %d bytes, without them %d", team, n, b, a)
			}
			returned := time.Now()
			after(3 * time.Second)
			same(t, all, 1, returned)
		})
	}
}

// Redundant connections carry copies of compressed messages, and no connection has a token in a compressed one.
func TestTokensAreNeverCompressed(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", (&lab{tell: 200}).in(nil))
		cfg, link := e.sessionConfig(), &lastMile{loss: 0.05}
		cfg.Dial, cfg.Gap = link.dialer(ctx, e.dial), link.noteGap
		tap := e.tap(&cfg)
		s, err := client.PlayConfig(ctx, cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer hangUp(s)
		after(10 * time.Second)
		link.with(func() { link.loss = 0 })
		after(time.Second)
		m.members[0].member.renew = 0
		_ = m.Kick("nobody", "") // orders what was written here before the match's next tick
		after(time.Second)

		var resume string
		plainOnMain := func(f *seenFrame) bool { return f.conn == 0 && f.b0 == fin|opBinary }
		for _, f := range tap.frames(time.Time{}, plainOnMain) {
			if msg, err := schema.VerifyServer(f.payload); err == nil && len(msg.Resume()) > 0 {
				resume = string(msg.Resume())
			}
		}
		copies := tap.frames(time.Time{}, func(f *seenFrame) bool {
			return f.conn > 0 && bytes.Contains(f.payload, []byte(resume))
		})
		if resume == "" || len(copies) != schema.MaxRedundant {
			t.Errorf("the token %q is in %d uncompressed copies", resume, len(copies))
		}
		inflated := string(bytes.Join(tap.inflateAll(t), nil))
		if strings.Contains(inflated, resume) {
			t.Error("a token was compressed")
		}
		if n := strings.Count(inflated, strings.Repeat("0", 197)+"345"); n != 1+schema.MaxRedundant {
			t.Errorf("the message of a tick came %d times in compressed form, want once on each connection", n)
		}
	})
}
