package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/results"

	"github.com/overtime-server/overtime/game/loop"
)

// read decodes what a node answers.
func read[T any](t *testing.T, n *Node, path string) (out T) {
	t.Helper()
	a := insist(t, "GET", n.AdminURL()+path, "")
	if err := json.Unmarshal(a.body, &out); err != nil || a.status != 200 {
		t.Fatalf("%s: %d %s: %v", path, a.status, a.body, err)
	}
	return out
}

type deliveries struct{ Deliveries []results.Delivery }

type queues struct{ Queues []controller.QueueInfo }

// Any node lists who waits for a match anywhere, without secrets, and which results were not taken, with the reason.
func TestWhatWaitsIsListed(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "hook")
	if err := os.WriteFile(secret, []byte(hookSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	nodes := startCluster(t, 3, func(_ int, c *Config) {
		c.Data = t.TempDir()
		c.Webhook = Webhook{URL: "http://game.example/", SecretFile: secret, transport: transport(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 410, Body: io.NopCloser(bytes.NewReader(nil))}, nil
		})}
	})
	var tickets []string
	for i := range 3 {
		body := fmt.Sprintf(`{"queue":"a/b","game":"tag","size":9,"players":[{"id":"p%d"},{"id":"q%d"}]}`, i, i)
		tickets = append(tickets, insist(t, "POST", nodes[i].AdminURL()+"/v1/tickets", body, "Idempotency-Key", fmt.Sprint(i)).field(t, "ticket_id"))
	}
	match := insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`).field(t, "match_id")
	wantStatus(t, insist(t, "POST", nodes[1].AdminURL()+"/v1/matches/"+match+"/end", `{"result":1}`), 200)

	for _, n := range nodes {
		waiting := read[queues](t, n, "/v1/queues").Queues
		if len(waiting) != 1 || waiting[0].Queue != "a/b" || waiting[0].Waiting != 3 || waiting[0].Players != 6 {
			t.Errorf("queues %+v", waiting)
		}
		var got []string
		for next, pages := "", 0; pages == 0 || next != "" && pages < 9; pages++ {
			page := read[ticketList](t, n, "/v1/tickets?queue=a%2Fb&limit=2&after="+next)
			for _, x := range page.Tickets {
				got = append(got, x.ID)
			}
			next = page.Next
		}
		if !slices.Equal(got, tickets) {
			t.Errorf("tickets %v, want %v", got, tickets)
		}
		var d deliveries
		eventually(t, "the failed delivery is listed", func() bool {
			d = read[deliveries](t, n, "/v1/deliveries")
			return len(d.Deliveries) == 1
		})
		if x := d.Deliveries[0]; x.Match != match || x.Reason != "410 Gone" || x.Tries < 1 || x.Node == "" {
			t.Errorf("delivery %+v", x)
		}
	}
	wantProblem(t, do(t, "GET", nodes[0].AdminURL()+"/v1/tickets", ""), 400)
	wantProblem(t, do(t, "GET", nodes[0].AdminURL()+"/v1/tickets?queue=a&after=99999999999999999999", ""), 400)
}

// One match shows who is in it and how long its ticks take; a brief list leaves out what is long.
func TestOperatorSeesWhoPlays(t *testing.T) {
	t.Parallel()
	n := startNode(t, nil)
	match := do(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"arena"}`).field(t, "match_id")
	enter(t, n, match, "ann")
	eventually(t, "the match shows its player", func() bool {
		m := show(t, n, match)
		return slices.Equal(m.Roster, []loop.Participant{{ID: "ann", Online: true}}) && m.TickMS > 0 && m.TickMaxMS >= m.TickMS
	})
	if a := do(t, "GET", n.AdminURL()+"/v1/matches", ""); strings.Contains(string(a.body), "roster") || !strings.Contains(string(a.body), `"scores":[{`) {
		t.Errorf("list: %s", a.body)
	}
	if a := do(t, "GET", n.AdminURL()+"/v1/matches?brief=true", ""); !strings.Contains(string(a.body), `"scores":[]`) {
		t.Errorf("brief list: %s", a.body)
	}
	if a := do(t, "GET", n.AdminURL()+"/v1/queues", ""); string(a.body) != `{"queues":[]}` {
		t.Errorf("queues: %s", a.body)
	}
	wantStatus(t, do(t, "POST", n.AdminURL()+"/v1/matches/"+match+"/end", `{"result":1}`), 200)
	if a := do(t, "GET", n.AdminURL()+"/v1/matches/"+match, ""); strings.Contains(string(a.body), "tick_ms") || strings.Contains(string(a.body), "roster") {
		t.Errorf("a match that is over: %s", a.body)
	}
}
