package netcode

import (
	"context"
	"errors"
	"math"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/machine"
)

func TestPlay(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", nil)
		var players []*player
		for _, id := range []string{"a", "b", "c"} {
			players = append(players, e.play(ctx, "m", id))
		}
		after(10 * time.Second)
		for i, p := range players {
			s := p.honest(t)
			if p.welcomes != 1 || p.frames < 295 || len(p.roster) != 3 || s.HashChecks < 295 {
				t.Errorf("player %d: %d welcomes, %d frames, %d in the roster, %d checks", i, p.welcomes, p.frames, len(p.roster), s.HashChecks)
			}
			if s.Sent < 250 || s.Answered < s.Sent-10 {
				t.Errorf("player %d: %d samples sent, %d answered", i, s.Sent, s.Answered)
			}
		}
		number := players[1].player
		players[1].Cut()
		after(3 * time.Second)
		if s := players[1].honest(t); s.Reconnects != 1 || players[1].player != number {
			t.Errorf("after a cut: %d reconnects, player %d, was %d", s.Reconnects, players[1].player, number)
		}
	})
}

// slowNew makes a game whose New takes a second.
func slowNew(cfg *loop.Config) {
	create := cfg.Game.New
	cfg.Game.New = func(s game.Setup) (game.Match, error) {
		time.Sleep(time.Second)
		return create(s)
	}
}

// A match that is being made has its id and its place, and delays neither other matches nor players.
func TestSlowNewDelaysNobody(t *testing.T) {
	virtual(t, func(c *Config) { c.MaxMatches = 3 }, func(t *testing.T, ctx context.Context, e *edge) {
		go e.match("slow", slowNew)
		synctest.Wait()
		e.match("m", nil)
		if _, err := e.srv.Create(e.config("slow")); !errors.Is(err, ErrExists) {
			t.Errorf("the same id: %v", err)
		}
		e.match("last", nil)
		if _, err := e.srv.Create(e.config("more")); !errors.Is(err, ErrFull) {
			t.Errorf("a fourth match: %v", err)
		}
		p := e.play(ctx, "m", "a")
		if after(time.Second / 2); p.honest(t).Frames < 10 || e.srv.Match("slow") != nil {
			t.Errorf("%d frames meanwhile", p.frames)
		}
		if after(time.Second); e.srv.Match("slow") == nil {
			t.Error("the slow match has not started")
		}
	})
}

func TestShutdownEndsMatchThatIsBeingMade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e, made := startEdge(t, nil), make(chan *Match, 1)
		go func() { made <- e.match("slow", slowNew) }()
		synctest.Wait()
		began := time.Now()
		if e.stop(); time.Since(began) < time.Second {
			t.Error("Shutdown has not waited")
		}
		<-(<-made).Done()
	})
}

// Matches that end, or fail to start, leave nothing in the plan of phases.
func TestPhasesForgetMatches(t *testing.T) {
	virtual(t, nil, func(t *testing.T, _ context.Context, e *edge) {
		m, broken := e.match("m", nil), e.config("broken")
		broken.Game.New = func(game.Setup) (game.Match, error) { panic("typo") }
		if _, err := e.srv.Create(broken); err == nil {
			t.Error("a broken game starts")
		}
		after(3 * time.Second)
		m.Stop(loop.OverFinished)
		<-m.Done()
		for hz, plan := range e.srv.phases.byRate {
			if *plan != (phasePlan{budget: plan.budget, first: plan.first}) || len(e.srv.starting) > 0 {
				t.Errorf("at %d Hz: %+v", hz, *plan)
			}
		}
	})
}

// Many matches write to the server's counters once a second, and lose no count.
func TestManyMatchesCountOnceASecond(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		for i := range fewMatches {
			e.match(strconv.Itoa(i), nil)
		}
		m, p := e.match("m", nil), e.play(ctx, "m", "a")
		stats, changes := e.srv.Stats(), 0
		sum := func() uint64 { return stats.StateFrames.Load() + stats.MessagesIn.Load() + stats.MessagesOut.Load() }
		after(time.Second / 2)
		for range 30 {
			before := sum()
			if after(time.Second / 10); sum() != before {
				changes++
			}
		}
		m.Stop(loop.OverFinished)
		after(time.Second / 10)
		if sent := stats.StateFrames.Load(); changes != 3 || sent != p.honest(t).Frames {
			t.Errorf("%d changes in 3 s; %d frames were counted, and %d arrived", changes, sent, p.frames)
		}
	})
}

func TestLimitsFollowTheMachine(t *testing.T) {
	const gib, none = 1 << 30, math.MaxInt64
	for name, c := range map[string]struct {
		machine.Limits
		cores            int
		memory           float64
		matches, players int
	}{
		"unknown":        {machine.Limits{}, 4, none, 4000, 80_000},
		"large":          {machine.Limits{Memory: 250 * gib, Files: 1 << 30}, 64, none, 64_000, 1_280_000},
		"tiny":           {machine.Limits{Quota: 0.25, Memory: gib / 4, Files: 1024}, 2, none, 1000, 20_000},
		"quota":          {machine.Limits{Quota: 2.5, Memory: 64 * gib}, 3, none, 2000, 40_000},
		"little memory":  {machine.Limits{Memory: 3.8 * gib}, 16, none, 4000, 80_000},
		"runtime's heap": {machine.Limits{Memory: 64 * gib}, 16, 2 * gib, 2000, 40_000},
		"few files":      {machine.Limits{Files: 65536}, 8, none, 8000, 32_768},
	} {
		matches, players, redundant := limitsFor(c.Limits, c.cores, c.memory)
		if matches != c.matches || players != c.players || 2*redundant != 3*matches {
			t.Errorf("%s: %d matches, %d players, %d redundant connections", name, matches, players, redundant)
		}
	}
}
