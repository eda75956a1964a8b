package cluster_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/tools/inside"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/journal"
	"github.com/overtime-server/overtime/game/tag"
)

func problemTexts(t *testing.T, n *cluster.Node) (texts []string) {
	t.Helper()
	var got struct{ Problems []struct{ Text string } }
	if err := json.Unmarshal(nodetest.Do(t, "GET", n.AdminURL()+"/v1/problems", "").Body, &got); err != nil {
		t.Fatal(err)
	}
	for _, p := range got.Problems {
		texts = append(texts, p.Text)
	}
	return texts
}

func writeQueues(t *testing.T, path, queues string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(`{"queues": {`+queues+`}}`), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestFeaturesThatAreOffAreNamed(t *testing.T) {
	t.Parallel()
	def := tag.Game()
	def.Replays = true
	def.Saves, def.Grants = true, []game.GrantKind{{Name: "gold"}}
	data, queues := t.TempDir(), filepath.Join(t.TempDir(), "queues.json")
	writeQueues(t, queues, `"duel": {"rating": "round"}, "casual": {"rating": "none"}, "*": {"replay": true}`)

	needStore := []string{"Def.Saves", "Def.Grants", "Config.OnResult", "Config.OnDelete", "Config.Boards",
		"--guest-expiry", `"rating" of queue duel`}
	needData := []string{"Def.Replays", `"replay" of queue *`}
	for _, step := range []struct {
		has  inside.Means
		want []string
	}{
		{inside.Means{}, slices.Concat(needStore, needData)},
		{inside.Means{Store: true, Data: true}, nil},
	} {
		log := logtest.New(t)
		var predicted []string
		n := nodetest.Start(t, func(c *cluster.Config) {
			c.Games, c.Queues = []game.Def{def}, queues
			c.Log, c.ConfirmFormat = log.Logger(), int(journal.Previous) // nothing waits for a confirmation
			c.GuestExpiry, c.Boards = 48*time.Hour, map[string]cluster.Board{"laps": {}}
			c.OnResult = func(cluster.Result, *cluster.Writes) {}
			c.OnDelete = func(context.Context, *cluster.Node, []string) error { return nil }
			if step.has.Data {
				c.Data = data
			}
			predicted = inside.FeaturesOff(c, step.has)
		})
		logged, listed := log.Count(": it needs "), problemTexts(t, n)
		slices.Sort(predicted)
		if len(listed) != len(step.want) || logged != len(listed) || !slices.Equal(listed, predicted) {
			t.Errorf("%+v: %d are logged, and the problems are %q; predicted: %q", step.has, logged, listed, predicted)
		}
		for _, name := range step.want {
			if !slices.ContainsFunc(listed, func(text string) bool { return strings.HasPrefix(text, name) }) {
				t.Errorf("%+v: %s is not named", step.has, name)
			}
		}
		nodetest.Stop(t, n)
	}
}

func TestReloadedFeatureIsNamed(t *testing.T) {
	t.Parallel()
	log, queues := logtest.New(t), filepath.Join(t.TempDir(), "queues.json")
	writeQueues(t, queues, `"duel": {}`)
	n := nodetest.Start(t, func(c *cluster.Config) { c.Queues, c.Log = queues, log.Logger() })
	if texts := problemTexts(t, n); len(texts) > 0 {
		t.Errorf("nothing is declared, and the problems are %q", texts)
	}
	writeQueues(t, queues, `"duel": {"replay": true}`)
	if err := n.Reload(); err != nil {
		t.Fatal(err)
	}
	nodetest.Eventually(t, "the log names the queue", func() bool { return log.Has("of queue duel records no match") })
}
