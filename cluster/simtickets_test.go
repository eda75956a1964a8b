package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

// addTickets adds ten tickets through some nodes, which wait for more players than there are.
func (w *simWorld) addTickets(prefix string, through ...*simNode) (ids []string) {
	w.t.Helper()
	for i := range 10 {
		var x createdTicket
		body := fmt.Sprintf(`{"queue":"q","game":"ledger","size":255,"players":[{"id":"%s%d"}]}`, prefix, i)
		a := through[i%len(through)].call(context.Background(), "POST", "/v1/tickets", body, fmt.Sprint(prefix, i))
		if a.Code != 201 || json.Unmarshal(a.Body.Bytes(), &x) != nil {
			w.t.Fatalf("%d %s", a.Code, a.Body)
		}
		ids = append(ids, x.ID)
	}
	return ids
}

// ticket returns the status with which a node answers a question for a ticket within some time.
func (n *simNode) ticket(id string, limit time.Duration) int {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return n.call(ctx, "GET", "/v1/tickets/"+id, "", "").Code
}

// wantTickets fails unless a node knows all of some tickets within a while.
func (w *simWorld) wantTickets(n *simNode, ids []string) {
	for i, id := range ids {
		code := 503
		for end := time.Now().Add(20 * time.Second); code == 503 && time.Now().Before(end); {
			code = n.ticket(id, time.Second)
		}
		if code != 200 {
			w.fail("ticket %d: %d", i, code)
		}
	}
}

// A node that ends before anybody has a link to it does not hold up the first lobby.
func TestFirstLobbyAfterAnEarlyEnd(t *testing.T) {
	seeds(t, 1, func(w *simWorld) {
		w.grow(3)
		w.kill(w.nodes[2])
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if !w.eventually(10*time.Second, func() bool {
			return w.nodes[0].call(ctx, "POST", "/v1/tickets", `{"queue":"q","game":"ledger","size":2,"players":[{"id":"p"}]}`, "").Code == 201
		}) {
			w.fail("no lobby takes a ticket")
		}
	})
}

// The leader is killed while another voter leaves gracefully: no ticket goes with them.
func TestLeaveWhileTheLeaderDies(t *testing.T) {
	for _, after := range []time.Duration{0, 20 * time.Millisecond, 300 * time.Millisecond} {
		t.Run(after.String(), func(t *testing.T) {
			simulate(t, *simSeed, func(w *simWorld) {
				w.grow(3)
				nodes := w.byRole()
				tickets := w.addTickets("p", nodes...)
				w.stop(nodes[1], 30*time.Second)
				time.Sleep(after)
				w.kill(nodes[0])
				w.wantTickets(nodes[2], tickets)
			})
		})
	}
}

// Deploys lose no ticket and no key, and need no recovery, even if the nodes that stay stall for seconds.
func TestDeploysKeepTheLobby(t *testing.T) {
	if testing.Short() {
		t.Skip("long simulation: make test-long")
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
				seeds(t, 1, func(w *simWorld) {
					var tickets []string
					keys := map[string]string{}
					for i, s := range steps {
						w.grow(s.add)
						nodes := w.alive()
						tickets = append(tickets, w.addTickets(fmt.Sprint("p", i, "-"), nodes...)...)
						keys[fmt.Sprint(i)] = w.keyed(nodes[0], fmt.Sprint(i), time.Second)
						if s.stop == 0 {
							continue
						}
						stalled := nodes[s.stop:min(len(nodes), s.stop+2)]
						for _, n := range stalled {
							w.pause(n, stall > 0)
						}
						for _, n := range nodes[:s.stop] {
							w.stop(n, 30*time.Second)
						}
						time.Sleep(stall)
						for _, n := range stalled {
							w.pause(n, false)
						}
						w.quiet.Wait()
						w.eventually(20*time.Second, func() bool { return w.agree() == nil })
					}
					last := w.alive()[0]
					w.wantTickets(last, tickets)
					for key, match := range keys { // whether the match itself survives is the business of failover's tests
						a := last.call(context.Background(), "POST", "/v1/matches", "{}", key)
						if match == "" || a.Code != http.StatusGone && !strings.Contains(a.Body.String(), match) {
							w.fail("key %s made %s, now: %d %s", key, match, a.Code, a.Body)
						}
					}
					if w.recovered() {
						w.fail("the lobby needed a recovery")
					}
				})
			})
		}
	}
}
