package cluster_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/players/matchmaker"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// ticketOf reads a ticket from an answer.
func ticketOf(t *testing.T, a nodetest.Answer) (x cluster.TicketInfo) {
	t.Helper()
	if err := json.Unmarshal(a.Body, &x); err != nil || a.Status != 200 {
		t.Fatalf("status %d %s: %v", a.Status, a.Body, err)
	}
	return x
}

// assigned waits until a ticket has a match, and returns that.
func assigned(t *testing.T, n *cluster.Node, id string) (x *cluster.TicketAssignment) {
	t.Helper()
	nodetest.Eventually(t, "ticket "+id+" has a match", func() bool {
		got := ticketOf(t, nodetest.Insist(t, "GET", n.AdminURL()+"/v1/tickets/"+id+"?wait=9s", ""))
		if got.State == "expired" {
			t.Fatalf("%+v", got)
		}
		x = got.Assignment
		return x != nil
	})
	return x
}

// Any node takes a ticket of any queue, and any other one tells of it; the players play where the ticket says.
func TestTicketsOnAnyNode(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 3, nil)
	var ids []string
	for i := range 3 {
		body := fmt.Sprintf(`{"queue":"trio","game":"tag","size":3,"players":[{"id":"p%d","latency_ms":{"eu":30}}]}`, i)
		if i == 2 { // the third would complete the match
			a := nodetest.Insist(t, "POST", nodes[2].AdminURL()+"/v1/tickets", strings.Replace(body, "p2", "p0", 1))
			nodetest.WantProblem(t, a, 409)
			if !strings.Contains(string(a.Body), "player-busy") || !strings.Contains(string(a.Body), ids[0]) {
				t.Errorf("busy: %s", a.Body)
			}
			nodetest.WantProblem(t, nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/tickets", `{"queue":"other","size":2,"players":[{"id":"p1"}]}`), 409)
			e := nodetest.Insist(t, "GET", nodes[0].AdminURL()+"/v1/tickets/"+ids[1]+"/explain", "")
			if !strings.Contains(string(e.Body), `"candidates":1`) {
				t.Errorf("explain: %s", e.Body)
			}
		}
		var again string
		for range 2 { // the same key gives the same ticket, on another node too
			a := nodetest.Insist(t, "POST", nodes[(i+len(again))%3].AdminURL()+"/v1/tickets", body, "Idempotency-Key", fmt.Sprint("k", i))
			if a.Status != 201 {
				t.Fatalf("%d %s", a.Status, a.Body)
			}
			id := a.Field(t, "ticket_id")
			if again != "" && id != again {
				t.Errorf("key k%d: %s and %s", i, again, id)
			}
			again = id
			if i == 2 {
				break
			}
		}
		ids = append(ids, again)
	}
	match := ""
	for i, id := range ids {
		x := assigned(t, nodes[(i+1)%3], id)
		if match != "" && x.Match != match {
			t.Fatalf("ticket %+v", x)
		}
		match = x.Match
		nodetest.Join(t, x.URL, x.Tokens[fmt.Sprintf("p%d", i)]).Welcomed()
	}
	nodetest.WantProblem(t, nodetest.Insist(t, "DELETE", nodes[0].AdminURL()+"/v1/tickets/"+ids[0], ""), 409)
	nodetest.WantProblem(t, nodetest.Insist(t, "GET", nodes[0].AdminURL()+"/v1/tickets/nonsense", ""), 404)

	// Who has a match may look for the next one, and may think better of it.
	var a nodetest.Answer
	nodetest.Eventually(t, "released", func() bool {
		a = nodetest.Insist(t, "POST", nodes[1].AdminURL()+"/v1/tickets", `{"queue":"trio","game":"tag","size":3,"players":[{"id":"p0"}]}`, "Idempotency-Key", "next")
		return a.Status == 201
	})
	id := a.Field(t, "ticket_id")
	finish(t, "DELETE", nodes[2].AdminURL()+"/v1/tickets/"+id, "", 204)
	nodetest.WantProblem(t, nodetest.Insist(t, "GET", nodes[1].AdminURL()+"/v1/tickets/"+id, ""), 404)
}

// A match that somebody has left asks by itself, and a ticket for it fills their seat.
func TestBackfill(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nil)
	nodetest.Inside(n).Lobby.HoldSeats(0) // who is assigned and does not come loses their seat at once
	ask := func(player string) (id string) {
		t.Helper()
		return nodetest.Insist(t, "POST", n.AdminURL()+"/v1/tickets", `{"queue":"duel","game":"tag","size":2,"players":[{"id":"`+player+`"}]}`,
			"Idempotency-Key", player).Field(t, "ticket_id")
	}
	a, b := ask("a"), ask("b")
	first := assigned(t, n, a)
	nodetest.Join(t, first.URL, first.Tokens["a"]).Welcomed()
	if assigned(t, n, b).Match != first.Match {
		t.Fatal("two matches")
	}
	// b never comes, so c gets that seat.
	third := assigned(t, n, ask("c"))
	if third.Match != first.Match {
		t.Errorf("c is in match %s, want %s", third.Match, first.Match)
	}
	nodetest.Join(t, third.URL, third.Tokens["c"]).Welcomed()
	d := nodetest.Insist(t, "GET", n.AdminURL()+"/v1/tickets/"+ask("d")+"?wait=1200ms", "") // matches ask every second
	if x := ticketOf(t, d); x.Assignment != nil {
		t.Errorf("d got a seat in a full match: %+v", x.Assignment)
	}
}

// Rules are read anew as a whole or not at all; what is wrong is named with its line.
func TestReloadRules(t *testing.T) {
	file := filepath.Join(t.TempDir(), "queues.json")
	write := func(s string) {
		if err := os.WriteFile(file, []byte(s), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(`{"queues":{"duel":{"size":2}}}`)
	n := nodetest.Start(t, func(c *cluster.Config) { c.Queues = file })
	if got := n.Queues().For("duel").Size; got != 2 {
		t.Errorf("size %d", got)
	}
	write("{\"queues\":{\n\"duel\":{\n\"size\":-3}}}")
	var line *matchmaker.LineError
	if err := n.Reload(); !errors.As(err, &line) || line.Line != 3 || !strings.Contains(err.Error(), "3") {
		t.Errorf("bad rules: %v", err)
	}
	if got := n.Queues().For("duel").Size; got != 2 {
		t.Errorf("size %d after an error", got)
	}
	write(`{"queues":{"duel":{"size":3}}}`)
	if err := n.Reload(); err != nil || n.Queues().For("duel").Size != 3 {
		t.Errorf("good rules: %v", err)
	}
	if _, err := cluster.Start(cluster.Config{Games: nodetest.Games(), Queues: filepath.Join(t.TempDir(), "none")}); err == nil {
		t.Error("a node starts without its rules")
	}
}
