package client

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"time"
)

// Config is what a client needs. URL or Locate, Token and Handler are required.
type Config struct {
	// URL is where the match is played (ws://host:port/v1/play, or wss).
	URL string
	// Token is the player token.
	Token string
	// Resume is the newest resume token of an earlier run: its seat is taken again. Optional.
	Resume string
	// ClientVersion is the version of the game that this program was built for. A game refuses versions below its
	// Def.MinClient; see Status.Outdated. Optional.
	ClientVersion uint32
	// Renew gets another player token for the match when those that are known are refused. Optional. After a transfer
	// to another match, neither it nor Locate is called any more.
	Renew func(ctx context.Context) (token string, err error)
	// Locate finds the URL anew: for the first connection (attempt 0) if URL is empty, and for every attempt after a loss,
	// counted from 1. With a standby that the server named, the first attempt is a race between the last URL and the standby, and
	// later ones have what Locate finds run with them. If it fails, or is nil, they run without it.
	Locate func(ctx context.Context, attempt int) (url string, err error)
	// Roam has Locate asked for every attempt, also where the client knows better: what it finds gets a head start.
	Roam bool
	// Dial makes connections, several at once; nil means plain TCP.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// TLS is used for wss; nil means the defaults.
	TLS *tls.Config
	// NoCompression stops offering permessage-deflate.
	NoCompression bool
	// NoRedundancy stops a Session from opening redundant connections when it sees packet loss.
	NoRedundancy bool
	// NoQuietFrames stops the calls of Handler.Frame for the frames that the server leaves out of a quiet match. The
	// program then sleeps until something changes, or a heartbeat comes, which is every 3 s at the latest.
	NoQuietFrames bool
	// NoQuiet asks the server for a frame at least every 300 ms in a quiet match, which costs it more. A Silence below
	// 5 s does the same.
	NoQuiet bool
	// Deflate compresses what the client sends, as browsers do. It serves load tests: the bytes that it saves cost more CPU than they are worth.
	Deflate bool
	// Handler is called by one goroutine at a time.
	Handler Handler
	// Gap and Ack observe the time between successive state frames, and from sending a sample to the first frame that answers it.
	// Frames that a quiet match leaves out do not count towards a gap.
	// They are called where Handler is. Optional.
	Gap, Ack func(time.Duration)
	// Seed decides the jitter of back-offs.
	Seed uint64
	// Log receives what goes wrong; nil means silence.
	Log *slog.Logger

	// DialTimeout bounds one attempt to connect up to the end of the WebSocket handshake; default 5 s.
	DialTimeout time.Duration
	// Silence is how long nothing may come from the server, which pings every 5 s, before the connection is given up; default 10 s.
	Silence time.Duration
	// GiveUp is how long the client tries to come back before Run returns ErrGaveUp; default 5 minutes.
	GiveUp time.Duration
	// BackOff is the upper bound of the first wait, MaxBackOff that of any: wait n is uniform in 0 to BackOff*2^n; defaults 50 ms and 5 s.
	// A wait is also at most half a second plus an eighth of the outage so far.
	BackOff, MaxBackOff time.Duration

	place Place // that it was made from
}

// Validate reports the first thing wrong, or nil.
func (c *Config) Validate() error {
	switch {
	case c.URL == "" && c.Locate == nil:
		return errors.New("client: Config.URL or Config.Locate is required")
	case c.Roam && c.Locate == nil:
		return errors.New("client: Config.Roam requires Config.Locate")
	case c.Token == "" && c.Resume == "":
		return errors.New("client: a token is required")
	case c.Handler == nil:
		return errors.New("client: a handler is required")
	case c.DialTimeout < 0 || c.Silence < 0 || c.GiveUp < 0 || c.BackOff < 0 || c.MaxBackOff < 0:
		return errors.New("client: durations must not be negative")
	}
	return nil
}

func (c Config) withDefaults() Config {
	set := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	set(&c.DialTimeout, 5*time.Second)
	set(&c.Silence, 10*time.Second)
	set(&c.GiveUp, 5*time.Minute)
	set(&c.BackOff, 50*time.Millisecond)
	set(&c.MaxBackOff, 5*time.Second)
	if c.Dial == nil {
		c.Dial = new(net.Dialer).DialContext
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	return c
}
