package sim

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/matches/failover"
	"github.com/overtime-server/overtime/cluster/internal/matches/guard"
	"github.com/overtime-server/overtime/cluster/internal/matches/replica"
	"github.com/overtime-server/overtime/cluster/internal/nodes/link"
	"github.com/overtime-server/overtime/cluster/internal/nodes/member"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simtest"
)

// Nodes of neighbouring wire versions are one cluster: they place, protect and move matches among each other, and skip
// what only the newer one knows. In virtual time nothing but that could make a match change its nodes.
func TestSimNeighbouringWireVersions(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			gossip, newer := nodetest.Env(c).Gossip, uint8(w.Started)%2
			nodetest.Env(c).Gossip = func(m *member.Config) {
				gossip(m)
				m.Meta.Wire += newer
			}
		}
		w.Grow(3)
		m := w.Create(w.Nodes[0], 1)
		if !w.Eventually(5*time.Second, func() bool { return w.Protected(m) == nil }) {
			w.Fail("%v", w.Protected(m))
			return
		}
		owner := w.Hosts(m)[0]
		before := *owner.Failover.Record(m.ID)
		peer := w.ByID(before.Standby)
		future(w.T, owner.Node, peer.Node, m.ID)
		future(w.T, peer.Node, owner.Node, m.ID)
		time.Sleep(10 * time.Second)
		hosts := w.Hosts(m)
		if len(hosts) != 1 || hosts[0] != owner {
			w.Fail("the match is on %d nodes, and was on %s", len(hosts), owner.Name)
			return
		}
		if r := *owner.Failover.Record(m.ID); !r.Protected || r.Standby != before.Standby || r.Epoch != before.Epoch {
			w.Fail("before: %+v, afterwards: %+v", before, r)
		}
		w.CheckCalm(true)
		w.CheckHistories()
	})
}

// future has a node say to a peer what only a later version would.
func future(t *testing.T, n, other *cluster.Node, match string) {
	t.Helper()
	peer, skipped := nodetest.Inside(other).ID, nodetest.ClusterErrors(other)["duty_malformed"]
	next := replica.Message{Kind: replica.KindAck, Match: []byte(match), Epoch: 1}
	b := next.Append(nil)
	b[0] = 77
	g := guard.Append(nil, match, &guard.Message{Kind: guard.KindAlive, Epoch: 1})
	g[len(g)-2] = 99 // kind
	for kind, body := range map[uint8][]byte{200: []byte("new"), failover.KindJournal: b, failover.KindOwnership: g} {
		nodetest.Eventually(t, "the link takes a message", func() bool {
			return nodetest.Inside(n).Peers.Send(peer,
				kind, body) == nil
		})
	}
	nodetest.Eventually(t, "what is unknown about a match is skipped",
		func() bool { return nodetest.ClusterErrors(other)["duty_malformed"] >= skipped+2 })
	if err := nodetest.Inside(n).Peers.Members().Gossip("news", []byte{99, 1, 2, 3}); err != nil {
		t.Error(err)
	}
	if c, err := nodetest.Inside(n).Peers.Links().Open(t.Context(), peer, "later"); err == nil {
		_ = c.Close()
	}
	_, err := nodetest.Inside(n).Peers.Links().Call(t.Context(), peer, "later", []byte(`{}`))
	var e *link.Error
	if !errors.As(err, &e) || e.Code != "unreachable/no_method" {
		t.Errorf("an unknown call: %v", err)
	}
	answer, err := nodetest.Inside(n).Peers.Links().Call(t.Context(), peer, "stand",
		[]byte(`{"match":"m1","later":{"a":[1,2]},"game":"tag","version":1}`))
	var got struct{ Status int }
	if err != nil || json.Unmarshal(answer, &got) != nil {
		t.Errorf("a call with an unknown field: %q, %v", answer, err)
	}
	// of an older one
	if _, err := nodetest.Inside(n).Peers.Links().Call(t.Context(), peer, "stand",
		[]byte(`{"match":"m1"}`)); err != nil {
		t.Errorf("a call without fields that are new: %v", err)
	}
}

// A refused node starts no second cluster beside the running one, and neither of the two fills its log.
func TestSimRefusedNodeDoesNotStartAlone(t *testing.T) {
	simtest.Run(t, *simtest.FirstSeed, func(w *simtest.World) {
		w.Change = func(c *cluster.Config) {
			if c.TwoNodes = cluster.TwoNodesAvailable; w.Started == 1 {
				gossip := nodetest.Env(c).Gossip
				nodetest.Env(c).Gossip = func(m *member.Config) { gossip(m); m.Meta.Wire, m.Admit = 1, nil }
			}
		}
		old, n := w.Add(), w.Add()
		time.Sleep(25 * time.Second)
		warnings := w.Log.Count("wire version")
		if n.Unready() == nil || old.Unready() != nil || warnings > 3 {
			w.Fail("the new node: %v; the old one: %v; %d warnings", n.Unready(), old.Unready(), warnings)
		}
		w.Kill(old)
		if !w.Eventually(20*time.Second, func() bool { return n.Unready() == nil }) {
			w.Fail("without the old node: %v", n.Unready())
		}
	})
}
