package sim

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/simtest"
)

func TestSimUnusedGuestsExpire(t *testing.T) {
	const unused, playing, buyer, backend = "gunused2222222222", "gplaying222222222", "gbuyer22222222222", "ada"
	var expiry time.Duration
	var hooked sync.Map
	onFairs(t, func(c *cluster.Config) {
		c.GuestExpiry = expiry
		c.OnDelete = func(_ context.Context, _ *cluster.Node, ids []string) error {
			hooked.Store(strings.Join(ids, " "), true)
			return nil
		}
	}, func(w *fairWorld) {
		defer func() { expiry = 0; hooked.Clear() }()
		ctx, all := context.Background(), []string{unused, playing, buyer, backend}
		for _, id := range all {
			fill := func(b *bag) error { b.Tokens = []int32{-1}; return nil }
			if err := cluster.UpdateSave(ctx, w.node(), id, "fair", fill); err != nil {
				w.T.Fatal(err)
			}
		}
		w.give(buyer)
		w.Exec(`UPDATE overtime_players SET seen = 1`)
		w.wantTokens(unused, 20*time.Second, -1) // by default

		expiry = 30 * simtest.Day
		n := w.Boot(w.ShutDown(0, w.Alive()[0])[0])
		time.Sleep(2 * time.Second)
		w.Stay(playing, "tent", "north")
		time.Sleep(11 * time.Second) // the seat has stored its save by now
		w.Exec(`UPDATE overtime_players SET seen = 1`)
		w.wantTokens(unused, 6*time.Second)
		for _, id := range all[1:] {
			w.wantTokens(id, 0, -1)
		}
		_, called := hooked.Load(unused)
		if count := n.Progress.Counters().GuestsExpired; count != 1 || !called {
			w.Fail("%d guests have expired; OnDelete was called: %t", count, called)
		}

		w.Stay(unused, "fair", "north")
		w.wantTokens(unused, 3*time.Second, w.give(unused))
	})
}
