package nodetest

import (
	"context"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/arena"
	"github.com/overtime-server/overtime/game/tag"
)

// Patience is how long anything over real sockets may take before a test gives up: a bound for what would never come,
// on a machine that is busy with other things. What is said about times is tested in virtual time.
const Patience = time.Minute

// Start runs a node on free ports of loopback until the test ends. Its matches do not end for want of players, however
// long a test takes.
func Start(t testing.TB, change func(*cluster.Config)) *cluster.Node {
	t.Helper()
	cfg := cluster.Config{
		Games: Games(), Listen: "127.0.0.1:0", Admin: "127.0.0.1:0",
		Log: logtest.New(t).Logger(), EmptyAfter: time.Hour,
	}
	if change != nil {
		change(&cfg)
	}
	n, err := Net.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { Stop(t, n) })
	return n
}

// Stop stops a node once.
func Stop(t testing.TB, n *cluster.Node) {
	t.Helper()
	if Inside(n).Peers.Life().Err() != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	if err := n.Stop(ctx); err != nil {
		t.Errorf("stop: %v", err)
	}
}

// Games returns tag and the arena.
func Games() []game.Def { return []game.Def{tag.Game(), arena.Game()} }

// ClusterErrors are the counters of what went wrong between a node and the others.
func ClusterErrors(n *cluster.Node) map[string]uint64 {
	return Inside(n).Operator.Counters().Cluster.Errors
}
