package bots_test

import (
	"testing"
	"time"

	"github.com/overtime-server/overtime/bots"
	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
)

const twoTicks = 2 * time.Second / 30

type slowMatch struct{ game.Match }

func (m slowMatch) Step(t *game.Tick) {
	time.Sleep(twoTicks)
	m.Match.Step(t)
}

type slowBrain struct{ game.Brain }

func (b slowBrain) Think(v game.View, me uint32) game.Input {
	time.Sleep(twoTicks)
	return b.Brain.Think(v, me)
}

func TestSlowRunNamesItsCause(t *testing.T) {
	if testing.Short() {
		t.Skip("load test: make test-long")
	}
	t.Parallel()
	slowServer, slowBots := arena.Game(), arena.Game()
	slowServer.New = func(s game.Setup) (game.Match, error) {
		m, err := arena.Game().New(s)
		return slowMatch{m}, err
	}
	slowBots.Brain = func(s game.BrainSetup) game.Brain { return slowBrain{arena.Game().Brain(s)} }
	for want, def := range map[string]game.Def{"server": slowServer, "bots": slowBots} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			n, err := cluster.Start(cluster.Config{Games: []game.Def{def}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0"})
			if err != nil {
				t.Fatal(err)
			}
			s := &stopper{Node: n}
			defer s.stop()
			cfg := config(s)
			cfg.Games[def.Name] = def
			cfg.Matches, cfg.Duration = 1, 5*time.Second
			rep, err := bots.Run(t.Context(), cfg)
			if err != nil {
				t.Fatal(err)
			}
			_ = rep.WriteTable(t.Output())
			if got := rep.Speed.Slow; got != want && got != "both" { // a busy machine slows the other down too
				t.Errorf("too slow: %q", got)
			}
		})
	}
}
