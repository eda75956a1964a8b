package nodetest

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// Player is a client that plays in a test: it sends neutral controls.
type Player struct {
	client.Nop
	T        *testing.T
	Client   *client.Client
	Welcomes chan *schema.Welcome
	End      chan error // what Run returned
}

func (p *Player) Welcome(_ *client.Client, w *schema.Welcome, _ bool) { p.Welcomes <- w }
func (p *Player) Frame(c *client.Client, _ uint32)                    { c.Send(game.Input{}) }

// Join connects with what quickplay gave.
func Join(t *testing.T, url, token string) *Player {
	t.Helper()
	return JoinWith(t, url, token, nil)
}

// JoinWith has a listener besides, which may be nil.
func JoinWith(t *testing.T, url, token string, l *ListeningPlayer) *Player {
	t.Helper()
	p := &Player{T: t, Welcomes: make(chan *schema.Welcome, 8), End: make(chan error, 1)}
	var h client.Handler = p
	if l != nil {
		l.Player, h = p, l
	}
	var err error
	p.Client, err = client.New(client.Config{URL: url, Token: token, Handler: h, Dial: Net.Dial,
		Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		p.End <- p.Client.Run(ctx)
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	return p
}

// Welcomed waits for the welcome.
func (p *Player) Welcomed() *schema.Welcome {
	p.T.Helper()
	select {
	case w := <-p.Welcomes:
		return w
	case err := <-p.End:
		p.T.Fatalf("the client ended before it was welcome: %v", err)
	case <-time.After(Patience):
		p.T.Fatalf("no welcome within %v", Patience)
	}
	return nil
}

// ListeningPlayer is a player that notes what it is told.
type ListeningPlayer struct {
	*Player
	Told chan string // kind and text
}

func (l *ListeningPlayer) Message(_ *client.Client, kind uint8, data []byte) {
	l.Told <- fmt.Sprint(kind, " ", string(data))
}
