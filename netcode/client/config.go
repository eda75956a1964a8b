package client

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"time"
)

// Config configures a [Client]. It requires a Handler, either URL or Locate, and either Token or Resume. [Place.Config]
// fills these in.
type Config struct {
	// URL is the match's WebSocket URL, such as wss://example.com/v1/play.
	URL string

	// Token is the player token.
	Token string

	// Resume is the newest resume token of an earlier run, with which the client returns to the same seat.
	Resume string

	// ClientVersion is the version of the game that this program was built for. A game refuses versions below its
	// Def.MinClient; see Status.Outdated.
	ClientVersion uint32

	// Renew, if not nil, returns a new player token for the match after the server has refused the existing tokens.
	// After a transfer to another match, neither Renew nor Locate is called again.
	Renew func(ctx context.Context) (token string, err error)

	// Locate, if not nil, looks up the match's URL. It is called with attempt 0 for the first connection if URL is
	// empty, and with attempts from 1 after a connection loss. If the server has named a standby, the first
	// reconnection tries only the last URL and the standby, and later ones also try the result of Locate. If Locate
	// fails, the client continues with the addresses that it knows. After a [ServerError] of the type "not-found", it
	// takes the match for over if none of them responds.
	Locate func(ctx context.Context, attempt int) (url string, err error)

	// Roam calls Locate for every attempt, and tries its result before the addresses that the client knows. It requires
	// Locate.
	Roam bool

	// Dial opens network connections, and may be called concurrently. If it is nil, a net.Dialer is used.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)

	// TLS is the configuration for wss URLs. If it is nil, the defaults are used.
	TLS *tls.Config

	// NoCompression disables WebSocket compression (permessage-deflate).
	NoCompression bool

	// NoRedundancy stops a Session from opening redundant connections when it sees packet loss.
	NoRedundancy bool

	// NoQuietFrames stops the calls of Handler.Frame for the unchanged frames that the server omits in an idle match.
	// The program can then sleep until the state changes or a heartbeat arrives, which happens at least every 3
	// seconds.
	NoQuietFrames bool

	// NoQuiet asks the server for a frame at least every 300 ms even in an idle match, which increases its load. A
	// Silence below 5 seconds has the same effect.
	NoQuiet bool

	// Deflate compresses outgoing messages, as browsers do. It is meant for realistic load tests: otherwise the bytes
	// saved are not worth the CPU time.
	Deflate bool

	// Handler receives the match's state and messages.
	Handler Handler

	// Gap and Ack, if not nil, receive measurements. Gap gets the time between consecutive state frames, not counting
	// frames omitted in an idle match. Ack gets the time from sending an input sample to the first frame that
	// acknowledges it. They are never called concurrently with the Handler.
	Gap, Ack func(time.Duration)

	// Seed seeds the jitter of the reconnection delays.
	Seed uint64

	// Log receives connection problems. If it is nil, nothing is logged.
	Log *slog.Logger

	// DialTimeout limits one connection attempt, including the WebSocket handshake. The default is 5 seconds.
	DialTimeout time.Duration

	// Silence is how long the client waits without receiving anything before it drops the connection. The server pings
	// every 5 seconds. The default is 10 seconds.
	Silence time.Duration

	// GiveUp is how long the client tries to reconnect before Run returns ErrGaveUp. The default is 5 minutes.
	GiveUp time.Duration

	// BackOff and MaxBackOff control the delay between attempts. Delay n is random between 0 and BackOff*2^n. It never
	// exceeds MaxBackOff, or half a second plus an eighth of the outage so far. The defaults are 50 ms and 5 seconds.
	BackOff, MaxBackOff time.Duration

	place Place // that it was made from
}

// Validate returns an error if a required field is missing or a duration is negative.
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
	if hasNetwork && c.Dial == nil {
		c.Dial = new(net.Dialer).DialContext
	}
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	return c
}
