package cluster_test

import (
	"net/http"
	"runtime"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/tag"
)

// spinning is a game whose Step keeps a core busy for a time that the test sets.
type spinning struct {
	game.Match
	cost *atomic.Int64
}

func (m spinning) Step(t *game.Tick) {
	for start := time.Now(); time.Since(start) < time.Duration(m.cost.Load()); {
		continue
	}
	m.Match.Step(t)
}

// At twice its capacity a cluster refuses new matches, loses none, and recovers when the load drops.
func TestOverloadedClusterRecovers(t *testing.T) {
	if testing.Short() {
		t.Skip("keeps a core busy for some seconds")
	}
	t.Setenv("TEST_REAL_CPU", "1")
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const matches = 30
	var cost atomic.Int64
	def := tag.Game().WithDefaults()
	nodes := nodetest.StartCluster(t, 3, func(_ int, c *cluster.Config) {
		c.Games[0].Unattended = true // so that it is stepped without players
		c.Games[0].New = func(s game.Setup) (game.Match, error) {
			m, err := def.New(s)
			return spinning{m, &cost}, err
		}
	})
	defer cost.Store(0)
	create := nodes[0].AdminURL() + "/v1/matches"
	var ids []string
	for range matches {
		a := nodetest.Insist(t, "POST", create, "{}")
		ids = append(ids, a.Field(t, "match_id"))
	}
	protected := func() bool {
		return !slices.ContainsFunc(ids, func(id string) bool { return !show(t, nodes[0], id).Protected })
	}
	nodetest.Eventually(t, "all matches are protected", protected)

	cost.Store(int64(time.Second) / int64(def.Hz*matches)) // owners alone fill the core, and standbys need as much
	nodetest.Eventually(t, "all nodes are overloaded and refuse a match", func() bool {
		if slices.ContainsFunc(nodes, func(n *cluster.Node) bool { return !nodetest.Inside(n).Edge.Stats().Overloaded.Load() }) {
			return false
		}
		a := nodetest.Do(t, "POST", create, "{}")
		return a.Status == http.StatusServiceUnavailable && a.Header.Get("Retry-After") != ""
	})
	time.Sleep(3 * time.Second)

	cost.Store(0)
	nodetest.Eventually(t, "new matches are accepted again", func() bool {
		return nodetest.Do(t, "POST", create, "{}").Status == http.StatusCreated
	})
	nodetest.Eventually(t, "all matches are protected again", protected)
}
