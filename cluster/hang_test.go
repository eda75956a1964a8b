package cluster_test

import (
	"context"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/structs"
)

// Virtual time cannot pass during a busy loop, so this test takes as long as a node gives a call.
func TestBusyLoopCostsACoreUntilItReturns(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a hang in real time")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	var spins atomic.Bool
	defer spins.Store(false)
	type state struct {
		N int32 `show:"all"`
	}
	rules := structs.Rules[state]{Def: game.Def{Name: "spin", Version: 1}, Start: func(*state, game.Setup) error {
		for spins.Load() {
		}
		return nil
	}}
	n := nodetest.Start(t, func(c *cluster.Config) { c.Games = []game.Def{rules.Game()} })
	spins.Store(true)
	if _, err := nodetest.Inside(n).Operator.CreateMatch(context.Background(), vocab.MatchSpec{}, ""); err == nil {
		t.Fatal("the match has started")
	}
	ready := func() bool { return nodetest.Do(t, "GET", n.URL()+"/readyz", "").Status == http.StatusOK }
	nodetest.Eventually(t, "the node is not ready", func() bool { return !ready() })
	for path, wanted := range map[string][]string{
		"/metrics":     {"\novertime_cores_lost 1\n", "\novertime_hung_calls{match=\"m"},
		"/v1/problems": {"keeps a core busy", "hang_test.go:"},
	} {
		body := string(nodetest.Do(t, "GET", n.AdminURL()+path, "").Body)
		for _, text := range wanted {
			if !strings.Contains(body, text) {
				t.Errorf("%s lacks %q", path, text)
			}
		}
	}
	spins.Store(false)
	nodetest.Eventually(t, "the node is ready again", ready)
}

func TestLoopsOutsideAMatchAreReportedToo(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a hang in real time")
	}
	t.Parallel()
	var armed atomic.Bool // the first match of a game is tried out
	blocked := make(chan struct{})
	defer close(blocked)
	type state struct {
		N int32 `show:"all"`
	}
	named := func(name string) ([]byte, error) {
		if name == "trap" {
			<-blocked
		}
		return nil, nil
	}
	rules := structs.Rules[state]{
		Def: game.Def{Name: "stuck", Version: 1, Named: named}, Bot: func(*state, *structs.Bot) { <-blocked },
		Start: func(_ *state, s game.Setup) error {
			if s.Name == "bog" && armed.Load() {
				<-blocked
			}
			return nil
		},
	}
	n := nodetest.Start(t, func(c *cluster.Config) { c.Games, c.Bots = []game.Def{rules.Game()}, 1 })
	enter := func(name string) error {
		_, err := nodetest.Inside(n).Operator.CreateMatch(t.Context(), vocab.MatchSpec{Name: name}, "")
		return err
	}
	if trap, again := enter("trap"), enter("trap"); trap == nil || again == nil {
		t.Fatalf("the errors are %v and %v", trap, again)
	}
	if err := enter("meadow"); err != nil {
		t.Fatal(err)
	}
	armed.Store(true)
	if bog, again := enter("bog"), enter("bog"); bog == nil || again == nil {
		t.Fatalf("the errors are %v and %v", bog, again)
	}
	nodetest.Eventually(t, "each is one problem", func() bool {
		body := string(nodetest.Do(t, "GET", n.AdminURL()+"/v1/problems", "").Body)
		return strings.Count(body, "Def.Named of stuck") == 1 && strings.Contains(body, "(bot ") &&
			strings.Count(body, "(start)") == 1 && strings.Count(body, "hang_test.go:") >= 3
	})
}
