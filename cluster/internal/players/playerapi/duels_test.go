package playerapi_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/storage/store/storetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/netcode/client"
)

// This file also compiles in v0.6.0, where .ci/storebench runs it for comparison.

// shortDuel saves when a player joins, and again at its end. That is 1 to 2 s after the second player has come.
type shortDuel struct {
	visits
	ticks int
}

func (d *shortDuel) Step(t *game.Tick) {
	if d.visits.Step(t); len(t.Players) < 2 {
		return
	}
	if d.ticks++; d.ticks == 10+int(t.Players[0].ID[1])%10 {
		for _, p := range t.Players {
			t.Save(p.Number, []byte("played"))
		}
		t.Finish(nil)
	}
}

// busyMatch hides NextDeadline, so that a match is never idle.
type busyMatch interface {
	game.Match
	Scores([]game.Score) []game.Score
}

func duelConfig(t testing.TB, network *storetest.Proxy) cluster.Config {
	def := visitsGame()
	def.Seats, def.Hz = 2, 10
	def.New = func(game.Setup) (game.Match, error) {
		return struct{ busyMatch }{&shortDuel{visits: visits{map[uint32]int32{}}}}, nil
	}
	return cluster.Config{Store: network.URL, Games: []game.Def{def}, Players: file(t, `{"queues": {"duel": {}}}`)}
}

// tripsPerDuel lets guests enter a queue at a steady rate, play, and ask for their new rating. It returns all round
// trips of the nodes in that time, divided by the number of duels.
func tripsPerDuel(t testing.TB, network *storetest.Proxy, duels, perSecond int, nodes ...node) float64 {
	ctx, cancel := context.WithTimeout(t.Context(), 2*patience)
	defer cancel()

	var playing sync.WaitGroup
	players, before, began := make([]*client.Server, 2*duels), network.Requests(), time.Now()
	for i := range players {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / time.Duration(2*perSecond))))
		players[i] = nodes[i%len(nodes)].player("Ada Lovelace"[:5+i%7])
		playing.Go(func() {
			place, err := players[i].Queue(ctx, "duel", client.QueueOptions{})
			if err != nil {
				t.Error(err)
				return
			}
			select {
			case <-dial(t, place).ended:
			case <-ctx.Done():
			}
			if change, err := players[i].Rating(ctx, place.Match); err != nil || change.State != "rated" {
				t.Errorf("rating %+v, %v", change, err)
			}
		})
	}
	playing.Wait()
	time.Sleep(time.Second) // the last saves follow their results
	trips := network.Requests() - before
	for _, player := range players {
		eventually(t, "the last save is stored", func() bool {
			p, err := player.Profile(t.Context())
			return err == nil && string(p.Saves["visits"]) == "played"
		})
	}
	return float64(trips) / float64(duels)
}

// In virtual time the database answers at once, so no backlog helps to fill the batches.
func TestRoundTripsOfRatedDuels(t *testing.T) {
	if testing.Short() {
		t.Skip("plays 200 duels")
	}
	const unbatched = 26.1 // v0.6.0 in this test
	network := storetest.NewProxy(t, storetest.Postgres(t))
	simtest.Loopback(t, func(t *testing.T) {
		trips := tripsPerDuel(t, network, 200, 20, start(t, duelConfig(t, network)))
		t.Logf("a duel takes %.1f round trips", trips)
		if trips > unbatched/3 {
			t.Errorf("want at most %.1f", unbatched/3)
		}
	})
}

func BenchmarkRatedDuels(b *testing.B) {
	for _, rate := range []int{5, 17, 50, 200} {
		b.Run(fmt.Sprint("rate=", rate), func(b *testing.B) {
			network := storetest.NewProxy(b, storetest.Postgres(b))
			n := start(b, duelConfig(b, network))
			for b.Loop() {
				b.ReportMetric(tripsPerDuel(b, network, min(10*rate, 300), rate, n), "trips/duel")
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}
