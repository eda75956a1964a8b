package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// adminCall makes a request to a simulated node's admin API, and returns the status and the body.
func adminCall(n *simtest.Node, method, path, body string) (int, string) {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	r := n.Call(ctx, method, path, body, "")
	return r.Code, r.Body.String()
}

const oneTicket = `{"queue":"q","game":"ledger","size":4,"players":[{"id":"p1"}]}`

// Two of three hosts are lost. The last node says why matchmaking is down, stays ready, and recovers with one call.
func TestSimOperatorRestoresTheQuorum(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Grow(3)
		n := w.Nodes[0]
		want := func(available bool, reachable, voters int) (s lobbyStatus) {
			_, body := adminCall(n, "GET", "/v1/lobby", "")
			if json.Unmarshal([]byte(body), &s) != nil || s.Available != available || s.Reachable != reachable ||
				len(s.Voters) != voters {
				w.Fail("want available %v with %d of %d voters: %s", available, reachable, voters, body)
			}
			_, metrics := adminCall(n, "GET", "/metrics", "")
			for _, line := range []string{
				fmt.Sprint("overtime_lobby_available ", map[bool]int{true: 1}[available]), "overtime_ready 1",
				fmt.Sprint(`overtime_lobby_voters{state="unreachable"} `, voters-reachable),
			} {
				if !strings.Contains(metrics, "\n"+line+"\n") {
					w.Fail("the metrics lack %q", line)
				}
			}
			return s
		}
		time.Sleep(5 * time.Second)
		want(true, 3, 3)
		if _, body := adminCall(n, "POST", "/v1/lobby/remove-dead-nodes", ""); !strings.Contains(body, `"removed":[]`) {
			w.Fail("removing nodes from a healthy cluster: %s", body)
		}
		var ticket struct {
			ID string `json:"ticket_id"`
		}
		_, body := adminCall(n, "POST", "/v1/tickets", oneTicket)
		_ = json.Unmarshal([]byte(body), &ticket)
		time.Sleep(time.Second)

		for _, lost := range w.Nodes[1:] {
			lost.Machine.Isolate()
			w.Kill(lost)
		}
		time.Sleep(90 * time.Second) // membership has forgotten them
		s := want(false, 1, 3)
		status, body := adminCall(n, "GET", "/v1/tickets/"+ticket.ID, "")
		if !strings.Contains(s.Cause, "quorum") || status != http.StatusServiceUnavailable ||
			!strings.Contains(body, s.Cause) {
			w.Fail("the cause is %q, and a ticket gets %d %s", s.Cause, status, body)
		}

		_, body = adminCall(n, "POST", "/v1/lobby/remove-dead-nodes", "")
		if !strings.Contains(body, w.Nodes[1].ID) || !strings.Contains(body, w.Nodes[2].ID) {
			w.Fail("removed: %s", body)
		}
		time.Sleep(2 * time.Second)
		want(true, 1, 1)
		if status, body := adminCall(n, "GET", "/v1/tickets/"+ticket.ID, ""); status != http.StatusOK {
			w.Fail("the ticket after the recovery: %d %s", status, body)
		}
	})
}

// lobbyStatus is the response to GET /v1/lobby.
type lobbyStatus struct {
	Available     bool
	Cause, Leader string
	Voters        []string
	Reachable     int
	Generation    uint64
}
