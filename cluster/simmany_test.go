package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/failover"
	"github.com/overtime-server/overtime/cluster/internal/host"
	"github.com/overtime-server/overtime/cluster/internal/rooms"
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
