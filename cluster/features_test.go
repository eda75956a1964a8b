package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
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
	"github.com/overtime-server/overtime/game/structs"
	"github.com/overtime-server/overtime/game/tag"
	"github.com/overtime-server/overtime/netcode/token"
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

func TestDeclaredFeaturesNeedTheirStorage(t *testing.T) {
	t.Parallel()
	def := tag.Game()
	def.Replays = true
	def.Saves, def.Grants = true, []game.GrantKind{{Name: "gold"}}
	queues, secret := filepath.Join(t.TempDir(), "queues.json"), filepath.Join(t.TempDir(), "secret")
	writeQueues(t, queues, `"duel": {"rating": "round"}, "casual": {"rating": "none"}, "*": {"replay": true}`)
	if err := os.WriteFile(secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
		t.Fatal(err)
	}
	needStore := []string{"Def.Saves", "Def.Grants", "Config.OnResult", "Config.OnDelete", "Config.Boards",
		"--guest-expiry", `"rating" of queue duel`, "Config.SignIn"}
	needData := []string{"Def.Replays", `"replay" of queue *`}
	both := slices.Concat(needStore, needData)
	for name, step := range map[string]struct {
		data, store, gossip string
		lacking             []string
		remedy              string // "": the node starts
	}{
		"nothing":      {lacking: both, remedy: "give --data DIR or --store"},
		"only a store": {store: filepath.Join(t.TempDir(), "a.db"), lacking: needData, remedy: "give --data DIR"},
		"a cluster":    {data: t.TempDir(), gossip: "127.0.0.1:0", lacking: needStore, remedy: "postgres://"},
		"off":          {store: "off", lacking: both},
		"a folder":     {data: t.TempDir()},
	} {
		log := logtest.New(t)
		cfg := cluster.Config{
			Games: []game.Def{def}, Queues: queues, Listen: "127.0.0.1:0", Admin: "127.0.0.1:0", Log: log.Logger(),
			Data: step.data, Store: step.store, Gossip: step.gossip, SecretFile: secret,
			ConfirmFormat: int(journal.Previous), // nothing waits for a confirmation
			GuestExpiry:   48 * time.Hour, Boards: map[string]cluster.Board{"laps": {}},
			SignIn: map[string]cluster.SignIn{"own": func(context.Context, string) (cluster.Account, error) {
				return cluster.Account{Subject: "ada"}, nil
			}},
			OnResult: func(cluster.Result, *cluster.Writes) {},
			OnDelete: func(context.Context, *cluster.Node, []string) error { return nil },
		}
		notes, predicted := inside.PredictStart(&cfg)
		n, err := nodetest.Net.Start(cfg)
		said := fmt.Sprint(err)
		if said != fmt.Sprint(predicted) || (err == nil) != (step.remedy == "") || !strings.Contains(said, step.remedy) {
			t.Errorf("%s: the start has the error %v; predicted: %v", name, err, predicted)
		}
		if err == nil {
			listed := problemTexts(t, n)
			slices.Sort(notes)
			if logged := log.Count(": it needs "); logged != len(step.lacking) || !slices.Equal(listed, notes) {
				t.Errorf("%s: %d are logged, and the problems are %q; predicted: %q", name, logged, listed, notes)
			}
			said = strings.Join(listed, "\n")
			nodetest.Stop(t, n)
		}
		for _, feature := range both {
			if strings.Contains(said, feature) != slices.Contains(step.lacking, feature) {
				t.Errorf("%s: wrong about %s: %s", name, feature, said)
			}
		}
	}
}

type keeper[T any] struct {
	Open bool `show:"all"`
	Save T
}

func keeping[T any](name string) game.Def {
	return structs.Rules[keeper[T]]{
		Def:      game.Def{Name: name, Version: 1, Saves: true, SaveName: "hero"},
		Handlers: []structs.Handler[keeper[T]]{structs.PlayerSave(func(m *keeper[T], _ uint32) *T { return &m.Save })},
	}.Game()
}

func TestSharedSaveNeedsOneType(t *testing.T) {
	cfg := cluster.Config{Data: t.TempDir(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0",
		Games: []game.Def{keeping[struct{ Gold, Pets int }]("town"), keeping[struct{ Gold int }]("arena")}}
	_, predicted := inside.PredictStart(&cfg)
	_, err := nodetest.Net.Start(cfg)
	for _, err := range []error{predicted, err} {
		if !strings.HasPrefix(fmt.Sprint(err), "game arena shares its saves with town, but its type lacks Pets") {
			t.Errorf("got %v", err)
		}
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
