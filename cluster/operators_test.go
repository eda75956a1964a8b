package cluster_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/admin"
	"github.com/overtime-server/overtime/cluster/internal/operators/roster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// operatorsFile has a person for each role, whose key is the role's name.
func operatorsFile(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "operators.json")
	for role := admin.RoleRead; role <= admin.RoleAdmin; role++ {
		if err := roster.Add(file, role.String()+"-1", role, role.String()); err != nil {
			t.Fatal(err)
		}
	}
	return file
}

func withKey(t *testing.T, n *cluster.Node, key, method, path, body string) nodetest.Answer {
	t.Helper()
	return nodetest.Do(t, method, n.AdminURL()+path, body, "Authorization", "Bearer "+key)
}

func TestEveryOperationHasItsLeastRole(t *testing.T) {
	t.Parallel()
	full := func(c *cluster.Config) { c.Data, c.Durable = t.TempDir(), true }
	operations := nodetest.Operations(t, nodetest.Start(t, full))
	n := nodetest.Start(t, func(c *cluster.Config) {
		full(c)
		c.Operators, c.AdminReadKey = operatorsFile(t), "shared"
	})
	for _, path := range []string{"", "cmdline", "profile?seconds=-1&", "heap", "goroutine", "symbol", "trace"} {
		nodetest.WantProblem(t, withKey(t, n, "support", "GET", "/debug/pprof/"+path, ""), 403)
	}
	for role := admin.RoleRead; role <= admin.RoleAdmin; role++ {
		var session struct {
			Who, Role  string
			Operations []string
		}
		_ = json.Unmarshal(withKey(t, n, role.String(), "GET", "/console/session", "").Body, &session)
		if session.Who != role.String()+"-1" || session.Role != role.String() {
			t.Errorf("the session of %v is %+v", role, session)
		}
		for _, op := range operations {
			id, path := op.Spec["operationId"].(string), regexp.MustCompile(`{\w+}`).ReplaceAllString(op.Path, "1")
			least, listed := admin.LeastRole(id)
			if !listed {
				t.Fatalf("the table of roles lacks %s", id)
			}
			got := withKey(t, n, role.String(), op.Method, path, "").Status
			if may := role >= least; may == (got == 403) || got == 401 || may != slices.Contains(session.Operations, id) {
				t.Errorf("%s as %v: status %d", id, role, got)
			}
			if role == admin.RoleRead {
				nodetest.WantProblem(t, nodetest.Do(t, op.Method, n.AdminURL()+path, ""), 401)
				if shared := withKey(t, n, "shared", op.Method, path, "").Status; shared != got {
					t.Errorf("%s: %d for the role read, %d for the read-only key", id, got, shared)
				}
			}
		}
	}
	for path, want := range map[string]int{"/": 200, "/console/console.js": 200, "/console/session": 401} {
		if got := nodetest.Do(t, "GET", n.AdminURL()+path, "").Status; got != want {
			t.Errorf("%s without a key: %d, want %d", path, got, want)
		}
	}
}

func TestAModeratorWatchesThroughAnyNodeAndSeatsNobody(t *testing.T) {
	t.Parallel()
	file := operatorsFile(t)
	nodes := nodetest.StartCluster(t, 2, func(_ int, c *cluster.Config) { c.Operators = file })
	match := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/matches", "{}", "Authorization", "Bearer admin").
		Field(t, "match_id")
	path := "/v1/matches/" + match
	for _, n := range nodes {
		var a nodetest.Answer
		nodetest.Eventually(t, "the node knows the match", func() bool {
			a = withKey(t, n, "moderator", "POST", path+"/watch", "")
			return a.Status == 200
		})
		signed := a.Field(t, "token")
		p, err := nodetest.Inside(n).Keys.VerifyPlayer(signed, time.Now())
		if err != nil || !p.Spectator || p.Match != match || !strings.HasSuffix(a.Field(t, "page_url"), "/#watch="+signed) {
			t.Errorf("%s has the token %+v, %v", a.Body, p, err)
		}
		if a = withKey(t, n, "moderator", "POST", path+"/watch", `{"prefer_overview":true}`); a.Status != 200 {
			t.Errorf("a game without an overview cannot be watched: %s", a.Body)
		}
		for _, body := range []string{`{"id":"p1"}`, `{"spectator":false}`, `{"viewpoint":{"team":1,"player":"p1"}}`} {
			nodetest.WantProblem(t, withKey(t, n, "moderator", "POST", path+"/watch", body), 400)
		}
		nodetest.WantProblem(t, withKey(t, n, "moderator", "POST", path+"%2Ftokens%3F/watch", ""), 404)
		nodetest.WantProblem(t, withKey(t, n, "support", "POST", path+"/tokens", `{"players":[{"id":"p1"}]}`), 403)
		nodetest.WantProblem(t, withKey(t, n, "support", "GET", path+"/state", ""), 403)
	}
}

func TestARevocationOnOneNodeEndsSpectatorsAndLinksOnAll(t *testing.T) {
	t.Parallel()
	files := []string{operatorsFile(t), operatorsFile(t), ""}
	nodes := nodetest.StartCluster(t, len(files), func(i int, c *cluster.Config) {
		c.Operators = files[i]
		c.AdminKey = "shared"
		c.Data = t.TempDir()
	})
	post := func(key, path, body string) nodetest.Answer {
		return nodetest.Insist(t, "POST", nodes[0].AdminURL()+path, body, "Authorization", "Bearer "+key)
	}
	path := "/v1/matches/" + post("shared", "/v1/matches", `{"replay":true}`).Field(t, "match_id")
	var signed struct {
		URL    string
		Tokens map[string]string
	}
	both := `{"players":[{"id":"p1"},{"id":"caster","spectator":true}]}`
	if err := json.Unmarshal(post("admin", path+"/tokens", both).Body, &signed); err != nil {
		t.Fatal(err)
	}
	join := func(token string) *nodetest.Player { return nodetest.Join(t, signed.URL, token) }
	watch := func(key string) string { return post(key, path+"/watch", "").Field(t, "token") }
	revoked := []string{watch("moderator"), signed.Tokens["caster"]}
	leaving := []*nodetest.Player{join(revoked[0]), join(revoked[1])}
	staying := []*nodetest.Player{join(signed.Tokens["p1"]), join(watch("support")), join(watch("shared"))}
	for _, p := range slices.Concat(leaving, staying) {
		p.Welcomed()
	}
	links := map[string]string{}
	for _, key := range []string{"moderator", "support"} {
		nodetest.Eventually(t, "the match has a replay", func() bool {
			return withKey(t, nodes[0], key, "POST", path+"/replay", `{"viewpoints":["players"]}`).Status == 200
		})
		links[key] = post(key, path+"/replay", `{"viewpoints":["players"]}`).Field(t, "url")
		nodetest.Eventually(t, "the link works", func() bool { return nodetest.Do(t, "GET", links[key], "").Status == 200 })
	}
	problems := func() string { return string(withKey(t, nodes[2], "shared", "GET", "/v1/problems", "").Body) }
	if got := problems(); strings.Contains(got, "operators") {
		t.Errorf("with equal files: %s", got)
	}

	shorter := filepath.Join(t.TempDir(), "operators.json")
	if err := roster.Add(shorter, "support-1", admin.RoleSupport, "support"); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(shorter, files[1]); err != nil {
		t.Fatal(err)
	}
	want := "moderator-1 (moderator) holds on " + nodetest.Inside(nodes[0]).ID + ", but not on " +
		nodetest.Inside(nodes[1]).ID
	nodetest.Eventually(t, "the difference is a problem", func() bool { return strings.Contains(problems(), want) })
	wantRevoked := func(p *nodetest.Player) {
		t.Helper()
		nodetest.Eventually(t, "the spectator is out", func() bool { return len(p.End) > 0 })
		if err := <-p.End; err == nil || !strings.Contains(err.Error(), "revoked") || len(p.Welcomes) > 0 {
			t.Errorf("a revoked person's spectator: %v, after %d more welcomes", err, len(p.Welcomes))
		}
	}
	for i, p := range leaving {
		wantRevoked(p)
		wantRevoked(join(revoked[i]))
	}
	nodetest.Eventually(t, "the link is void", func() bool {
		return nodetest.Do(t, "GET", links["moderator"], "").Status == 401
	})
	if got := nodetest.Do(t, "GET", links["support"], "").Status; got != 200 {
		t.Errorf("another person's link: %d", got)
	}
	for i, p := range staying {
		if len(p.End) > 0 {
			t.Errorf("connection %d has ended: %v", i, <-p.End)
		}
	}
}

func TestAModeratorSignsNoLongLinkAndBansNoBot(t *testing.T) {
	t.Parallel()
	n := nodetest.Start(t, func(c *cluster.Config) { c.Data, c.Operators = t.TempDir(), operatorsFile(t) })
	link := func(key, more string) nodetest.Answer {
		return withKey(t, n, key, "POST", "/v1/matches/unknown/replay", `{"viewpoints":["players"],`+more+`}`)
	}
	nodetest.WantProblem(t, link("support", `"ttl_seconds":86401`), 403)
	nodetest.WantProblem(t, link("moderator", `"ttl_seconds":86460,"delay_seconds":60`), 404)
	nodetest.WantProblem(t, link("admin", `"ttl_seconds":31536000`), 404)
	nodetest.WantProblem(t, withKey(t, n, "moderator", "POST", "/v1/players/overtime-bot-fill-1/ban", ""), 400)
}

func TestAnInvalidFileOfOperatorsStopsAStart(t *testing.T) {
	t.Parallel()
	file := operatorsFile(t)
	n := nodetest.Start(t, func(c *cluster.Config) { c.Operators = file })
	if err := os.WriteFile(file, []byte("{"), 0); err != nil {
		t.Fatal(err)
	}
	if err := n.Reload(); err == nil || withKey(t, n, "read", "GET", "/v1/nodes", "").Status != 200 {
		t.Errorf("reload: %v", err)
	}
	_, err := cluster.Start(cluster.Config{Games: nodetest.Games(), Operators: file})
	if err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("start: %v", err)
	}
}
