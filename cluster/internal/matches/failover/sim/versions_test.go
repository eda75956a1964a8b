package sim

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
	"github.com/overtime-server/overtime/game"
)

// Nodes with a match's own version stand by for it first; an old node never does for a newer one, and the API says so
// until there is another new one. In virtual time all nodes answer who is asked to stand by.
func TestSimStandbysOfMixedVersions(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		versions := []uint32{2, 1, 1, 2}
		w.Change = func(c *cluster.Config) { c.Games = []game.Def{nodetest.UpdatedTag(versions[w.Started-1])} }
		w.Grow(3)
		newer, older := nodetest.HostOn(w.T, w.Nodes[0].Node), nodetest.HostOn(w.T, w.Nodes[1].Node)
		shown := func(at *simtest.Node, match string) (m vocab.Match) {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			defer cancel()
			a := at.Call(ctx, "GET", "/v1/matches/"+match, "", "")
			if err := json.Unmarshal(a.Body.Bytes(), &m); err != nil || a.Code != 200 {
				w.T.Fatalf("match %s: %d %s", match, a.Code, a.Body)
			}
			return m
		}
		nodetest.Eventually(w.T, "the old match is protected",
			func() bool { return shown(w.Nodes[0], older).Protected })
		if m := shown(w.Nodes[0], older); m.Standby != w.Nodes[2].ID {
			w.T.Errorf("the standby of a match of version 1 is %s, want %s", m.Standby, w.Nodes[2].ID)
		}
		const why = "no standby: no other node has game tag version 2, unless it drains"
		nodetest.Eventually(w.T, "the new match is not protected",
			func() bool { return shown(w.Nodes[1], newer).Unprotected == why })

		next := w.Add()
		nodetest.Eventually(w.T, "the new match is protected",
			func() bool { return shown(w.Nodes[1], newer).Protected })
		if m := shown(w.Nodes[0], newer); m.Standby != next.ID || m.Unprotected != "" {
			w.T.Errorf("%+v, want standby %s", m, next.ID)
		}
	})
}
