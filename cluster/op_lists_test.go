package cluster_test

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

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/players/lobby/controller"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game/loop"
)

// read decodes what a node answers.
func read[T any](t *testing.T, n *cluster.Node, path string) (out T) {
	t.Helper()
	a := nodetest.Insist(t, "GET", n.AdminURL()+path, "")
	if err := json.Unmarshal(a.Body, &out); err != nil || a.Status != 200 {
		t.Fatalf("%s: %d %s: %v", path, a.Status, a.Body, err)
	}
	return out
}

type deliveries struct{ Deliveries []results.Delivery }

type queues struct{ Queues []controller.QueueInfo }

// Any node lists who waits for a match anywhere, without secrets, and which results were not taken, with the reason.
func TestWhatWaitsIsListed(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "hook")
	if err := os.WriteFile(secret, []byte(nodetest.HookSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	nodes := nodetest.StartCluster(t, 3, func(_ int, c *cluster.Config) {
		c.Data = t.TempDir()
		c.Webhook = cluster.Webhook{URL: "http://game.example/", SecretFile: secret}
		nodetest.Env(c).Webhook = nodetest.Transport(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 410, Body: io.NopCloser(bytes.NewReader(nil))}, nil
		})
	})
	var tickets []string
	for i := range 3 {
		body := fmt.Sprintf(`{"queue":"a/b","game":"tag","size":9,"players":[{"id":"p%d"},{"id":"q%d"}]}`, i, i)
		tickets = append(tickets, nodetest.Insist(t, "POST", nodes[i].AdminURL()+"/v1/tickets", body, "Idempotency-Key", fmt.Sprint(i)).Field(t, "ticket_id"))
	}
	match := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`).Field(t, "match_id")
	wantStatus(t, nodetest.Insist(t, "POST", nodes[1].AdminURL()+"/v1/matches/"+match+"/end", `{"result":1}`), 200)

	for _, n := range nodes {
		waiting := read[queues](t, n, "/v1/queues").Queues
		if len(waiting) != 1 || waiting[0].Queue != "a/b" || waiting[0].Waiting != 3 || waiting[0].Players != 6 {
			t.Errorf("queues %+v", waiting)
		}
		var got []string
		for next, pages := "", 0; pages == 0 || next != "" && pages < 9; pages++ {
			page := read[cluster.TicketList](t, n, "/v1/tickets?queue=a%2Fb&limit=2&after="+next)
			for _, x := range page.Tickets {
				got = append(got, x.ID)
			}
			next = page.Next
		}
		if !slices.Equal(got, tickets) {
			t.Errorf("tickets %v, want %v", got, tickets)
		}
		var d deliveries
		nodetest.Eventually(t, "the failed delivery is listed", func() bool {
			d = read[deliveries](t, n, "/v1/deliveries")
			return len(d.Deliveries) == 1
		})
		if x := d.Deliveries[0]; x.Match != match || x.Reason != "410 Gone" || x.Tries < 1 || x.Node == "" {
			t.Errorf("delivery %+v", x)
		}
	}
	nodetest.WantProblem(t, nodetest.Do(t, "GET", nodes[0].AdminURL()+"/v1/tickets", ""), 400)
	nodetest.WantProblem(t, nodetest.Do(t, "GET", nodes[0].AdminURL()+"/v1/tickets?queue=a&after=99999999999999999999", ""), 400)
}

// One match shows who is in it and how long its ticks take; a brief list leaves out what is long.
func TestOperatorSeesWhoPlays(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, nil)
	match := nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"arena"}`).Field(t, "match_id")
	enter(t, n, match, "ann")
	nodetest.Eventually(t, "the match shows its player", func() bool {
		m := show(t, n, match)
		if len(m.Roster) == 0 || m.Roster[0].PingMS <= 0 {
			return false
		}
		want := []loop.Participant{{ID: "ann", Online: true, PingMS: m.Roster[0].PingMS}}
		return slices.Equal(m.Roster, want) && m.TickMS > 0 && m.TickMaxMS >= m.TickMS
	})
	if a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/matches", ""); strings.Contains(string(a.Body), "roster") || !strings.Contains(string(a.Body), `"scores":[{`) {
		t.Errorf("list: %s", a.Body)
	}
	if a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/matches?brief=true", ""); !strings.Contains(string(a.Body), `"scores":[]`) {
		t.Errorf("brief list: %s", a.Body)
	}
	if a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/queues", ""); string(a.Body) != `{"queues":[]}` {
		t.Errorf("queues: %s", a.Body)
	}
	wantStatus(t, nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches/"+match+"/end", `{"result":1}`), 200)
	if a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/matches/"+match, ""); strings.Contains(string(a.Body), "tick_ms") || strings.Contains(string(a.Body), "roster") {
		t.Errorf("a match that is over: %s", a.Body)
	}
}
