package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/lobby/controller"
	"github.com/overtime-server/overtime/cluster/member"
	"github.com/overtime-server/overtime/cluster/simnet"
)

// lobbyOwner is the node that leads the lobby; nil if none does.
func (w *simWorld) lobbyOwner() *simNode {
	for _, n := range w.alive() {
		if s := n.lobby.Status(); s.Serving && s.Leader == n.id {
			return n
		}
	}
	return nil
}

// byRole waits for a lobby with all its voters, and returns the live nodes: its leader, the other voters, the rest.
func (w *simWorld) byRole() []*simNode {
	w.t.Helper()
	nodes := w.alive()
	if !w.eventually(10*time.Second, func() bool {
		return w.oneLobby() == nil && len(nodes[0].lobby.Status().Voters) == min(len(nodes), 5)
	}) {
		w.t.Fatalf("%v: %+v", w.oneLobby(), nodes[0].lobby.Status())
	}
	s := nodes[0].lobby.Status()
	role := func(n *simNode) int { return slices.Index(append([]string{s.Leader}, s.Voters...), n.id) & 0xff }
	slices.SortStableFunc(nodes, func(a, b *simNode) int { return role(a) - role(b) })
	return nodes
}

// members returns the live nodes, without those that were given another cluster name.
func (w *simWorld) members() []*simNode {
	alive := w.alive()
	return slices.DeleteFunc(slices.Clone(alive), func(n *simNode) bool { return n.cfg.ClusterName != alive[0].cfg.ClusterName })
}

// oneLobby says why not all nodes are served by one and the same lobby.
func (w *simWorld) oneLobby() error {
	alive := w.members()
	for _, n := range alive {
		s, first := n.lobby.Status(), alive[0].lobby.Status()
		if !s.Serving || s.Leader != first.Leader || s.Generation != first.Generation {
			return fmt.Errorf("%s has %+v, %s has %+v", n.name, s, alive[0].name, first)
		}
	}
	return nil
}

// recovered reports whether a lobby was replaced or merged, or lost with all its voters, which ends Raft's guarantees.
func (w *simWorld) recovered() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	logged := func(message string) int { return bytes.Count(w.log.Bytes(), []byte(message)) }
	return logged("recovering the lobby") > 0 || logged("another lobby") > 0 || logged("starting the lobby") > 1
}

// lobbyBack is how soon after the last fault exactly one lobby must serve.
const lobbyBack = 30 * time.Second

// watchLobby returns the check that ends every simulation: from lobbyBack after the last fault on, one lobby serves all
// nodes. Faults that are still in force are ended first.
func (w *simWorld) watchLobby() (check func()) {
	deadline := func() (at time.Time, faulty bool) {
		at, faulty = w.net.Faults()
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.resized.After(at) {
			at = w.resized
		}
		return at.Add(lobbyBack), faulty
	}
	go func() { // ends with the test
		for {
			select {
			case <-w.t.Context().Done():
				return
			case <-time.After(time.Second):
			}
			if at, faulty := deadline(); !faulty && time.Now().After(at) && w.oneLobby() != nil {
				w.fail("%v after the last fault: %v", lobbyBack, w.oneLobby())
				return
			}
		}
	}()
	return func() {
		if _, faulty := deadline(); faulty {
			w.net.Loss(0)
			w.net.Heal()
			for _, n := range w.alive() {
				w.pause(n, false)
			}
		}
		at, _ := deadline()
		serves := func() bool {
			return w.oneLobby() == nil && !slices.ContainsFunc(w.members(), func(n *simNode) bool {
				ctx, cancel := context.WithTimeout(context.Background(), time.Second)
				defer cancel()
				_, err := n.lobby.List(ctx, controller.List{})
				return err != nil
			})
		}
		if !w.eventually(time.Until(at), serves) {
			w.fail("no lobby answers all nodes %v after the last fault: %v", lobbyBack, w.oneLobby())
		}
	}
}

// call makes a request of the admin API of a node.
func (n *simNode) call(ctx context.Context, method, uri, body, key string) *httptest.ResponseRecorder {
	r := httptest.NewRequestWithContext(ctx, method, uri, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Authorization", "Bearer key")
	r.Header.Set("Idempotency-Key", key)
	w := httptest.NewRecorder()
	n.api.ServeHTTP(w, r)
	return w
}

// ticketPair has two players look for a match through a node until they have one, and returns how long that took; an error says what the last
// answer was.
func (w *simWorld) ticketPair(n *simNode, queue string, number int, limit time.Duration) (time.Duration, error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	var both sync.WaitGroup
	errs := make([]error, 2)
	for i := range errs {
		both.Go(func() {
			body := fmt.Sprintf(`{"queue":%q,"game":"ledger","size":2,"players":[{"id":"p%d-%d"}]}`, queue, number, i)
			for ctx.Err() == nil {
				a := n.call(ctx, "POST", "/v1/tickets", body, fmt.Sprint(number, i))
				var x TicketInfo
				if errs[i] = fmt.Errorf("%d %s", a.Code, a.Body); a.Code == 201 && json.Unmarshal(a.Body.Bytes(), &x) == nil {
					a = n.call(ctx, "GET", "/v1/tickets/"+x.ID+"?wait=30s", "", "")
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
func (w *simWorld) gossipApart() {
	gossip := func(number int) *simnet.Host { return w.net.Host("gossip" + strconv.Itoa(number)) }
	w.change = func(c *Config) {
		own := gossip(w.started)
		c.Gossip, c.Join = own.Addr(simnet.GossipPort), nil
		for i := 1; i < w.started; i++ {
			c.Join = append(c.Join, gossip(i).Addr(simnet.GossipPort))
		}
		c.net.gossip = func(m *member.Config) { m.Transport, m.Resolve = own.Transport(), w.net.Resolve }
	}
}

// quorumFor is how long nodes that died count among those that there were before a split.
const quorumFor = 15 * time.Second

// freshFor is how long a node that has just started may need to learn what the others know.
const freshFor = 3 * time.Second

// The answer to the lobby's order that a match is there may come too late, or not at all: the match is played all the same.
func TestAssignedMatchLives(t *testing.T) {
	simulate(t, 1, func(w *simWorld) {
		w.grow(3)
		time.Sleep(5 * time.Second)
		n := w.lobbyOwner()
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		var x createdTicket
		a := n.call(ctx, "POST", "/v1/tickets", `{"queue":"q","game":"ledger","size":1,"players":[{"id":"p1"}]}`, "k")
		_ = json.Unmarshal(a.Body.Bytes(), &x)
		for begun := false; !begun; time.Sleep(time.Millisecond) { // until its match has a standby: then the lobby is told
			for _, o := range w.alive() {
				for _, m := range o.Node.host.All() {
					r, ok := o.router.Record(m.ID())
					begun = begun || ok && r.Standby != ""
				}
			}
		}
		for _, o := range w.alive() {
			if o != n {
				w.pause(o, true)
			}
		}
		time.Sleep(4 * time.Second)
		for _, o := range w.nodes {
			w.pause(o, false)
		}
		var i TicketInfo
		for i.State != "assigned" && ctx.Err() == nil {
			a = n.call(ctx, "GET", "/v1/tickets/"+x.ID+"?wait=1s", "", "")
			_ = json.Unmarshal(a.Body.Bytes(), &i)
		}
		time.Sleep(time.Second)
		if a = n.call(ctx, "GET", "/v1/matches/"+i.Assignment.Match, "", ""); !strings.Contains(a.Body.String(), `"state":"waiting"`) {
			w.fail("assigned to a match that is over: %s", a.Body)
		}
	})
}

// Nodes that start while they are cut off from the cluster, and find only each other, wait before they found a lobby.
// Their seeds may be retired, so they do in the end, and its tickets are merged when the partition heals.
func TestNewcomersWaitForTheCluster(t *testing.T) {
	simulate(t, 1, func(w *simWorld) {
		w.grow(3)
		if !w.eventually(5*time.Second, func() bool { return w.lobbyOwner() != nil }) {
			w.fail("there is no lobby")
		}
		old := w.alive()
		groups := [][]*simnet.Host{nil, {w.net.Host("n4"), w.net.Host("n5")}}
		for _, n := range old {
			groups[0] = append(groups[0], n.host)
		}
		w.net.Partition(groups...)
		a, b := w.add(), w.add()
		if !w.eventually(30*time.Second, func() bool { return len(a.peers.Others()) == 1 && len(b.peers.Others()) == 1 }) {
			w.fail("the new nodes do not find each other")
		}
		if time.Sleep(5 * time.Second); a.lobby.Status().Generation+b.lobby.Status().Generation > 0 {
			w.fail("the new nodes have a lobby of their own at once")
		}
		time.Sleep(10 * time.Second)
		tickets := slices.Concat(w.addTickets("new", a, b), w.addTickets("old", old...))
		w.net.Heal()
		w.eventually(lobbyBack, func() bool { return w.oneLobby() == nil })
		w.wantTickets(b, tickets)
	})
}
