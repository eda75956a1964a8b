package netcode

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots/relay"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/game/predict"
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/netcode/client"
)

type sprinter struct {
	Number uint32 `show:"player"`
	Name   string `show:"all"`
	X      int32  `show:"linear"`
}

type sprint struct {
	Runners []sprinter `show:"predict"`
}

type sprintInput struct {
	Run, Trip bool
	Shout     bool `input:"press"`
}

type shout struct{ By uint32 }

func sprintGame() game.Def {
	return structs.Rules[sprint]{
		Def:      game.Def{Name: "sprint", Version: 1, Hz: 30, Exact: true},
		Messages: []any{shout{}},
		Join: func(s *sprint, _ *structs.Tick, p game.Player) {
			s.Runners = append(s.Runners, sprinter{Number: p.Number, Name: "Ada"})
		},
		Input: structs.Input(func(s *sprint, t *structs.Tick, player uint32, in sprintInput) {
			if in.Trip && t.Predicting {
				panic("tripped")
			}
			if in.Run {
				s.Runners[0].X += 10
			}
			if in.Shout {
				t.SendPredicted(game.All, player, shout{player})
			}
		}),
	}.Game()
}

func TestASessionPredicts(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.srv.SetRules(map[string]string{"sprint": ""})
		e.match("m", func(c *loop.Config) { c.Game = sprintGame() })
		var log strings.Builder
		cfg := client.Config{URL: "ws://" + e.addr + "/v1/play", Token: e.token("m", "a"),
			Log: slog.New(slog.NewTextHandler(&log, nil))}
		e.behind(relay.Profile{RTT: 100 * time.Millisecond}, 1)(&cfg)
		s, err := client.PlayConfig(ctx, cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		s.Predict(sprintGame(), nil)
		var runner client.Row
		play := func(frames int, in sprintInput) (steps []float64, messages int) {
			for range frames {
				after(time.Second / 60)
				s.Control(structs.Sample(in))
				s.Update()
				messages += len(s.Messages())
				for _, r := range s.Rows("state/runners[]") {
					steps, runner = append(steps, r.Get("x")-runner.Get("x")), r
				}
			}
			return steps, messages
		}
		for round := range 2 {
			play(300, sprintInput{})
			steps, _ := play(120, sprintInput{Run: true})
			if slices.Min(steps[1:]) < 4.9 || slices.Max(steps[1:]) > 5.1 || runner.Text("name:s") != "Ada" {
				t.Fatalf("round %d: %q moves by %.1f", round, runner.Text("name:s"), steps)
			}
			_, early := play(1, sprintInput{Shout: true})
			events := s.PredictionEvents()
			if _, late := play(60, sprintInput{}); early != 1 || late != 0 || events[0].Type != predict.Sent {
				t.Fatalf("round %d: %d messages at once, and %d later", round, early, late)
			}
			play(10, sprintInput{Trip: true})
		}
		if got := s.Corrections(); !slices.Equal(got, []predict.Figures{{List: "runners"}}) {
			t.Errorf("corrections: %+v", got)
		}
		if strings.Count(log.String(), "tripped") != 1 {
			t.Errorf("the log: %s", &log)
		}
	})
}
