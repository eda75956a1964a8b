package cluster_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/netcode/client"
)

// readmeCurls returns the examples of the page on the admin API, as printed.
func readmeCurls(t *testing.T) (list []string) {
	t.Helper()
	b, err := os.ReadFile("../docs/reference/admin-api.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(string(b), -1) {
		list = append(list, m[1])
	}
	return list
}

// Every example of the page works as printed, and every operation of the API document has one.
func TestReadmeCurls(t *testing.T) {
	t.Parallel()
	for _, tool := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(err)
		}
	}
	n := nodetest.Start(t, func(c *cluster.Config) { c.Data, c.Store, c.Games[1].Replays = t.TempDir(), "off", true })
	blocks := readmeCurls(t)
	env := append(os.Environ(), "NODE="+nodetest.Inside(n).ID, "no_proxy=*")
	used := map[string]bool{}
	setting := strings.Replace(blocks[0], "http://127.0.0.1:8081", n.AdminURL(), 1)
	match, ticket, report := "", "", ""
	for _, block := range blocks[1:] {
		if match != "" && nodetest.Inside(n).Host.Get(match) == nil && strings.Contains(block, "-X DELETE") {
			match = nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches", "{}").Field(t, "match_id") // ended by the example before
		}
		// What curl sends is printed after its answer: method, URL and status.
		wrapper := `curl() { command curl -w '\n%{method} %{url_effective} %{http_code}' "$@"; }` + "\n"
		cmd := exec.CommandContext(t.Context(), "bash", "-euc", setting+wrapper+block)
		cmd.Env = append(env, "MATCH="+match, "TICKET="+ticket, "REPORT="+report)
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v, %s", block, err, out)
		}
		answer, last := cutLast(string(out))
		var method, url string
		var status int
		if _, err := fmt.Sscan(last, &method, &url, &status); err != nil || status/100 != 2 {
			t.Errorf("%s: %v, %s", block, err, out)
			continue
		}
		path, _, _ := strings.Cut(strings.TrimPrefix(url, n.AdminURL()), "?")
		used[method+" "+strings.NewReplacer("/"+nodetest.Inside(n).ID, "/{id}", "/"+cmp.Or(match, "none"), "/{id}",
			"/"+cmp.Or(ticket, "none"), "/{id}", "/"+cmp.Or(report, "none"), "/{id}", "/p1", "/{id}").Replace(path)] = true
		var v map[string]any
		if json.Unmarshal([]byte(answer), &v) == nil {
			if id, ok := v["match_id"].(string); ok && match == "" {
				match = id
			}
			if id, ok := v["ticket_id"].(string); ok {
				ticket = id
			}
			if tokens, ok := v["tokens"].(map[string]any); ok { // who is removed later must be there
				nodetest.Join(t, v["url"].(string), tokens["p1"].(string)).Welcomed()
				reportFirst(t, n, match)
			}
			if list, _ := v["reports"].([]any); len(list) > 0 {
				report = list[0].(map[string]any)["report_id"].(string)
			}
		}
	}
	for _, op := range nodetest.Operations(t, n) {
		if !used[op.Method+" "+op.Path] {
			t.Errorf("no example for %s %s; there are %v", op.Method, op.Path, used)
		}
	}
}

// startWithWorlds starts a node that has all operations of the admin API, unless its store is "off".
func startWithWorlds(t *testing.T, store string) *cluster.Node {
	return nodetest.Start(t, func(c *cluster.Config) {
		c.Data, c.Store = t.TempDir(), store
		c.Games[0].Worlds, c.Games[0].Named = true, func(string) ([]byte, error) { return nil, nil }
	})
}

func TestReadmeListsEveryProblem(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/reference/admin-api.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "\n## Errors\n")
	document := nodetest.Do(t, "GET", startWithWorlds(t, "").AdminURL()+"/v1/openapi.json", "").Body
	kinds := map[string]bool{}
	for _, m := range regexp.MustCompile("urn:overtime:problem:([a-z-]+)").FindAllSubmatch(document, -1) {
		kinds[string(m[1])] = true
	}
	if !kinds["not-banned"] || !kinds["world-exists"] {
		t.Errorf("the node lacks a store or worlds: %v", kinds)
	}
	for kind := range kinds {
		if !strings.Contains(table, "`"+kind+"`") {
			t.Errorf("the table of errors lacks %s", kind)
		}
	}
}

// The console offers what the API document has, so those operations must stay out of it.
func TestOperationsSayThatTheyNeedAStore(t *testing.T) {
	t.Parallel()
	bare := startWithWorlds(t, "off")
	offered, refused := map[string]bool{}, map[string]bool{}
	for _, op := range nodetest.Operations(t, bare) {
		offered[op.Method+" "+op.Path] = true
	}
	for _, op := range nodetest.Operations(t, startWithWorlds(t, "")) {
		if name := op.Method + " " + op.Path; !offered[name] {
			path := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(op.Path, "x")
			body := nodetest.Do(t, op.Method, bare.AdminURL()+path, "").Body
			if refused[name] = bytes.Contains(body, []byte("problem:no-store")); !refused[name] {
				t.Errorf("%s: %s", name, body)
			}
		}
	}
	if !refused["POST /v1/players/{id}/ban"] || !refused["POST /v1/matches/{id}/annul"] {
		t.Errorf("refused: %v", refused)
	}
}

// reportFirst lets a further player of a match report its first player.
func reportFirst(t *testing.T, n *cluster.Node, match string) {
	t.Helper()
	var issued struct {
		URL    string
		Tokens map[string]string
	}
	answer := nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches/"+match+"/tokens", `{"players":[{"id":"p2"}]}`)
	if err := json.Unmarshal(answer.Body, &issued); err != nil {
		t.Fatal(err)
	}
	nodetest.Join(t, issued.URL, issued.Tokens["p2"]).Welcomed()
	r := client.Report{Match: match, Player: 1, Reason: "cheating", Token: issued.Tokens["p2"]}
	if err := (&client.Server{URL: n.URL()}).Report(t.Context(), r); err != nil {
		t.Fatal(err)
	}
}

// cutLast cuts the last line off.
func cutLast(s string) (before, last string) {
	i := strings.LastIndexByte(s, '\n')
	return s[:i], s[i+1:]
}
