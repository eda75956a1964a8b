package bots_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

// hookedMatch calls a function before each step.
type hookedMatch struct {
	game.Match
	game.Seer
	hook func()
}

func (m hookedMatch) Step(t *game.Tick) {
	m.hook()
	m.Match.Step(t)
}

func tagWithHook(hook func()) game.Def {
	def := tag.Game()
	def.New = func(s game.Setup) (game.Match, error) {
		m, err := tag.Game().New(s)
		return hookedMatch{m, m.(game.Seer), hook}, err
	}
	return def
}

type brainFunc func()

func (f brainFunc) Think(game.View, uint32) game.Input {
	f()
	return game.Input{Axes: [4]int16{1000}}
}

// A bot's clock runs ahead of a slow match. Predicting all of that would add to the load of the server that it runs in.
func TestBotDoesNotPredictFarInSlowMatch(t *testing.T) {
	t.Parallel()
	slow := tagWithHook(func() { time.Sleep(120 * time.Millisecond) })
	n, err := cluster.Start(cluster.Config{
		Games: []game.Def{slow}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0",
		Log:   slog.New(slog.NewTextHandler(t.Output(), nil)),
		Rules: fstest.MapFS{}, // which turns prediction on
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup((&stopper{Node: n}).stop)
	resp, err := http.Post(n.URL()+"/v1/quickplay", "application/json", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var seat struct{ URL, Token string }
	if err := json.NewDecoder(resp.Body).Decode(&seat); err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var steps, most, frames int
	def := tagWithHook(func() { steps++ })
	predicts, create := false, def.New
	def.New = func(s game.Setup) (game.Match, error) {
		predicts = true
		return create(s)
	}
	def.Brain = func(game.BrainSetup) game.Brain {
		return brainFunc(func() {
			if most, steps, frames = max(most, steps), 0, frames+1; frames == 20 {
				cancel()
			}
		})
	}
	if err := bots.Play(ctx, bots.Seat{URL: seat.URL, Token: seat.Token, Def: def}); err != nil {
		t.Fatal(err)
	}
	if !predicts {
		t.Fatal("the bot did not set up prediction")
	}
	if frames < 20 || most > 12 {
		t.Errorf("in %d frames, the bot predicted up to %d ticks for one frame", frames, most)
	}
}
