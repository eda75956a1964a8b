package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// lobbyOwner is the node that leads the lobby; nil if none does.
func lobbyOwner(w *simtest.World) *simtest.Node {
	for _, n := range w.Alive() {
		if s := n.Lobby.Status(); s.Serving && s.Leader == n.ID {
			return n
		}
	}
	return nil
}

// byRole waits for a lobby with all its voters, and returns the live nodes: its leader, the other voters, the rest.
func byRole(w *simtest.World) []*simtest.Node {
	w.T.Helper()
	nodes := w.Alive()
	if !w.Eventually(10*time.Second, func() bool {
		return w.OneLobby() == nil && len(nodes[0].Lobby.Status().Voters) == min(len(nodes), 5)
	}) {
		w.T.Fatalf("%v: %+v", w.OneLobby(), nodes[0].Lobby.Status())
	}
	s := nodes[0].Lobby.Status()
	role := func(n *simtest.Node) int { return slices.Index(append([]string{s.Leader}, s.Voters...), n.ID) & 0xff }
	slices.SortStableFunc(nodes, func(a, b *simtest.Node) int { return role(a) - role(b) })
	return nodes
}

// recovered reports whether a lobby was replaced or merged, or lost with all its voters, which ends Raft's guarantees.
func recovered(w *simtest.World) bool {
	return w.Log.Has("recovering the lobby") || w.Log.Has("another lobby") || w.Log.Count("starting the lobby") > 1
}

// ticketPair has two players look for a match through a node until they have one, and returns how long that took; an
// error says what the last answer was.
func ticketPair(w *simtest.World, n *simtest.Node, queue string, number int, limit time.Duration) (time.Duration,
	error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	var both sync.WaitGroup
	errs := make([]error, 2)
	for i := range errs {
		both.Go(func() {
			body := fmt.Sprintf(`{"queue":%q,"game":"ledger","size":2,"players":[{"id":"p%d-%d"}]}`, queue, number, i)
			for ctx.Err() == nil {
				a := n.Call(ctx, "POST", "/v1/tickets", body, fmt.Sprint(number, i))
				var x cluster.TicketInfo
				if errs[i] = fmt.Errorf("%d %s", a.Code, a.Body); a.Code == 201 && json.Unmarshal(a.Body.Bytes(),
					&x) == nil {
					a = n.Call(ctx, "GET", "/v1/tickets/"+x.ID+"?wait=30s", "", "")
					errs[i] = fmt.Errorf("%d %s", a.Code, a.Body)
					if a.Code == 200 && json.Unmarshal(a.Body.Bytes(), &x) == nil && x.Assignment != nil {
						errs[i] = nil
						return
					}
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
	}
	both.Wait()
	for _, err := range errs {
		if err != nil {
			return time.Since(began), err
		}
	}
	return time.Since(began), nil
}

// gossipApart has all nodes that are started from now on gossip through hosts of their own, which no fault hits.
func gossipApart(w *simtest.World) {
	gossip := func(number int) *simnet.Host { return w.Net.Host("gossip" + strconv.Itoa(number)) }
	w.Change = func(c *cluster.Config) {
		own := gossip(w.Started)
		c.Gossip, c.Join = own.Addr(simnet.GossipPort), nil
		for i := 1; i < w.Started; i++ {
			c.Join = append(c.Join, gossip(i).Addr(simnet.GossipPort))
		}
		nodetest.Env(c).Gossip = func(m *member.Config) { m.Transport, m.Resolve = own.Transport(), w.Net.Resolve }
	}
}

// quorumFor is how long nodes that died count among those that there were before a split.
const quorumFor = 15 * time.Second

// The answer to the lobby's order that a match is there may come too late, or not at all: the match is played all the
// same.
func TestSimAssignedMatchLives(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Grow(3)
		time.Sleep(5 * time.Second)
		n := lobbyOwner(w)
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		var x simtest.CreatedTicket
		a := n.Call(ctx, "POST", "/v1/tickets", `{"queue":"q","game":"ledger","size":1,"players":[{"id":"p1"}]}`, "k")
		_ = json.Unmarshal(a.Body.Bytes(), &x)
		// until its match has a standby: then the lobby is told
		for begun := false; !begun; time.Sleep(time.Millisecond) {
			for _, o := range w.Alive() {
				for _, m := range o.Host.All() {
					r, ok := o.Router.Record(m.ID())
					begun = begun || ok && r.Standby != ""
				}
			}
		}
		for _, o := range w.Alive() {
			if o != n {
				w.Pause(o, true)
			}
		}
		time.Sleep(4 * time.Second)
		for _, o := range w.Nodes {
			w.Pause(o, false)
		}
		var i cluster.TicketInfo
		for i.State != "assigned" && ctx.Err() == nil {
			a = n.Call(ctx, "GET", "/v1/tickets/"+x.ID+"?wait=1s", "", "")
			_ = json.Unmarshal(a.Body.Bytes(), &i)
		}
		time.Sleep(time.Second)
		if a = n.Call(ctx, "GET", "/v1/matches/"+i.Assignment.Match, "", ""); !strings.Contains(a.Body.String(),
			`"state":"waiting"`) {
			w.Fail("assigned to a match that is over: %s", a.Body)
		}
	})
}

// Nodes that start while they are cut off from the cluster, and find only each other, wait before they found a lobby.
// Their seeds may be retired, so they do in the end, and its tickets are merged when the partition heals.
func TestSimNewcomersWaitForTheCluster(t *testing.T) {
	simtest.Run(t, 1, func(w *simtest.World) {
		w.Grow(3)
		if !w.Eventually(5*time.Second, func() bool { return lobbyOwner(w) != nil }) {
			w.Fail("there is no lobby")
		}
		old := w.Alive()
		groups := [][]*simnet.Host{nil, {w.Net.Host("n4"), w.Net.Host("n5")}}
		for _, n := range old {
			groups[0] = append(groups[0], n.Machine)
		}
		w.Net.Partition(groups...)
		a, b := w.Add(), w.Add()
		if !w.Eventually(30*time.Second, func() bool {
			return len(a.Peers.Others()) == 1 &&
				len(b.Peers.Others()) == 1
		}) {
			w.Fail("the new nodes do not find each other")
		}
		if time.Sleep(5 * time.Second); a.Lobby.Status().Generation+b.Lobby.Status().Generation > 0 {
			w.Fail("the new nodes have a lobby of their own at once")
		}
		time.Sleep(10 * time.Second)
		tickets := slices.Concat(w.AddTickets("new", a, b), w.AddTickets("old", old...))
		w.Net.Heal()
		w.Eventually(simtest.LobbyBack, func() bool { return w.OneLobby() == nil })
		wantTickets(w, b, tickets)
	})
}
