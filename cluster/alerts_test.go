package cluster_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

var (
	exposed  = regexp.MustCompile(`(?m)^(overtime_\w+)(?:\{(.*)\})? \S+$`)
	selected = regexp.MustCompile(`\b(overtime_\w+)(?:\{([^}]*)\})?`)
	labelled = regexp.MustCompile(`(\w+)(=~|=)"([^"]*)"`)
	grouped  = regexp.MustCompile(`\bby \(([^)]*)\)`)
)

// scraped are the values of each label of each metric that nodes expose.
func scraped(t *testing.T, nodes ...*cluster.Node) map[string]map[string][]string {
	t.Helper()
	all := map[string]map[string][]string{}
	for _, n := range nodes {
		for _, m := range exposed.FindAllStringSubmatch(string(nodetest.Do(t, "GET", n.AdminURL()+"/metrics", "").Body), -1) {
			if all[m[1]] == nil {
				all[m[1]] = map[string][]string{}
			}
			for _, l := range labelled.FindAllStringSubmatch(m[2], -1) {
				all[m[1]][l[1]] = append(all[m[1]][l[1]], l[3])
			}
		}
	}
	return all
}

// expressions returns what is asked of Prometheus in a document, by the names of its fields.
func expressions(v any, list []string) []string {
	switch v := v.(type) {
	case map[string]any:
		for name, x := range v {
			if s, ok := x.(string); ok && (name == "expr" || name == "query") {
				list = append(list, s)
			}
			list = expressions(x, list)
		}
	case []any:
		for _, x := range v {
			list = expressions(x, list)
		}
	}
	return list
}

// The alert rules and the dashboard ask for metrics that a node has, with labels and values that they have.
func TestAlertsAndDashboardFitTheMetrics(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "hook")
	if err := os.WriteFile(secret, []byte(nodetest.HookSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	database := httptest.NewServer(nil)
	database.Close() // a store that is down has the same metrics
	nodes := nodetest.StartCluster(t, 2, func(_ int, c *cluster.Config) {
		c.Data, c.Store = t.TempDir(), "postgres://game@"+database.Listener.Addr().String()
		c.Webhook = cluster.Webhook{URL: "http://game.example/", SecretFile: secret}
		nodetest.Env(c).Webhook = nodetest.Transport(func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 410, Body: io.NopCloser(bytes.NewReader(nil))}, nil
		})
	})
	for _, ends := range []bool{true, false} {
		id := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", `{"game":"tag"}`).Field(t, "match_id")
		if ends {
			enter(t, nodes[0], id, "ann")
			wantStatus(t, nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches/"+id+"/end", `{"result":1}`), 200)
		}
	}
	cert, key, _ := nodetest.WriteCertificate(t)
	secure := nodetest.Start(t, func(c *cluster.Config) { c.TLSCert, c.TLSKey = cert, key })
	var metrics map[string]map[string][]string
	nodetest.Eventually(t, "a connection has closed, a match of two nodes has no witness, a result was refused", func() bool {
		metrics = scraped(t, append(nodes, secure)...)
		return len(metrics["overtime_closes_total"]) > 0 && len(metrics["overtime_matches_unprotected"]) > 0 && len(metrics["overtime_webhook_failures_total"]) > 0
	})

	rules, err := os.ReadFile("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string][]string{"alerts.yml": regexp.MustCompile(`(?m)^ +expr: (.*)$`).FindAllString(string(rules), -1)}
	b, err := os.ReadFile("dashboard.json")
	if err != nil {
		t.Fatal(err)
	}
	var dashboard any
	if err := json.Unmarshal(b, &dashboard); err != nil {
		t.Fatal(err)
	}
	texts["dashboard.json"] = expressions(dashboard, nil)
	for file, list := range texts {
		if len(list) < 10 {
			t.Errorf("%s: only %d expressions", file, len(list))
		}
		for _, expr := range list {
			for _, what := range misfits(metrics, expr) {
				t.Errorf("%s: %s in %s", file, what, expr)
			}
		}
	}
}

// misfits says what an expression asks for that no node has.
func misfits(metrics map[string]map[string][]string, expr string) (list []string) {
	known := []string{"job", "instance"} // of every metric, by Prometheus
	for _, m := range selected.FindAllStringSubmatch(expr, -1) {
		labels, ok := metrics[m[1]]
		if !ok {
			list = append(list, "no metric "+m[1])
		}
		for name := range labels {
			known = append(known, name)
		}
		for _, l := range labelled.FindAllStringSubmatch(m[2], -1) {
			values := labels[l[1]]
			switch {
			case l[1] == "job" || l[1] == "instance":
			case values == nil:
				list = append(list, m[1]+" has no label "+l[1])
			case l[2] == "=" && !slices.Contains(values, l[3]):
				list = append(list, m[1]+" has no "+l[1]+" "+l[3])
			}
		}
	}
	for _, m := range grouped.FindAllStringSubmatch(expr, -1) {
		for name := range strings.SplitSeq(m[1], ", ") {
			if !slices.Contains(known, name) {
				list = append(list, "no label "+name)
			}
		}
	}
	return list
}

// Prometheus reads the rules, and they fire when they should.
func TestAlertRules(t *testing.T) {
	promtool, err := exec.LookPath("promtool")
	if err != nil {
		t.Skip("promtool is not installed")
	}
	for _, args := range [][]string{{"check", "rules", "alerts.yml"}, {"test", "rules", "alerts_test.yml"}} {
		if out, err := exec.CommandContext(t.Context(), promtool, args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}
