package sim

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// ticket returns the status with which a node answers a question for a ticket within some time.
func ticket(n *simtest.Node, id string, limit time.Duration) int {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return n.Call(ctx, "GET", "/v1/tickets/"+id, "", "").Code
}

// wantTickets fails unless a node knows all of some tickets within a while.
func wantTickets(w *simtest.World, n *simtest.Node, ids []string) {
	for i, id := range ids {
		code := 503
		for end := time.Now().Add(20 * time.Second); code == 503 && time.Now().Before(end); {
			code = ticket(n, id, time.Second)
		}
		if code != 200 {
			w.Fail("ticket %d: %d", i, code)
		}
	}
}

// A node that ends before anybody has a link to it does not hold up the first lobby.
func TestSimFirstLobbyAfterAnEarlyEnd(t *testing.T) {
	simtest.Seeds(t, 1, func(w *simtest.World) {
		w.Grow(3)
		w.Kill(w.Nodes[2])
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if !w.Eventually(10*time.Second, func() bool {
			return w.Nodes[0].Call(ctx, "POST", "/v1/tickets",
				`{"queue":"q","game":"ledger","size":2,"players":[{"id":"p"}]}`, "").Code == 201
		}) {
			w.Fail("no lobby takes a ticket")
		}
	})
}

// The leader is killed while another voter leaves gracefully: no ticket goes with them.
func TestSimLeaveWhileTheLeaderDies(t *testing.T) {
	for _, after := range []time.Duration{0, 20 * time.Millisecond, 300 * time.Millisecond} {
		t.Run(after.String(), func(t *testing.T) {
			simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
				w.Grow(3)
				nodes := byRole(w)
				tickets := w.AddTickets("p", nodes...)
				w.Stop(nodes[1], 30*time.Second)
				time.Sleep(after)
				w.Kill(nodes[0])
				wantTickets(w, nodes[2], tickets)
			})
		})
	}
}

// Deploys lose no ticket and no key, and need no recovery, even if the nodes that stay stall for seconds.
func TestSimDeploysKeepTheLobby(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-sim")
	}
	type step struct{ add, stop int } // the oldest nodes are stopped together
	for name, steps := range map[string][]step{
		"scaling":    {{1, 0}, {2, 0}, {2, 0}, {0, 3}, {0, 1}},
		"one by one": {{1, 0}, {1, 1}, {1, 1}, {1, 1}},
		"rolling":    {{3, 0}, {1, 1}, {1, 1}, {1, 1}},
		"blue-green": {{3, 0}, {3, 3}, {3, 3}},
		"large":      {{6, 0}, {2, 6}},
	} {
		for _, stall := range []time.Duration{0, 2 * time.Second, 9 * time.Second} {
			t.Run(fmt.Sprint(name, ", stall ", stall), func(t *testing.T) {
				if stall > 2*time.Second && testing.Short() {
					t.Skip("long")
				}
				simtest.Seeds(t, 1, func(w *simtest.World) {
					var tickets []string
					keys := map[string]string{}
					for i, s := range steps {
						w.Grow(s.add)
						nodes := w.Alive()
						tickets = append(tickets, w.AddTickets(fmt.Sprint("p", i, "-"), nodes...)...)
						keys[fmt.Sprint(i)] = keyed(w, nodes[0], fmt.Sprint(i), time.Second)
						if s.stop == 0 {
							continue
						}
						stalled := nodes[s.stop:min(len(nodes), s.stop+2)]
						for _, n := range stalled {
							w.Pause(n, stall > 0)
						}
						for _, n := range nodes[:s.stop] {
							w.Stop(n, 30*time.Second)
						}
						time.Sleep(stall)
						for _, n := range stalled {
							w.Pause(n, false)
						}
						w.Stopping.Wait()
						w.Eventually(20*time.Second, func() bool { return w.Agree() == nil })
					}
					last := w.Alive()[0]
					wantTickets(w, last, tickets)
					// whether the match itself survives is the business of failover's tests
					for key, match := range keys {
						a := last.Call(context.Background(), "POST", "/v1/matches", "{}", key)
						if match == "" || a.Code != http.StatusGone && !strings.Contains(a.Body.String(), match) {
							w.Fail("key %s made %s, now: %d %s", key, match, a.Code, a.Body)
						}
					}
					if recovered(w) {
						w.Fail("the lobby needed a recovery")
					}
				})
			})
		}
	}
}
