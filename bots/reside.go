package bots

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/overtime-server/overtime/game"
)

// Residents is a group of bots that keep playing on a server. They join through quickplay, as guests.
type Residents struct {
	// static
	target string // base URL
	def    game.Def
	http   *http.Client
	tls    *tls.Config
	log    *slog.Logger

	cancel context.CancelFunc
	bots   sync.WaitGroup
	failed atomic.Bool // it was said that bots do not get in; once is enough
}

// Times of a bot's life.
const (
	comeBack  = 2 * time.Second // at most, before the next match
	askWithin = 5 * time.Second // for quickplay's answer
	sayBye    = 2 * time.Second // at most, for leaving when the node stops
	botSkill  = 50
)

// Reside starts n bots that play g, match after match, until [Residents.Stop] is called. server is the base URL of the
// player listener. Bots that fail to join keep retrying. log must not be nil.
func Reside(server string, g game.Def, n int, log *slog.Logger) *Residents {
	return ResideTLS(server, g, n, nil, log)
}

// ResideTLS is like [Reside], but uses the TLS configuration t. If t is nil, the defaults are used.
func ResideTLS(server string, g game.Def, n int, t *tls.Config, log *slog.Logger) *Residents {
	b := &Residents{target: server, def: g, http: &http.Client{Timeout: askWithin}, tls: t, log: log}
	if t != nil {
		b.http.Transport = &http.Transport{TLSClientConfig: t}
	}
	var ctx context.Context
	ctx, b.cancel = context.WithCancel(context.Background())
	for i := range n {
		b.bots.Go(func() { b.play(ctx, i+1) })
	}
	return b
}

// Stop makes the bots leave. It waits for them for up to 2 seconds, or until the context is done.
func (b *Residents) Stop(now context.Context) {
	b.cancel()
	gone := make(chan struct{})
	go func() { // ends with the last bot
		b.bots.Wait()
		close(gone)
	}()
	select {
	case <-gone:
	case <-now.Done():
	case <-time.After(sayBye):
	}
	b.http.CloseIdleConnections()
}

// play is one bot: match after match until ctx is over.
func (b *Residents) play(ctx context.Context, number int) {
	name := fmt.Sprintf("Bot %d", number)
	for ctx.Err() == nil {
		seat, err := b.quickplay(ctx, name)
		if err == nil {
			seat.Seed = uint64(number)
			err = Play(ctx, seat)
		} else if ctx.Err() == nil && b.failed.CompareAndSwap(false, true) {
			b.log.Warn("bots failed to join; retrying", "err", err)
		}
		if err != nil && ctx.Err() == nil {
			b.log.Debug("bot disconnected", "bot", name, "err", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(comeBack/4 + rand.N(comeBack*3/4)): // spread, so that many bots do not ask at once
		}
	}
}

// quickplay asks for a place.
func (b *Residents) quickplay(ctx context.Context, name string) (Seat, error) {
	seat := Seat{Def: b.def, Skill: botSkill, Log: b.log, TLS: b.tls}
	ask, err := json.Marshal(map[string]any{"game": b.def.Name, "name": name, "bot": true})
	if err != nil {
		return seat, err
	}
	address := fmt.Sprint(b.target, "/v1/quickplay?client_version=", b.def.ClientVersion())
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(ask))
	if err != nil {
		return seat, err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := b.http.Do(req)
	if err != nil {
		return seat, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return seat, fmt.Errorf("quickplay: %s", resp.Status)
	}
	var place struct{ URL, Token string }
	if err := json.NewDecoder(io.LimitReader(resp.Body, 64<<10)).Decode(&place); err != nil {
		return seat, fmt.Errorf("quickplay: %w", err)
	}
	seat.URL, seat.Token = place.URL, place.Token
	return seat, nil
}
