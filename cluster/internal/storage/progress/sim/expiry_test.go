package sim

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

func TestSimUnusedGuestsExpire(t *testing.T) {
	const unused, playing, buyer = "gunused2222222222", "gplaying222222222", "gbuyer22222222222"
	const backend = "gregorywashington" // which has the form of a guest's id
	var expiry time.Duration
	var hooked sync.Map
	onFairs(t, func(c *cluster.Config) {
		c.GuestExpiry, c.ConfirmFormat = expiry, 0
		c.OnDelete = func(_ context.Context, _ *cluster.Node, ids []string) error {
			hooked.Store(strings.Join(ids, " "), true)
			return nil
		}
	}, func(w *fairWorld) {
		defer func() { expiry = 0; hooked.Clear() }()
		ctx, all := context.Background(), []string{unused, playing, buyer, backend}
		for _, id := range all {
			if err := importSave(ctx, w.node(), id, "fair", `{"Tokens":[-1]}`); err != nil {
				w.T.Fatal(err)
			}
		}
		w.give(buyer)
		w.Exec(`UPDATE overtime_players SET name = 'Guest' WHERE id <> '` + backend + `'`)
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

// A node that cannot reach the store may know of a visit.
func TestSimNoGuestExpiresWhileANodeIsBehind(t *testing.T) {
	simtest.Run(t, 1, func(sim *simtest.World) {
		w := openFair(sim, 2, false, func(c *cluster.Config) { c.GuestExpiry = 30 * simtest.Day })
		w.Exec(`INSERT INTO overtime_players (id, name, seen) VALUES ('gunused2222222222', 'Guest', 1)`)
		for want, cutOff := range []bool{true, false} {
			w.SetDatabase(func() { w.CutOff[w.Alive()[1].Name] = cutOff })
			time.Sleep(50 * time.Second)
			count := 0
			for _, n := range w.Alive() {
				count += int(n.Progress.Counters().GuestsExpired)
			}
			if count != want {
				w.Fail("%d guests have expired; a node is cut off: %t", count, cutOff)
			}
		}
	})
}

func TestSimVisitOutlivesItsNode(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	const visitor = "gvisitor222222222"
	for _, nodes := range []int{1, 3} {
		simtest.Run(t, 1, func(sim *simtest.World) {
			rules := new(fairWorld).rules()
			rules.Handlers, rules.Commands = nil, nil
			rules.Def = game.Def{Name: "lawn", Version: 1, Hz: 5, Seats: 8, SeatHold: 5,
				Named: func(string) ([]byte, error) { return nil, nil }}
			w := openFair(sim, nodes, false, func(c *cluster.Config) {
				c.GuestExpiry, c.Games = 30*simtest.Day, append(slices.Clip(c.Games), rules.Game())
			})
			_, host := w.Stay("ga", "lawn", "north")
			w.SetDatabase(func() { w.Outage = true })
			w.Exec(`INSERT INTO overtime_players (id, name, seen)
				VALUES ('gunused2222222222', 'Guest', 1), ('` + visitor + `', 'Guest', 1)`)
			tab, _ := w.Stay(visitor, "lawn", "north")
			w.leave(tab)
			w.Endure(10 * time.Second)
			data := w.Crash(w.hostOf(host))[0]
			if nodes > 1 { // its disk is lost too
				data = ""
			}
			w.Boot(data)
			w.SetDatabase(func() { w.Outage = false })
			w.Endure(3 * time.Minute)
			count := 0
			for _, n := range w.Alive() {
				count += int(n.Progress.Counters().GuestsExpired)
			}
			if count != 1 {
				w.Fail("on %d nodes, %d guests have expired", nodes, count)
			}
		})
	}
}
