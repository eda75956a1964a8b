package sim

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/rooms"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/host"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// These simulations have more nodes than those up to which a node asks all others and tells them everything at once.

// A player's seat and result are found on few nodes, through failovers and migrations, and while nodes are replaced.
func TestSimWhereaboutsAmongManyNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(11)
		seats := map[string]string{}
		for i := range 4 {
			player, n := fmt.Sprint("p", i), w.Nodes[i]
			seats[player] = w.Seat(n, player)
			w.TakeSeat(n, seats[player], player)
		}
		match := seats["p0"]
		owner := func() *simtest.Node {
			rec, _ := w.Alive()[0].Router.Record(match)
			return w.ByID(rec.Owner)
		}
		find := func(n *simtest.Node, player string) host.Whereabouts {
			if asked := n.Locator.Locate(context.Background(), []string{player}); len(asked) > 2 {
				w.Fail("%s asks %d nodes about %s", n.Name, len(asked), player)
			}
			q := host.PlayerQuery{Player: player, Seats: true, Endings: &host.EndingsQuery{}}
			return n.Host.Whereabouts(context.Background(), q)
		}
		check := func(when string) {
			time.Sleep(10 * time.Second)
			for _, n := range w.Alive() {
				for player, want := range seats {
					where := find(n, player)
					if got := where.OpenSeats(n.Config.Games[0].Name, ""); !slices.Equal(got, []string{match}) ||
						want != match {
						w.Fail("%s, %s finds %s in %v, want %s", when, n.Name, player, got, match)
					}
				}
			}
		}
		check("at the start")
		w.Kill(owner())
		check("after a failover")
		w.Stop(owner(), 10*time.Second)
		w.Grow(2)
		check("after a migration")

		last := owner()
		if status, _ := w.Call(last, "DELETE", "/v1/matches/"+match, "", ""); status >= 300 {
			w.T.Fatalf("cannot end the match: %d", status)
		}
		time.Sleep(time.Second)
		w.Kill(last)
		time.Sleep(10 * time.Second)
		if got := find(w.Alive()[0], "p0").Endings; len(got) != 1 || got[0].Match != match {
			w.Fail("without the node where the match has ended, its player has the results %+v", got)
		}
	})
}

// Between two owners no node has a match's seats, and the locator learns of the new one later still.
func TestSimWhereaboutsWhileAMatchMoves(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(10)
		match := w.Seat(w.Nodes[0], "ada")
		w.TakeSeat(w.Nodes[0], match, "ada")
		time.Sleep(10 * time.Second)
		rec, _ := w.Nodes[0].Router.Record(match)
		var asked sync.WaitGroup
		others := slices.DeleteFunc(w.Alive(), func(n *simtest.Node) bool { return n.ID == rec.Owner })
		runs := func(n *simtest.Node) bool { return n.Host.Get(match) != nil }
		asked.Go(func() { w.Stop(w.ByID(rec.Owner), 10*time.Second) })
		for i, after := 0, 0; after < 40; i++ {
			asked.Go(func() {
				q := host.PlayerQuery{Player: "ada", Seats: true}
				if got := others[i%len(others)].Host.Whereabouts(context.Background(), q); len(got.Seats) != 1 {
					w.T.Errorf("question %d: %+v", i, got)
				}
			})
			if time.Sleep(500 * time.Microsecond); slices.ContainsFunc(others, runs) {
				after++
			} else if i == 10_000 {
				w.T.Error("the match does not move")
				break
			}
		}
		asked.Wait()
	})
}

// While a node gathers its records, its new matches and rooms are found at once, and without asking all nodes.
func TestSimNewMatchesAmongManyNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Conditions.Delay = 0 // a code is tried 3 ms after its room was created
		w.Grow(10)
		time.Sleep(2 * time.Second)
		ctx, at := context.Background(), w.Nodes[0]
		packets := at.Peers.Members().Stats().MessagesOut
		const count = 60
		var all sync.WaitGroup
		for i := range count {
			all.Go(func() {
				id := rooms.NewID()
				if _, err := at.Failover.CreateOn(ctx, at.ID, failover.Order{Match: id,
					Spec: vocab.MatchSpec{}}); err != nil {
					w.Fail("create: %v", err)
				}
				time.Sleep(3 * time.Millisecond)
				if got := w.Nodes[1+i%4].Router.Room(ctx, rooms.Prefix(rooms.Code(id))); got != id {
					w.Fail("the code of %s leads to %q", id, got)
				}
				if _, err := w.Nodes[5+i%4].Router.Running(ctx, id); err != nil {
					w.Fail("%s is not found: %v", id, err)
				}
			})
		}
		all.Wait()
		time.Sleep(time.Second)
		for _, n := range w.Nodes {
			live, _ := n.Router.Directory().Len()
			if asked := n.Operator.Counters().Cluster.Totals["directory_asked_all"]; live != count || asked > 0 {
				w.Fail("%s knows %d matches, and has asked all nodes %d times", n.Name, live, asked)
			}
		}
		if packets = at.Peers.Members().Stats().MessagesOut - packets; packets > 12*count {
			w.Fail("%d packets for %d matches", packets, count)
		}
	})
}

// asked counts the calls of a method that the nodes get from other nodes from now on. They answer nothing.
func asked(w *simtest.World, method string, nodes ...*simtest.Node) *atomic.Int32 {
	calls := new(atomic.Int32)
	synctest.Wait()
	for _, n := range nodes {
		count := func(_ context.Context, from string, _ any) (peers.Nothing, error) {
			if from != n.ID {
				calls.Add(1)
			}
			return peers.Nothing{}, nil
		}
		n.Peers.Serve(peers.Handle(peers.Declare[any, peers.Nothing](method), count))
	}
	return calls
}

// Most nodes of a large cluster have no link to a player's node, or a quiet one. They ask it all the same for what the
// database may have lost, and ask no other node.
func TestSimSavesAmongManyNodes(t *testing.T) {
	simtest.Seeds(t, 1, func(sim *simtest.World) {
		w := sim.OpenRealm(false, false)
		w.Games = simtest.PaidRealm()
		w.Grow(10)
		_, inn := w.Stay("ga", "inn", "north")
		time.Sleep(5 * time.Second)
		nodes := w.Alive()
		at := slices.IndexFunc(nodes, func(n *simtest.Node) bool { return n.Host.Get(*inn.Match.Load()) != nil })
		others := slices.Delete(slices.Clone(nodes), at, at+1)
		surveys := asked(w.World, "store_survey", nodes[at])
		strays := []*atomic.Int32{asked(w.World, "store_survey", others...), asked(w.World, "store_flush", others...)}
		for _, n := range others {
			if _, err := cluster.ReadSave[simtest.Purse](context.Background(), n.Node, "ga", "realm"); err != nil {
				w.Fail("%s: %v", n.Name, err)
			}
		}
		if int(surveys.Load()) != len(others) || strays[0].Load()+strays[1].Load() > 0 {
			w.Fail("%d of %d nodes have asked the player's; other nodes got %d surveys and %d flushes",
				surveys.Load(), len(others), strays[0].Load(), strays[1].Load())
		}
	})
}

// The map of a match is fetched from a node that has it, and no other node is asked.
func TestSimMapsAmongManyNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Games[0].Static = func(game.Setup) []byte { return []byte("walls") } }
		w.Grow(10)
		m := w.Create(w.Nodes[0], 0)
		time.Sleep(30 * time.Second) // several sweeps
		owner := w.Hosts(m)[0]
		others := slices.DeleteFunc(w.Alive(), func(n *simtest.Node) bool { return n == owner })
		strays := asked(w, "map", others...)
		for _, n := range others {
			client := http.Client{Transport: &http.Transport{DialContext: n.Machine.Dial, DisableKeepAlives: true}}
			resp, err := client.Get("http://" + n.Machine.Addr(8080) + "/v1/maps/" + owner.Edge.Match(m.ID).MapHash())
			if err != nil {
				w.T.Fatal(err)
			}
			if _ = resp.Body.Close(); resp.StatusCode != http.StatusOK || strays.Load() > 0 {
				w.Fail("%s answers %d, after %d calls to nodes without the map", n.Name, resp.StatusCode, strays.Load())
			}
		}
	})
}
