package bots

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net/http"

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
}

// Play runs one bot in a match. When ctx is done, the bot leaves and Play returns nil. If the client ends first, for
// example because the match is over, Play returns the error of [client.Client.Run].
func Play(ctx context.Context, s Seat) error {
	base, err := baseURL(s.URL)
	if err != nil {
		return err
	}
	if s.Log == nil {
		s.Log = slog.New(slog.DiscardHandler)
	}
	api := newCaller("")
	api.http.Transport.(*http.Transport).TLSClientConfig = s.TLS
	defer api.close()
	cache := &maps{api: api, nodes: &nodes{api: api, known: []string{base}}, log: s.Log, have: map[string][]byte{}}
	c, err := client.New(client.Config{
		URL: s.URL, Token: s.Token, Locate: s.Locate, Seed: s.Seed, Log: s.Log, TLS: s.TLS,
		ClientVersion: schema.AnyClientVersion,
		Handler:       &mind{def: s.Def, seed: s.Seed, skill: s.Skill, static: cache.get, ahead: true},
	})
	if err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, c.Leave)
	defer stop()
	err = c.Run(context.WithoutCancel(ctx))
	if errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}
