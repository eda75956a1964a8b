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

// predictSprint joins a match of a game at a round trip of 100 ms, and predicts it with a map.
func predictSprint(
	ctx context.Context, t *testing.T, e *edge, def game.Def, static []byte,
) (*client.Session, *strings.Builder) {
	e.match("m", func(c *loop.Config) { c.Game = def })
	log := &strings.Builder{}
	cfg := client.Config{URL: "ws://" + e.addr + "/v1/play", Token: e.token("m", "a"),
		Log: slog.New(slog.NewTextHandler(log, nil))}
	e.behind(relay.Profile{RTT: 100 * time.Millisecond}, 1)(&cfg)
	s, err := client.PlayConfig(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	s.Predict(def, static)
	return s, log
}

func drawSprint(s *client.Session, frames int, in sprintInput) {
	for range frames {
		after(time.Second / 60)
		s.Control(structs.Sample(in))
		s.Update()
	}
}

func TestASessionPredicts(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.srv.SetRules(map[string]string{"sprint": ""})
		s, log := predictSprint(ctx, t, e, sprintGame(), nil)
		defer s.Close()
		var runner client.Row
		play := func(frames int, in sprintInput) (steps []float64, messages int) {
			for range frames {
				drawSprint(s, 1, in)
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
			if newest := float64(s.Tick()); s.DrawnTick() >= newest || s.PredictedTick() <= newest {
				t.Fatalf("tick %v is not between %v and %v", newest, s.DrawnTick(), s.PredictedTick())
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
			t.Errorf("the log: %s", log)
		}
	})
}

func TestASessionSaysWhyItDoesNotPredict(t *testing.T) {
	for _, c := range []struct{ offered, static, want string }{
		{"sprint", "track", ""}, {"sprint", "beach", "another map"}, {"other", "track", "does not offer"},
	} {
		virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
			e.srv.SetRules(map[string]string{c.offered: ""})
			def := sprintGame()
			def.Static = func(game.Setup) []byte { return []byte("track") }
			s, log := predictSprint(ctx, t, e, def, []byte(c.static))
			defer s.Close()
			drawSprint(s, 120, sprintInput{})
			warnings := strings.Count(log.String(), "prediction is off")
			if warnings+len(s.Corrections()) != 1 || !strings.Contains(log.String(), c.want) ||
				c.want == "" && warnings > 0 {
				t.Errorf("%+v: corrections %v, and the log: %s", c, s.Corrections(), log)
			}
		})
	}
}

func TestAnEndedSessionWithdrawsMessagesAndKeepsItsFigures(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.srv.SetRules(map[string]string{"sprint": ""})
		s, _ := predictSprint(ctx, t, e, sprintGame(), nil)
		for range 2 { // the server confirms the first
			drawSprint(s, 120, sprintInput{})
			drawSprint(s, 1, sprintInput{Shout: true})
		}
		s.Close()
		s.Update()
		if got := s.PredictionEvents(); len(got) != 1 || got[0].Type != predict.Withdrawn || got[0].Handle != 2 {
			t.Errorf("events: %+v", got)
		}
		if len(s.Corrections()) != 1 {
			t.Error("the corrections are gone")
		}
	})
}

// A row that rests is not passed on again, so prediction must not miss its last change.
func TestASessionPredictsAfterMissingStates(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.srv.SetRules(map[string]string{"sprint": ""})
		s, _ := predictSprint(ctx, t, e, sprintGame(), nil)
		defer s.Close()
		x := func() float64 { return s.Rows("state/runners[]")[0].Get("x") }
		drawSprint(s, 120, sprintInput{})
		for _, in := range []sprintInput{{Run: true}, {}} {
			s.Control(structs.Sample(in))
			after(3 * time.Second)
		}
		drawSprint(s, 120, sprintInput{})
		rested := x()
		s.Predict(sprintGame(), nil)
		drawSprint(s, 120, sprintInput{})
		again := x()
		drawSprint(s, 3, sprintInput{Run: true})
		if rested < 850 || again != rested || x() <= again {
			t.Errorf("at %v after a pause, at %v with new logic, and then at %v", rested, again, x())
		}
	})
}

// stumbler calls Foresee in each frame, first with input that makes the logic panic.
type stumbler struct {
	client.Nop
	rules           *predict.Player
	tripped, normal int // rows
}

func (s *stumbler) Frame(c *client.Client, tick uint32) {
	s.tripped += len(c.Foresee(s.rules, tick, structs.Sample(sprintInput{Trip: true})))
	s.normal += len(c.Foresee(s.rules, tick, game.Input{}))
}

func TestForeseeSurvivesAPanic(t *testing.T) {
	var log strings.Builder
	rules, err := predict.New(sprintGame(), game.Setup{Hz: 30, Seats: game.DefaultSeats})
	if err != nil {
		t.Fatal(err)
	}
	s := &stumbler{rules: rules}
	virtual(t, nil, func(_ *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) { c.Game = sprintGame() })
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		p := e.playAs(ctx, e.token("m", "a"), &walker{}, func(cfg *client.Config) {
			cfg.Handler, cfg.Log = s, slog.New(slog.NewTextHandler(&log, nil))
		})
		<-p.done
	})
	if s.tripped != 0 || s.normal < 20 || strings.Count(log.String(), "tripped") != 1 {
		t.Errorf("%d rows with a panic and %d without; the log: %s", s.tripped, s.normal, &log)
	}
}
