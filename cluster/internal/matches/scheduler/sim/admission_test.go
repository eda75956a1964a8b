package sim

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/scheduler"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// burst asks for room for duels all at once, and returns how many have got it.
func burst(w *simtest.World, duels int) int {
	var held atomic.Int64
	var all sync.WaitGroup
	for range duels {
		all.Go(func() {
			claim := scheduler.Claim{Match: peers.NewID("m"), Players: 2, For: 10 * time.Second}
			if _, err := w.Nodes[0].Scheduler.Reserve(w.T.Context(), claim); err == nil {
				held.Add(1)
			} else if !errors.Is(err, vocab.ErrFull) {
				w.Fail("%v", err)
			}
		})
	}
	all.Wait()
	return int(held.Load())
}

// Nodes that have never run a game tell a light one from a heavy one before any player has connected.
func TestSimFirstBurst(t *testing.T) {
	for _, c := range []struct {
		nodes int
		load  float64
		want  int
	}{{1, 0.001, 60}, {3, 0.001, 60}, {1, 0.11, 4}, {1, 0.55, 1}, {3, 0.05, 9}} {
		simtest.Run(t, 1, func(w *simtest.World) {
			w.Conditions.Load = c.load
			w.Change = func(c *cluster.Config) { nodetest.Env(c).Cores = 1 }
			w.Grow(c.nodes)
			time.Sleep(2 * time.Second)
			began := time.Now()
			if got := burst(w, 60); got != c.want || time.Since(began) > 500*time.Millisecond {
				w.Fail("%+v: %d matches in %v", c, got, time.Since(began))
			}
		})
	}
}

func TestSimPromisedSeatsLastAsLongAsTheirClaim(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.MaxPlayers = 10 }
		w.Grow(2)
		for _, want := range []int{10, 0, 10} {
			if got := burst(w, 30); got != want {
				w.Fail("%d duels, want %d", got, want)
			}
			time.Sleep(6 * time.Second)
		}
	})
}

func TestSimAFailingStartIsOneProblem(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			c.Games[0].New = func(game.Setup) (game.Match, error) { return nil, errors.New("no spawn point") }
		}
		w.Grow(3)
		for range 20 {
			_, err := w.Nodes[0].Operator.CreateMatch(w.T.Context(), vocab.MatchSpec{}, "")
			if err == nil || !strings.Contains(err.Error(), "no spawn point") {
				w.Fail("%v", err)
			}
		}
		var list []simtest.Problem
		for _, n := range w.Nodes {
			list = append(list, w.Problems(n)...)
		}
		if len(list) != 1 || !strings.Contains(list[0].Text, "no spawn point") {
			w.Fail("%v", list)
		}
	})
}

func TestSimPlayersWithSeatsGetTheNextFreeRoom(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.MaxMatches = 1 }
		w.Grow(1)
		wake := func() error {
			_, err := w.Nodes[0].Scheduler.Reserve(w.T.Context(), scheduler.Claim{Match: "world", Owed: true})
			return err
		}
		burst(w, 1)
		time.Sleep(9 * time.Second)
		refused := wake()
		time.Sleep(2 * time.Second)
		if taken, err := burst(w, 1), wake(); refused == nil || taken != 0 || err != nil {
			w.Fail("first %v, then %d new matches, then %v", refused, taken, err)
		}
	})
}

func TestSimATrialFindsTheCostOfInput(t *testing.T) {
	type state struct {
		Shots int32 `show:"all"`
	}
	type input struct{ X float64 }
	def := structs.Rules[state]{
		Def: game.Def{Name: "shots", Version: 1, Seats: 2},
		Input: structs.Input(func(s *state, _ *structs.Tick, _ uint32, in input) {
			if in.X != 0 {
				s.Shots++
				time.Sleep(10 * time.Millisecond)
			}
		}),
	}.Game()
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Games, nodetest.Env(c).Cores = []game.Def{def}, 1 }
		w.Grow(1)
		if got := burst(w, 30); got != 1 {
			w.Fail("%d matches", got)
		}
	})
}
