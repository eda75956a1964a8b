package cluster_test

import (
	"context"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/gametest"
)

// startMixed starts a cluster of nodes with a version of the game each.
func startMixed(t *testing.T, versions ...uint32) []*cluster.Node {
	t.Helper()
	return nodetest.StartCluster(t, len(versions), func(i int, c *cluster.Config) { c.Games = []game.Def{nodetest.UpdatedTag(versions[i])} })
}

// An old owner that stops without time to move its match leaves it to a standby with newer rules.
func TestNewerStandbyTakesOver(t *testing.T) {
	t.Parallel()
	nodes := startMixed(t, 1, 2, 2)
	match := nodetest.HostOn(t, nodes[0])
	url, token := seatToken(t, nodes[1], match, "p")
	p := enterUpdate(t, match, url, token, func() []*cluster.Node { return nodes[1:] })
	nodetest.Eventually(t, "the player is heard", func() bool { return p.seen() > 30 })
	nodetest.Eventually(t, "the match is protected", func() bool { return show(t, nodes[0], match).Protected })
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = nodes[0].Stop(ctx) // says that time was short
	at := p.seen()
	nodetest.Eventually(t, "the player goes on", func() bool { return p.seen() > at+20 })
	nodetest.Eventually(t, "all commands are echoed, all samples answered", p.quiet)
	nodetest.Eventually(t, "all commands count", func() bool { return scored(show(t, nodes[1], match), p) })
	p.stop()
	nodetest.Eventually(t, "the others know that it is gone", func() bool {
		return len(nodetest.Inside(nodes[1]).Peers.Others()) == 1 && len(nodetest.Inside(nodes[2]).Peers.Others()) == 1
	})
	if p.kinds != 4 || p.steps == 0 || uint32(p.steps) >= p.tick || len(p.wrong) > 0 {
		t.Errorf("%d kinds, %d steps until tick %d, %q", p.kinds, p.steps, p.tick, strings.Join(p.wrong, "; "))
	}
}

// The rules of these tests keep what they promise.
func TestUpdatedTag(t *testing.T) {
	o := gametest.Options{Runs: 1, Ticks: 150}
	old, err := gametest.Snapshot(nodetest.UpdatedTag(1), o)
	if err != nil {
		t.Fatal(err)
	}
	gametest.Check(t, nodetest.UpdatedTag(1), o)
	o.Saved = []gametest.Saved{old}
	gametest.Check(t, nodetest.UpdatedTag(2), o)
}
