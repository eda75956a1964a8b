package cluster_test

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/netcode/token"
)

// The admin call reads every file anew, as SIGHUP does. A broken one is named, and nothing changes.
func TestReloadNode(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	old, fresh := token.GenerateKey(), token.GenerateKey()
	log := &logtest.Buffer{}
	n := nodetest.Start(t, func(c *cluster.Config) {
		c.Log = slog.New(slog.NewTextHandler(log, nil))
		c.Data = filepath.Join(dir, "data")
		c.SecretFile = write("keys", "\ufeff# of last year\r\n'"+strings.TrimSpace(old.Line())+"'\r\n")
		c.AdminKeyFile = write("admin", "\ufefffirst admin key\r\n")
		c.Queues = write("queues.json", `{"queues": {"duel": {"size": 2,}}} // two`)
		c.Webhook = cluster.Webhook{URL: "http://127.0.0.1:9/results", SecretFile: write("hook", "one secret, long enough")}
	})
	admin := "first admin key"
	reload := func() nodetest.Answer {
		return nodetest.Do(t, "POST", n.AdminURL()+"/v1/nodes/"+nodetest.Inside(n).ID+"/reload", "", "Authorization", "Bearer "+admin)
	}
	write("keys", fresh.Line()+old.Line())
	write("hook", "another secret, long enough")
	write("admin", "second admin key\n")
	a := reload()
	var got struct{ Reloaded []string }
	if err := json.Unmarshal(a.Body, &got); err != nil || a.Status != 200 || !slices.Equal(got.Reloaded, []string{"keys", "admin keys", "webhook secret", "rules of queues"}) {
		t.Errorf("%d %s", a.Status, a.Body)
	}
	for _, what := range got.Reloaded {
		if !log.Has(what + " reloaded") {
			t.Errorf("the log does not say that the %s were reloaded", what)
		}
	}
	nodetest.WantProblem(t, reload(), 401)
	admin = "second admin key"
	write("queues.json", `{"queues": {"duel": {"size": "two"}}}`)
	if a := reload(); a.Status != 400 || !strings.Contains(string(a.Body), "queues.json") {
		t.Errorf("with a broken file: %d %s", a.Status, a.Body)
	}
	nodetest.WantProblem(t, nodetest.Do(t, "POST", n.AdminURL()+"/v1/nodes/nobody/reload", "", "Authorization", "Bearer "+admin), 404)
}
