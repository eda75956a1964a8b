package cluster_test

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/netcode/client"
)

// BenchmarkSleepingMatches reports the memory of a card game of four that has fallen asleep. Run it with -benchtime
// 10000x.
func BenchmarkSleepingMatches(b *testing.B) {
	cfg := cluster.Config{
		Games: []game.Def{cards.Game()}, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Data: b.TempDir(), Durable: true,
		Log: slog.New(slog.DiscardHandler), MaxMatches: 100_000,
	}
	nodetest.Env(&cfg).SleepAfter = time.Second
	n, err := cluster.Start(cfg)
	if err != nil {
		b.Fatal(err)
	}
	defer n.Stop(context.Background())
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	fill := func(from, to int) float64 {
		var tables sync.WaitGroup
		slots := make(chan struct{}, 100)
		for i := from; i < to; i++ {
			slots <- struct{}{}
			tables.Go(func() {
				defer func() { <-slots }()
				if err := playAndLeave(n, i); err != nil {
					b.Error(err)
				}
			})
		}
		tables.Wait()
		for nodetest.Inside(n).Host.Count() > 0 && !b.Failed() {
			time.Sleep(100 * time.Millisecond)
		}
		time.Sleep(6 * time.Second) // until the timers of closed connections are gone
		return heap()
	}
	warmUp := min(b.N, 600) // grows the buffers that do not depend on the number of sleeping matches
	before := fill(0, warmUp)
	b.ReportMetric((fill(warmUp, warmUp+b.N)-before)/float64(b.N), "B/match")
	b.ReportMetric(float64(simtest.CountSleeping(n)), "asleep")
}

// leaver disconnects as soon as it is welcome.
type leaver struct {
	client.Nop
	cancel func()
}

func (l leaver) Frame(*client.Client, uint32) { l.cancel() }

func playAndLeave(n *cluster.Node, table int) error {
	id, err := n.Create(context.Background(), cluster.Match{SeatHold: 14 * simtest.Day, Settings: []byte(`{"turn_seconds":259200}`)})
	errs := make(chan error, 4)
	for seat := range cap(errs) {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), nodetest.Patience)
			defer cancel()
			signed, _ := nodetest.Inside(n).Host.Sign(id, admin.Player{ID: fmt.Sprintf("player-%08d-%d", table, seat), Name: "Somebody"},
				time.Hour)
			c, err := client.New(client.Config{
				URL: nodetest.Inside(n).Operator.PlayerURL(""), Token: signed, Handler: leaver{cancel: cancel},
				Log: slog.New(slog.DiscardHandler),
			})
			if err == nil {
				_ = c.Run(ctx)
			}
			errs <- err
		}()
	}
	for range cap(errs) {
		if e := <-errs; err == nil {
			err = e
		}
	}
	return err
}
