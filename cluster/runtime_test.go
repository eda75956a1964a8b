package cluster_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

func TestANodeWhoseRuntimeFailsTakesNoMatch(t *testing.T) {
	t.Parallel()
	var why [2]atomic.Value
	nodes := nodetest.StartCluster(t, 2, func(i int, c *cluster.Config) {
		why[i].Store("")
		c.Runtimes = map[string]func() cluster.RuntimeStatus{"engines": func() cluster.RuntimeStatus {
			return cluster.RuntimeStatus{
				Unready: why[i].Load().(string), Problems: []string{"it is 100% slow"},
				Events: map[string]uint64{"started": 3}, Now: map[string]float64{"processes": 2},
			}
		}}
	})
	set := func(i int, text string, status int) {
		why[i].Store(text)
		nodetest.Eventually(t, "the readiness follows", func() bool {
			a := nodetest.Do(t, "GET", nodes[i].URL()+"/readyz", "")
			return a.Status == status && strings.Contains(string(a.Body), text)
		})
	}
	create := func() nodetest.Answer {
		return nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`)
	}

	set(0, "no engine starts", http.StatusServiceUnavailable)
	for path, lines := range map[string][]string{
		"/v1/problems": {"the node is not ready: no engine starts", "it is 100% slow"},
		"/metrics": {
			"overtime_ready 0", `overtime_runtime_events_total{runtime="engines",what="started"} 3`,
			`overtime_runtime_now{runtime="engines",what="processes"} 2`,
		},
	} {
		got := string(nodetest.Do(t, "GET", nodes[0].AdminURL()+path, "").Body)
		for _, line := range lines {
			if !strings.Contains(got, line) {
				t.Errorf("%s lacks %s", path, line)
			}
		}
	}
	for range 4 {
		if nodetest.OwnerOf(nodes, create().Field(t, "match_id")) != nodes[1] {
			t.Fatal("a match has not gone to the node that is ready")
		}
	}

	set(1, "no engine starts", http.StatusServiceUnavailable)
	refusal := nodetest.Do(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`)
	if !strings.Contains(string(refusal.Body), "the game cannot run there") {
		t.Errorf("without a node that is ready: %s", refusal.Body)
	}
	set(0, "", http.StatusOK)
	if nodetest.OwnerOf(nodes, create().Field(t, "match_id")) != nodes[0] {
		t.Error("a node that has recovered takes no match")
	}
}
