package cluster_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/nodes/results"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// listResults returns what a node lists of the matches that are over, page by page, when all nodes have answered. It checks that they come in
// the order that is promised: by the millisecond in which they ended, and then by id.
func listResults(t *testing.T, n *cluster.Node, query string) (list []vocab.Match) {
	t.Helper()
	next := ""
	for pages := 0; pages == 0 || next != ""; pages++ {
		var page struct {
			Results []vocab.Match
			Next    string
			Missing []string
		}
		nodetest.Eventually(t, "all nodes say what ended", func() bool {
			page.Results, page.Next, page.Missing = nil, "", nil
			a := nodetest.Do(t, "GET", n.AdminURL()+"/v1/results?"+query+"&after="+url.QueryEscape(next), "")
			if err := json.Unmarshal(a.Body, &page); err != nil || pages > 100 {
				t.Fatalf("page %d: %s", pages, a.Body)
			}
			return len(page.Missing) == 0
		})
		list, next = append(list, page.Results...), page.Next
	}
	for i := range max(0, len(list)-1) {
		a, b := list[i], list[i+1]
		if at, then := a.Ended.UnixMilli(), b.Ended.UnixMilli(); at > then || at == then && a.ID >= b.ID {
			t.Errorf("result of %s, ended %v, comes before that of %s, ended %v", a.ID, a.Ended, b.ID, b.Ended)
		}
	}
	return list
}

// Results of matches that ended in the same millisecond come by id, each once, whatever the pages.
func TestResultsOfOneMillisecond(t *testing.T) {
	n := nodetest.Start(t, nil)
	at := time.Now().UTC().Truncate(time.Millisecond)
	var want []string
	for i := range 12 {
		m := vocab.Match{ID: fmt.Sprintf("m%02d", i*7%12), Game: "tag", State: "ended", Outcome: "finished"}
		m.Ended = at.Add(time.Duration(i*7%12/5) * time.Millisecond) // by five
		if err := nodetest.Inside(n).Results.Keep("another", results.Backup{Result: m}); err != nil {
			t.Fatal(err)
		}
		want = append(want, m.ID)
	}
	slices.Sort(want)
	for _, limit := range []string{"limit=1", "limit=3", "limit=5", "limit=100"} {
		var got []string
		for _, m := range listResults(t, n, limit) {
			got = append(got, m.ID)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: results of %v, want %v", limit, got, want)
		}
	}
}

// A node delivers the result of its match.
func TestNodeDeliversResults(t *testing.T) {
	dir := t.TempDir()
	secret := filepath.Join(t.TempDir(), "hook")
	if err := os.WriteFile(secret, []byte(nodetest.HookSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	arrived := make(chan []byte, 4)
	n := nodetest.Start(t, func(c *cluster.Config) {
		c.Data = dir
		c.Webhook = cluster.Webhook{URL: "http://game.example/", SecretFile: secret}
		nodetest.Env(c).Webhook = nodetest.Transport(func(q *http.Request) (*http.Response, error) {
			b, err := io.ReadAll(q.Body)
			arrived <- b
			return &http.Response{StatusCode: 200, Body: io.NopCloser(bytes.NewReader(nil))}, err
		})
	})
	id := nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"tag"}`).Field(t, "match_id")
	if a := nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches/"+id+"/end", `{"result":{"winner":"p1"}}`); a.Status != 200 || !strings.Contains(string(a.Body), `"ended":"2`) {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	ctx, cancel := context.WithTimeout(t.Context(), nodetest.Patience)
	defer cancel()
	select {
	case b := <-arrived:
		var m map[string]any
		if err := json.Unmarshal(b, &m); err != nil || m["id"] != "result-"+id || m["match_id"] != id || m["outcome"] != "finished" || m["result"].(map[string]any)["winner"] != "p1" {
			t.Errorf("%s, %v", b, err)
		}
	case <-ctx.Done():
		t.Fatal("nothing arrived")
	}
	if a := nodetest.Do(t, "GET", n.AdminURL()+"/metrics", ""); !strings.Contains(string(a.Body), "overtime_webhook_pending ") {
		t.Error("no metrics of the webhook")
	}
}
