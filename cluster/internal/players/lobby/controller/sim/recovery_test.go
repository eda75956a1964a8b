package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/peers"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// keyed repeats a creation with a key until it succeeds, and returns its match, or "" after the limit.
func keyed(w *simtest.World, n *simtest.Node, key string, limit time.Duration) string {
	var out struct {
		ID string `json:"match_id"`
	}
	w.Eventually(limit, func() bool {
		a := n.Call(context.Background(), "POST", "/v1/matches", "{}", key)
		return a.Code < 300 && json.Unmarshal(a.Body.Bytes(), &out) == nil
	})
	return out.ID
}

// Two of three hosts lose power and are replaced. The lobby is back with its tickets, also if the survivor is
// restarted.
func TestSimReplacedHosts(t *testing.T) {
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprint("survivor restarted ", restart), func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Grow(3)
				nodes := byRole(w)
				tickets := w.AddTickets("p", nodes...)
				time.Sleep(time.Second)
				w.LoseHost(nodes[0])
				w.LoseHost(nodes[1])
				time.Sleep(time.Minute)
				n := w.Add()
				w.Add()
				if restart {
					w.Stop(nodes[2], 30*time.Second)
				}
				if keyed(w, n, "key", simtest.LobbyBack) == "" {
					w.Fail("no lobby: %v", w.OneLobby())
				}
				wantTickets(w, n, tickets)
			})
		})
	}
}

// Two of three hosts are lost, and the last voter is replaced by way of two other nodes. No ticket is lost.
func TestSimLastVoterStops(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		nodes := byRole(w)
		n, tickets := nodes[2], w.AddTickets("p", nodes...)
		time.Sleep(time.Second)
		w.LoseHost(nodes[0])
		w.LoseHost(nodes[1])
		for range 2 {
			next := w.Add()
			w.Stop(n, 8*time.Second)
			w.Stopping.Wait()
			n = next
		}
		if _, err := n.Lobby.RemoveDead(context.Background()); err != nil || w.Log.Has("was not handed over") {
			w.Fail("remove dead nodes: %v; or a stop has given up", err)
		}
		wantTickets(w, n, tickets)
	})
}

// A cluster that stops as a whole needs no recovery, however long its nodes take for the rest of their stops.
func TestSimClusterStopIsNoRecovery(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			delay := time.Duration(w.Started) * 4 * time.Second
			nodetest.Env(c).Moved = func() { time.Sleep(delay) }
		}
		w.Grow(3)
		for _, n := range byRole(w) {
			w.Stop(n, 30*time.Second)
		}
		if w.Stopping.Wait(); recovered(w) {
			w.Fail("the lobby was recovered")
		}
	})
}

// The tickets of a durable single node carry over when it becomes one of three, and only that once.
func TestSimGrowingKeepsTickets(t *testing.T) {
	simtest.SingleNode(t, 1, func(w *simtest.DiskWorld) {
		n := w.Boot("")
		tickets := w.AddTickets("p", n)
		data := w.ShutDown(0, n)[0]
		w.Single = false
		nodes := w.BootCluster("", data, "")
		wantTickets(w.World, nodes[2], tickets)
		if status, _ := w.Call(nodes[0], "DELETE", "/v1/tickets/"+tickets[0], "", ""); status != 204 {
			w.Fail("cancel: %d", status)
		}
		n = w.BootCluster(w.ShutDown(0, nodes...)...)[0]
		if code := ticket(n, tickets[0], 10*time.Second); code != 404 {
			w.Fail("the cancelled ticket after a restart of the cluster: %d", code)
		}
	})
}

// Without a quorum a node stays ready, says why matchmaking is down, and waits for an operator if it was told to.
func TestSimOperatorRemovesDeadNodes(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.NoForcedRecovery = true }
		w.Grow(3)
		nodes := byRole(w)
		n, tickets := nodes[2], w.AddTickets("p", nodes...)
		time.Sleep(time.Second)
		w.LoseHost(nodes[0])
		w.LoseHost(nodes[1])
		time.Sleep(peers.MajorityMemory + time.Minute)
		const cause = "no quorum (1 of 3 voters reachable)"
		began, a := time.Now(), n.Call(context.Background(), "GET", "/v1/tickets/"+tickets[0], "", "")
		if a.Code != 503 || a.Header().Get("Retry-After") == "" || time.Since(began) > 2*time.Second ||
			!strings.Contains(a.Body.String(), `"detail":"matchmaking is unavailable: `+cause+`"`) {
			w.Fail("after %v: %d %s", time.Since(began), a.Code, a.Body)
		}
		if !w.Log.Has(cause) || n.Unready() != nil {
			w.Fail("the cause is not logged, or the node is not ready: %v", n.Unready())
		}
		if removed, err := n.Lobby.RemoveDead(context.Background()); len(removed) != 2 {
			w.Fail("removed %v: %v", removed, err)
		}
		wantTickets(w, n, tickets)
	})
}

// A node is cut off for longer than every timeout, and founds a lobby of its own. After healing there is one lobby with
// the keys and tickets of both, and a ticket that was cancelled meanwhile does not come back.
func TestSimLongPartitionHeals(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates 11 minutes")
	}
	queues := writeQueues(t, `{"queues":{"*":{"timeout":"1h"}}}`)
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Queues = queues }
		w.Grow(3)
		nodes := byRole(w)
		most, alone := nodes[0], nodes[2]
		before := w.AddTickets("before", nodes...)
		w.Partition(alone.ID)
		time.Sleep(11 * time.Minute)
		keys := map[string]string{"most": keyed(w, most, "most", time.Second), "alone": keyed(w, alone, "alone",
			time.Second)}
		tickets := slices.Concat(before[1:], w.AddTickets("most", most), w.AddTickets("alone", alone))
		if a := most.Call(context.Background(), "DELETE", "/v1/tickets/"+before[0], "", ""); a.Code != 204 {
			w.Fail("cancel: %d %s", a.Code, a.Body)
		}
		w.Net.Heal()
		w.Eventually(simtest.LobbyBack, func() bool { return w.OneLobby() == nil })
		keys["after"] = keyed(w, alone, "after", time.Second)
		for _, n := range nodes {
			for key, want := range keys {
				if got := keyed(w, n, key, 5*time.Second); got != want || got == "" {
					w.Fail("%s: key %s made %q, now %q", n.Name, key, want, got)
				}
			}
			wantTickets(w, n, tickets)
			if code := ticket(n, before[0], time.Second); code != http.StatusNotFound {
				w.Fail("%s: the cancelled ticket is back: %d", n.Name, code)
			}
		}
	})
}

// Addresses in --join at which no node runs any more do not keep the others from having a lobby.
func TestSimRetiredSeeds(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			c.Join = nil
			for _, name := range []string{"n1", "n2", "n3", "retired1", "retired2", "retired3"} {
				h := w.Net.Host(name)
				if c.Join = append(c.Join, h.Addr(simnet.GossipPort)); name[0] == 'r' {
					h.Isolate()
				}
			}
		}
		w.Add()
		w.Add()
		if keyed(w, w.Add(), "key", simtest.LobbyBack) == "" {
			w.Fail("no lobby: %v", w.OneLobby())
		}
	})
}

// longFault is a fault of the schedule that outlasts some timeouts of the lobby, or all of them.
func longFault(w *simtest.World) string {
	f := simtest.Faults[w.Rand.IntN(len(simtest.Faults))]
	mend := f.Do(w)
	if mend == nil {
		return "none"
	}
	length := []time.Duration{20 * time.Second, 90 * time.Second, peers.MajorityMemory + time.Minute}[w.Rand.IntN(3)]
	names := w.Trouble(3*time.Second, "kill", "stop") // which ends by healing the network
	mend()
	if mend = f.Do(w); mend != nil {
		time.Sleep(length)
		mend()
	}
	return fmt.Sprint(f.Name, " for ", length, " after ", names)
}

// TestSimLongFaults: after faults that outlast every timeout, one lobby serves with every ticket that was accepted.
func TestSimLongFaults(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates up to half an hour")
	}
	queues := writeQueues(t, `{"queues":{"*":{"timeout":"24h"}}}`)
	simtest.Share(t, 1, 10, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) { c.Queues = queues }
		w.Grow(5)
		var tickets, names []string
		for i := range 3 {
			if !w.Eventually(simtest.LobbyBack, func() bool { return w.OneLobby() == nil }) {
				w.Fail("after %v: %v", names, w.OneLobby())
				return
			}
			tickets = append(tickets, w.AddTickets(fmt.Sprint("p", i, "-"), w.Alive()...)...)
			time.Sleep(time.Second)
			names = append(names, longFault(w))
		}
		w.Eventually(simtest.LobbyBack, func() bool { return w.OneLobby() == nil })
		wantTickets(w, w.Alive()[0], tickets)
		t.Log(names)
	})
}

// ticketOp is a request about one of a few tickets that never find a match.
type ticketOp struct {
	method string
	ticket int
}

// ticketModel: a ticket is there from its creation until its deletion, which a retry of the creation does not undo. The
// output is the status; after 503 a creation or deletion may or may not have happened, at any later time.
var ticketModel = porcupine.Model{
	Partition: func(h []porcupine.Operation) [][]porcupine.Operation {
		var parts [][]porcupine.Operation
		for _, o := range h {
			i := o.Input.(ticketOp).ticket
			parts = append(parts, make([][]porcupine.Operation, max(0, i+1-len(parts)))...)
			parts[i] = append(parts[i], o)
		}
		return parts
	},
	Init: func() any { return "none" },
	Step: func(state, in, out any) (bool, any) {
		there, status := state == "waiting", out.(int)
		switch in.(ticketOp).method {
		case "POST":
			if state == "none" {
				state = "waiting"
			}
			return status == 201 || status == 503, state
		case "DELETE":
			if there {
				state = "cancelled"
			}
			return status == 503 || there && status == 204 || !there && status == 404, state
		}
		return there && status == 200 || !there && status == 404, state
	},
}

// TestSimTicketsLinearizable: whatever breaks, a history without a recovery is linearizable.
func TestSimTicketsLinearizable(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	simtest.Share(t, 2, ticketShare, func(w *simtest.World) {
		w.Grow(5)
		byRole(w)
		var mu sync.Mutex
		var history []porcupine.Operation
		var all sync.WaitGroup
		end := time.Now().Add(25 * time.Second)
		for client := range 4 {
			rng := w.Fork()
			all.Go(func() {
				for ; time.Now().Before(end); time.Sleep(time.Duration(rng.Int64N(int64(100 * time.Millisecond)))) {
					op := ticketOp{[]string{"POST", "DELETE", "GET", "GET"}[rng.IntN(4)],
						int(time.Since(w.Began) / keyTime)}
					key, uri, body := fmt.Sprint("k", op.ticket), "/v1/tickets", ""
					if op.method == "POST" {
						body = `{"queue":"q","size":255,"players":[{"id":"` + key + `"}]}`
					} else {
						uri += "/" + lobby.TicketID("q", key, "")
					}
					ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
					o := porcupine.Operation{ClientId: client, Input: op, Call: int64(time.Since(w.Began))}
					status := w.AnyNode(rng).Call(ctx, op.method, uri, body, key).Code
					cancel()
					if o.Output, o.Return = status, int64(time.Since(w.Began)); status == 503 {
						o.Return = int64(time.Hour)
					}
					if mu.Lock(); status != 429 && (status != 503 || op.method != "GET") {
						history = append(history, o)
					}
					mu.Unlock()
				}
			})
		}
		names := w.Chaos(20 * time.Second)
		all.Wait()
		if !recovered(w) && !porcupine.CheckOperations(ticketModel, history) || len(history) < 20 {
			w.Fail("not linearizable, or too short: %v", history)
		}
		t.Log(len(history), "operations, recovered", recovered(w), names)
	})
}
