package client_test

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/client"
)

// runner is a bot that runs to the right for a second and leaves.
type runner struct {
	client.Nop
	frames int
}

// Frame is called with every new state.
func (r *runner) Frame(c *client.Client, _ uint32) {
	c.Send(game.Input{Axes: [game.NumAxes]int16{32767}})
	r.frames++
	if r.frames == 30 {
		c.Leave()
	}
}

// play joins any match of tag, and returns when the bot has left.
func play(ctx context.Context, url string) error {
	server := client.Server{URL: url, Name: "Ann"}
	place, err := server.Quickplay(ctx, "tag")
	if err != nil {
		return err
	}
	c, err := client.New(place.Config(&runner{}))
	if err != nil {
		return err
	}
	return c.Run(ctx)
}

// screen is a game loop as in Ebitengine: one goroutine calls both methods.
type screen struct {
	match *client.Session
	paint func(x, y float64)
}

func (s *screen) Update() error {
	s.match.Update()
	s.match.Control(game.Input{Axes: [game.NumAxes]int16{32767}})
	return s.match.Err()
}

func (s *screen) Draw() {
	for _, p := range s.match.Rows("player") { // interpolated
		s.paint(p.Get("x"), p.Get("y"))
	}
}

func Example() {
	node, err := cluster.Start(cluster.Config{
		Games:  []game.Def{tag.Game()},
		Listen: "127.0.0.1:0",
		Admin:  "127.0.0.1:0",
		Log:    slog.New(slog.DiscardHandler),
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer node.Stop(context.Background())
	fmt.Println(play(context.Background(), node.URL()))

	server := client.Server{URL: node.URL()}
	place, err := server.Quickplay(context.Background(), "tag")
	if err != nil {
		fmt.Println(err)
		return
	}
	match, err := client.Play(context.Background(), place)
	if err != nil {
		fmt.Println(err)
		return
	}
	painted := 0
	s := screen{match: match, paint: func(float64, float64) { painted++ }}
	for painted < 10 && s.Update() == nil {
		s.Draw()
		time.Sleep(time.Second / 60)
	}
	match.Leave()
	match.Close()
	fmt.Println(painted)
	// Output:
	// <nil>
	// 10
}
