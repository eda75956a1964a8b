package cluster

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

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/failover"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/peers"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
	"github.com/overtime-server/overtime/game"
)

// These simulations have more nodes than those up to which a node asks all others and tells them everything at once.

// A player's seat and result are found on few nodes, through failovers and migrations, and while nodes are replaced.
func TestSimWhereaboutsAmongManyNodes(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.grow(11)
		seats := map[string]string{}
		for i := range 4 {
			player, n := fmt.Sprint("p", i), w.nodes[i]
			seats[player] = w.seat(n, player)
			w.takeSeat(n, seats[player], player)
		}
		match := seats["p0"]
		owner := func() *simNode {
			rec, _ := w.alive()[0].router.Record(match)
			return w.byID(rec.Owner)
		}
		find := func(n *simNode, player string) host.Whereabouts {
			if asked := n.locator.Locate(context.Background(), []string{player}); len(asked) > 2 {
				w.fail("%s asks %d nodes about %s", n.name, len(asked), player)
			}
			q := host.PlayerQuery{Player: player, Seats: true, Endings: &host.EndingsQuery{}}
			return n.Node.host.Whereabouts(context.Background(), q)
		}
		check := func(when string) {
			time.Sleep(10 * time.Second)
			for _, n := range w.alive() {
				for player, want := range seats {
					where := find(n, player)
					if got := where.OpenSeats(n.cfg.Games[0].Name); !slices.Equal(got, []string{match}) || want != match {
						w.fail("%s, %s finds %s in %v, want %s", when, n.name, player, got, match)
					}
				}
			}
		}
		check("at the start")
		w.kill(owner())
		check("after a failover")
		w.stop(owner(), 10*time.Second)
		w.grow(2)
		check("after a migration")

		last := owner()
		if status, _ := w.call(last, "DELETE", "/v1/matches/"+match, "", ""); status >= 300 {
			w.t.Fatalf("cannot end the match: %d", status)
		}
		time.Sleep(time.Second)
		w.kill(last)
		time.Sleep(10 * time.Second)
		if got := find(w.alive()[0], "p0").Endings; len(got) != 1 || got[0].Match != match {
			w.fail("without the node where the match has ended, its player has the results %+v", got)
		}
	})
}

// Between two owners no node has a match's seats, and the locator learns of the new one later still.
func TestSimWhereaboutsWhileAMatchMoves(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.grow(10)
		match := w.seat(w.nodes[0], "ada")
		w.takeSeat(w.nodes[0], match, "ada")
		time.Sleep(10 * time.Second)
		rec, _ := w.nodes[0].router.Record(match)
		var asked sync.WaitGroup
		others := slices.DeleteFunc(w.alive(), func(n *simNode) bool { return n.id == rec.Owner })
		runs := func(n *simNode) bool { return n.Node.host.Get(match) != nil }
		asked.Go(func() { w.stop(w.byID(rec.Owner), 10*time.Second) })
		for i, after := 0, 0; after < 40; i++ {
			asked.Go(func() {
				q := host.PlayerQuery{Player: "ada", Seats: true}
				if got := others[i%len(others)].Node.host.Whereabouts(context.Background(), q); len(got.Seats) != 1 {
					w.t.Errorf("question %d: %+v", i, got)
				}
			})
			if time.Sleep(500 * time.Microsecond); slices.ContainsFunc(others, runs) {
				after++
			} else if i == 10_000 {
				w.t.Error("the match does not move")
				break
			}
		}
		asked.Wait()
	})
}

// While a node gathers its records, its new matches and rooms are found at once, and without asking all nodes.
func TestSimNewMatchesAmongManyNodes(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.grow(10)
		time.Sleep(2 * time.Second)
		ctx, at := context.Background(), w.nodes[0]
		packets := at.peers.Members().Stats().MessagesOut
		const count = 60
		var all sync.WaitGroup
		for i := range count {
			all.Go(func() {
				id := rooms.NewID()
				if _, err := at.failover.CreateOn(ctx, at.id, failover.Order{Match: id, Spec: admin.MatchSpec{}}); err != nil {
					w.fail("create: %v", err)
				}
				time.Sleep(3 * time.Millisecond)
				if got := w.nodes[1+i%4].router.Room(ctx, rooms.Prefix(rooms.Code(id))); got != id {
					w.fail("the code of %s leads to %q", id, got)
				}
				if _, err := w.nodes[5+i%4].router.Running(ctx, id); err != nil {
					w.fail("%s is not found: %v", id, err)
				}
			})
		}
		all.Wait()
		time.Sleep(time.Second)
		for _, n := range w.nodes {
			live, _ := n.router.Directory().Len()
			if asked := (operator{n.Node, n.Node.host}).clusterCounters().Totals["directory_asked_all"]; live != count || asked > 0 {
				w.fail("%s knows %d matches, and has asked all nodes %d times", n.name, live, asked)
			}
		}
		if packets = at.peers.Members().Stats().MessagesOut - packets; packets > 12*count {
			w.fail("%d packets for %d matches", packets, count)
		}
	})
}

// asked counts the calls of a method that the nodes get from other nodes from now on. They answer nothing.
func (w *simWorld) asked(method string, nodes ...*simNode) *atomic.Int32 {
	calls := new(atomic.Int32)
	synctest.Wait()
	for _, n := range nodes {
		count := func(_ context.Context, from string, _ []byte) ([]byte, error) {
			if from != n.id {
				calls.Add(1)
			}
			return []byte("{}"), nil
		}
		n.peers.Serve(map[string]peers.Method{method: count})
	}
	return calls
}

// Most nodes of a large cluster have no link to a player's node, or a quiet one. They ask it all the same for what the
// database may have lost, and ask no other node.
func TestSimSavesAmongManyNodes(t *testing.T) {
	seeds(t, 1, func(sim *simWorld) {
		w := sim.openRealm(false, false)
		w.games = paidRealm()
		w.grow(10)
		_, inn := w.stay("ga", "inn", "north")
		time.Sleep(5 * time.Second)
		nodes := w.alive()
		at := slices.IndexFunc(nodes, func(n *simNode) bool { return n.Node.host.Get(*inn.match.Load()) != nil })
		others := slices.Delete(slices.Clone(nodes), at, at+1)
		surveys := w.asked("store_survey", nodes[at])
		strays := []*atomic.Int32{w.asked("store_survey", others...), w.asked("store_flush", others...)}
		for _, n := range others {
			if _, err := ReadSave[purse](context.Background(), n.Node, "ga", "realm"); err != nil {
				w.fail("%s: %v", n.name, err)
			}
		}
		if int(surveys.Load()) != len(others) || strays[0].Load()+strays[1].Load() > 0 {
			w.fail("%d of %d nodes have asked the player's; other nodes got %d surveys and %d flushes",
				surveys.Load(), len(others), strays[0].Load(), strays[1].Load())
		}
	})
}

// The map of a match is fetched from a node that has it, and no other node is asked.
func TestSimMapsAmongManyNodes(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.change = func(c *Config) { c.Games[0].Static = func(game.Setup) []byte { return []byte("walls") } }
		w.grow(10)
		m := w.create(w.nodes[0], 0)
		time.Sleep(30 * time.Second) // several sweeps
		owner := w.hosts(m)[0]
		others := slices.DeleteFunc(w.alive(), func(n *simNode) bool { return n == owner })
		strays := w.asked("map", others...)
		for _, n := range others {
			client := http.Client{Transport: &http.Transport{DialContext: n.host.Dial, DisableKeepAlives: true}}
			resp, err := client.Get("http://" + n.host.Addr(8080) + "/v1/maps/" + owner.edge.Match(m.id).MapHash())
			if err != nil {
				w.t.Fatal(err)
			}
			if _ = resp.Body.Close(); resp.StatusCode != http.StatusOK || strays.Load() > 0 {
				w.fail("%s answers %d, after %d calls to nodes without the map", n.name, resp.StatusCode, strays.Load())
			}
		}
	})
}
