package sim

import (
	"context"
	"encoding/json"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// puppet is a game that does what its players say: "score N", "save TEXT" or "round". It answers every command with a
// puppetSeat. A player who has not scored has no line in its score table.
type puppet struct{ Points map[uint32]int32 }

type puppetSeat struct {
	ID, Save string
	Points   int
}

func puppetGame() game.Def {
	return game.Def{
		Name: "puppet", Version: 1, Hz: 5, Seats: 16, Saves: true, Exact: true, Pause: -1,
		Kinds: []game.Kind{{Name: "unused", Fields: []game.Field{{Name: "x", Bits: 8}}}},
		New:   func(game.Setup) (game.Match, error) { return &puppet{map[uint32]int32{}}, nil },
	}
}

func (g *puppet) Step(t *game.Tick) {
	for _, e := range t.Events {
		if e.Kind != game.EventCommand {
			continue
		}
		switch verb, value, _ := strings.Cut(string(e.Data), " "); verb {
		case "score":
			points, _ := strconv.Atoi(value)
			g.Points[e.Player] += int32(points)
		case "save":
			t.Save(e.Player, []byte(value))
		case "round":
			t.End(nil)
		}
		seat, _ := json.Marshal(puppetSeat{t.Player(e.Player).ID, string(t.Saved(e.Player)), int(g.Points[e.Player])})
		t.Send(game.Own(e.Player), seat)
	}
}

func (g *puppet) Rows(*game.Rows)     {}
func (g *puppet) Load(b []byte) error { return json.Unmarshal(b, g) }

func (g *puppet) Save(b []byte) []byte {
	state, _ := json.Marshal(g)
	return append(b, state...)
}

func (g *puppet) Scores(s []game.Score) []game.Score {
	for player := uint32(1); len(s) < len(g.Points); player++ {
		if points, ok := g.Points[player]; ok {
			s = append(s, game.Score{Player: player, Points: points})
		}
	}
	return s
}

// puppetPlayer is a connection to a match of puppet. It reconnects by itself.
type puppetPlayer struct {
	client.Nop
	client   *client.Client
	cancel   context.CancelFunc
	commands chan string
	answers  chan puppetSeat
	done     chan struct{}
	end      error // read it after done
}

// playPuppet connects to a place. all is done when the connection has ended.
func playPuppet(ctx context.Context, all *sync.WaitGroup, from *simtest.Player, place client.Place) (*puppetPlayer,
	error) {
	p := &puppetPlayer{commands: make(chan string, 1), answers: make(chan puppetSeat, 1), done: make(chan struct{})}
	var err error
	p.client, err = client.New(client.Config{
		Token: place.Token, Handler: p, Dial: from.Machine.Dial, Locate: from.Locate, Seed: from.World.Seed,
		Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return nil, err
	}
	ctx, p.cancel = context.WithCancel(ctx)
	all.Go(func() {
		defer close(p.done)
		p.end = p.client.Run(ctx)
	})
	return p, nil
}

// Frame implements client.Handler.
func (p *puppetPlayer) Frame(c *client.Client, _ uint32) {
	select {
	case text := <-p.commands:
		_ = c.Command([]byte(text)) // say notices that no answer comes
	default:
	}
}

// Message implements client.Handler.
func (p *puppetPlayer) Message(_ *client.Client, kind uint8, data []byte) {
	var seat puppetSeat
	if kind == schema.MessageGame && json.Unmarshal(data, &seat) == nil {
		select {
		case p.answers <- seat:
		default:
		}
	}
}

// say sends a command. It reports false if the connection ends, or if no answer comes.
func (p *puppetPlayer) say(command string) (seat puppetSeat, ok bool) {
	select {
	case <-p.answers: // a new connection is also sent what the seat's last one has missed
	default:
	}
	p.commands <- command
	select {
	case seat = <-p.answers:
		return seat, true
	case <-p.done:
	case <-time.After(20 * time.Second):
	}
	return seat, false
}

func (p *puppetPlayer) ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}
