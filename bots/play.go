package bots

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"runtime/debug"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// A Seat configures one bot for [Play].
type Seat struct {
	URL    string   // the match's WebSocket URL
	Token  string   // the player token
	Def    game.Def // the game, whose Brain controls the bot
	Skill  int      // from 0 to 100
	Seed   uint64
	Locate func(ctx context.Context, attempt int) (string, error) // see client.Config; optional
	Log    *slog.Logger                                           // if nil, nothing is logged
	TLS    *tls.Config                                            // for wss and https; nil means the defaults

	// Dial opens network connections. If it is nil, a net.Dialer is used.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)

	// Keep makes the bot disconnect without leaving, so that another can continue in its seat.
	Keep bool
}

// Play runs one bot in a match. When ctx is done, the bot leaves and Play returns nil. If the client ends first, for
// example because the match is over, Play returns the error of [client.Client.Run]. If the game's bot
// logic panics, the bot skips that frame; the first panic is logged.
func Play(ctx context.Context, s Seat) error {
	base, err := baseURL(s.URL)
	if err != nil {
		return err
	}
	if s.Log == nil {
		s.Log = slog.New(slog.DiscardHandler)
	}
	api := newCaller("")
	transport := api.http.Transport.(*http.Transport)
	transport.TLSClientConfig, transport.DialContext = s.TLS, s.Dial
	defer api.close()
	cache := &maps{api: api, nodes: &nodes{api: api, known: []string{base}}, log: s.Log, have: map[string][]byte{}}
	return play(ctx, s, cache.get)
}

// PlayWithMap is [Play] for a caller that has the result of the match's game.Def.Static, so the bot downloads nothing.
func PlayWithMap(ctx context.Context, s Seat, static []byte) error {
	if s.Log == nil {
		s.Log = slog.New(slog.DiscardHandler)
	}
	return play(ctx, s, func(string) []byte { return static })
}

func play(ctx context.Context, s Seat, static func(hash string) []byte) error {
	c, err := client.New(client.Config{
		URL: s.URL, Token: s.Token, Locate: s.Locate, Seed: s.Seed, Log: s.Log, TLS: s.TLS, Dial: s.Dial,
		ClientVersion: schema.AnyClientVersion,
		Handler: &guarded{
			mind: mind{def: s.Def, seed: s.Seed, skill: s.Skill, static: static, ahead: true}, log: s.Log,
		},
	})
	if err != nil {
		return err
	}
	if !s.Keep {
		defer context.AfterFunc(ctx, c.Leave)()
		ctx = context.WithoutCancel(ctx)
	}
	err = c.Run(ctx)
	if errors.Is(err, context.Canceled) || ctx.Err() != nil {
		return nil
	}
	return err
}

// guarded is a mind whose panics do not end the process, which may be a server with people on it.
type guarded struct {
	mind
	log      *slog.Logger
	panicked bool
}

// Welcome implements client.Handler.
func (g *guarded) Welcome(c *client.Client, w *schema.Welcome, resumed bool) {
	defer g.contain()
	g.mind.Welcome(c, w, resumed)
}

// Frame implements client.Handler.
func (g *guarded) Frame(c *client.Client, tick uint32) {
	defer g.contain()
	if g.brain != nil {
		g.mind.Frame(c, tick)
	}
}

func (g *guarded) contain() {
	if v := recover(); v != nil && !g.panicked {
		g.panicked = true
		g.log.Error("bot logic panicked", "game", g.def.Name, "panic", v, "stack", string(debug.Stack()))
	}
}
