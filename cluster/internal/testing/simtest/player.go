package simtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// seen is one state frame as a player saw it.
type seen struct {
	At    time.Time
	Node  string // that sent it, as its welcome said
	Epoch uint32
	Tick  uint32
	Chain uint64
	// surely with all rows as they are: one that came over a gap may have been sent to a slow player, with some as that
	// player predicts them
	whole bool
}

// Player is a player on a host of their own: a sample a frame, a command now and then.
type Player struct {
	World   *World
	Match   *Match
	ID      string
	Machine *simnet.Host
	Client  *client.Client
	Cancel  context.CancelFunc
	Done    chan struct{}

	Mu       sync.Mutex // guards the following
	Rand     *rand.Rand
	number   uint32
	epoch    uint32 // of the last welcome
	node     string
	Frames   []seen
	Given    int // commands
	givenAt  []time.Time
	Replies  int
	welcomes int
	Wrong    []string
	end      error
	ended    time.Time
}

// Enter lets a player join a match, by the address of a node that may be the wrong one.
func (w *World) Enter(m *Match, id, url, token string) *Player {
	p := &Player{World: w, Match: m, ID: id, Machine: w.Net.Host("p-" + id), Done: make(chan struct{}),
		Rand: rand.New(rand.NewPCG(w.Seed, uint64(len(w.Players))))}
	var err error
	p.Client, err = client.New(client.Config{
		URL: url, Token: token, Handler: p, Dial: p.Machine.Dial, Locate: p.Locate, Seed: w.Seed +
			uint64(len(w.Players)), GiveUp: 5 * time.Minute,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		w.T.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.Cancel = cancel
	go func() {
		defer close(p.Done)
		err := p.Client.Run(ctx)
		p.Mu.Lock()
		p.end, p.ended = err, time.Now()
		p.Mu.Unlock()
	}()
	w.Players = append(w.Players, p)
	m.Players = append(m.Players, p)
	return p
}

// Locate asks a node where the match is, as GET /v1/route does.
func (p *Player) Locate(ctx context.Context, _ int) (string, error) {
	n := p.World.AnyNode(p.Rand)
	if n == nil || p.World.NoEntry.Load() {
		return "", errors.New("no node")
	}
	ctx, cancel := context.WithTimeout(ctx, 1500*time.Millisecond)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, "GET", "http://"+n.Machine.Addr(8080)+"/v1/route?match="+p.Match.ID, nil)
	if err != nil {
		return "", err
	}
	c := http.Client{Transport: &http.Transport{DialContext: p.Machine.Dial, DisableKeepAlives: true}}
	resp, err := c.Do(r)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return "", err
	}
	var got struct {
		URL string `json:"url"`
	}
	if resp.StatusCode == http.StatusNotFound {
		return n.PlayURL(), nil // which says so with a close code
	}
	if err := json.Unmarshal(b, &got); err != nil || got.URL == "" {
		return "", fmt.Errorf("route: %d %s", resp.StatusCode, b)
	}
	return got.URL, nil
}

func (p *Player) note(format string, args ...any) {
	p.Wrong = append(p.Wrong, fmt.Sprintf("%s player %s of %s: ", p.World.Clock(), p.ID, p.Match.ID)+fmt.Sprintf(format,
		args...))
}

// Welcome implements client.Handler.
func (p *Player) Welcome(_ *client.Client, w *schema.Welcome, _ bool) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if w.Epoch < p.epoch {
		p.note("epoch fell from %d to %d", p.epoch, w.Epoch)
	}
	if p.number != 0 && w.Player != p.number {
		p.note("was player %d and is %d now", p.number, w.Player)
	}
	p.epoch, p.node, p.number = w.Epoch, w.Node, w.Player
	p.welcomes++
}

// Frame implements client.Handler.
func (p *Player) Frame(c *client.Client, tick uint32) {
	f := seen{At: time.Now(), Tick: tick, Chain: ledgerChain(c.View())}
	p.Mu.Lock()
	f.Node, f.Epoch = p.node, p.epoch
	// At the end of a match, a frame that left rows out is completed by a keyframe of the same tick.
	undoes := func(last seen) bool {
		return f.Tick < last.Tick || f.Tick == last.Tick && last.whole && f.Chain != last.Chain
	}
	if k := len(p.Frames); k > 0 && undoes(p.Frames[k-1]) {
		p.note("tick %d (epoch %d, %x) after tick %d (epoch %d, %x)", f.Tick, f.Epoch, f.Chain, p.Frames[k-1].Tick,
			p.Frames[k-1].Epoch, p.Frames[k-1].Chain)
	}
	k := len(p.Frames)
	f.whole = k > 0 && f.Epoch == p.Frames[k-1].Epoch && f.Tick-p.Frames[k-1].Tick == 1
	p.Frames = append(p.Frames, f)
	buttons, command := uint16(p.Rand.Uint32()), p.Rand.IntN(5) == 0
	p.Mu.Unlock()
	c.Send(game.Input{Buttons: buttons})
	if command {
		p.Mu.Lock()
		text := fmt.Sprint("c", p.Given+1)
		p.Mu.Unlock()
		if c.Command([]byte(text)) == nil {
			p.Mu.Lock()
			p.Given++
			p.givenAt = append(p.givenAt, time.Now())
			p.Mu.Unlock()
		}
	}
}

// Message implements client.Handler.
func (p *Player) Message(_ *client.Client, _ uint8, data []byte) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if string(data) == OverMessage {
		return
	}
	p.Replies++
	if want := fmt.Sprint("c", p.Replies); string(data) != want {
		p.note("reply %q, want %q", data, want)
	}
}

// Roster implements client.Handler.
func (p *Player) Roster(*client.Client, []schema.RosterEntry) {}

// Last returns when the player saw the last frame, and which.
func (p *Player) Last() (f seen, ok bool) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	if len(p.Frames) == 0 {
		return f, false
	}
	return p.Frames[len(p.Frames)-1], true
}

// Over says whether and how the player's run ended.
func (p *Player) Over() (bool, error) {
	p.Mu.Lock()
	defer p.Mu.Unlock()
	return !p.ended.IsZero(), p.end
}
