package netcode

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

func withLargePayloads(format journal.Format) func(*loop.Config) {
	return func(c *loop.Config) { c.Game.LargePayloads, c.Format = true, format }
}

// note returns a command of the game lab with so many bytes.
func note(number, size int) string { return fmt.Sprintf("note %0*d", size-len("note "), number) }

// A client that hands over commands of all sizes as fast as it may stays connected, and within a player's bytes.
func TestLargeCommandsArePaced(t *testing.T) {
	const seconds = 30
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		l := &lab{}
		e.match("m", l.in(withLargePayloads(journal.Latest())))
		s, err := client.PlayConfig(ctx,
			client.Config{URL: "ws://" + e.addr + "/v1/play", Token: e.token("m", "a"), Dial: e.dial})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		after(time.Second)
		if err := s.Command(make([]byte, game.MaxLargePayload+1)); err != client.ErrCommand {
			t.Errorf("a byte too many: %v", err)
		}
		sizes := []int{game.MaxLargePayload, 20, game.MaxCommand + 1, game.MaxLargePayload, 5000}
		var accepted []string
		bytes := 0
		for range seconds * 60 {
			after(time.Second / 60)
			if text := note(len(accepted), sizes[len(accepted)%len(sizes)]); s.Command([]byte(text)) == nil {
				accepted, bytes = append(accepted, text[len("note "):]), bytes+len(text)
			}
		}
		after(12 * time.Second)
		if !slices.Equal(l.noted(), accepted) || bytes < commandRate*seconds {
			t.Errorf("%d commands with %d bytes accepted, %d applied", len(accepted), bytes, len(l.noted()))
		}
		if joined := e.srv.stats.Joined.Load(); joined != 1 {
			t.Errorf("%d connections, closed with %v", joined, e.srv.stats.Closes())
		}
	})
}

func TestLimitsOfLargeCommands(t *testing.T) {
	for name, c := range map[string]struct {
		match        func(*loop.Config)
		supports     bool
		size, count  int
		want         schema.CloseCode
		mostCommands int
	}{
		"an older client":       {withLargePayloads(journal.Latest()), false, 0, 0, schema.CloseVersion, 0},
		"a byte too many":       {withLargePayloads(journal.Latest()), true, 16<<10 + 1, 1, schema.CloseMalformed, 0},
		"too long a message":    {withLargePayloads(journal.Latest()), true, 21 << 10, 1, schema.CloseTooBig, 0},
		"too many bytes":        {withLargePayloads(journal.Latest()), true, 16 << 10, 20, schema.CloseRateLimit, 13},
		"an unconfirmed format": {withLargePayloads(journal.Format10), true, 2000, 1, schema.CloseMalformed, 0},
		"it admits all clients": {withLargePayloads(journal.Format10), false, 2000, 1, schema.CloseMalformed, 0},
		"the default":           {nil, false, 5000, 1, schema.CloseTooBig, 0},
	} {
		t.Run(name, func(t *testing.T) {
			virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
				l := &lab{}
				e.match("m", l.in(c.match))
				raw, r := e.rawHello(schema.Hello{Token: e.token("m", "a"), LargePayloads: c.supports})
				after(time.Second)
				for i := 0; i < c.count && !raw.told.Load(); i++ {
					raw.message(raw.w.Command(uint32(i+1), []byte(note(i, c.size))))
					after(300 * time.Millisecond)
				}
				after(3 * time.Second)
				r.expect(t, c.want)
				if welcomed := r.count(isWelcome) == 1; welcomed != (c.count > 0) || len(l.noted()) > c.mostCommands {
					t.Errorf("welcomed: %t, %d commands applied", welcomed, len(l.noted()))
				}
			})
		})
	}
}

// A client repeats a large command after the game has lowered its limit.
func TestOversizedCommandIsDropped(t *testing.T) {
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		l := &lab{}
		e.match("m", l.in(func(c *loop.Config) { c.Format = journal.Latest() }))
		raw, _ := e.rawHello(schema.Hello{Token: e.token("m", "a"), LargePayloads: true})
		after(time.Second)
		raw.message(raw.w.Command(1, []byte(note(1, game.MaxLargePayload))))
		raw.message(raw.w.Command(2, []byte("note next")))
		after(time.Second)
		if got := l.noted(); !slices.Equal(got, []string{"next"}) || raw.told.Load() {
			t.Errorf("%d commands applied, closed with %v", len(got), e.srv.stats.Closes())
		}
	})
}
