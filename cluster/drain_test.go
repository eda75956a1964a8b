package cluster_test

import (
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// Draining the only node lets its matches finish, so their players can still enter.
func TestDrainedNodeAdmitsItsPlayers(t *testing.T) {
	n := nodetest.StartCluster(t, 1, nil)[0]
	id := nodetest.Insist(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"tag"}`).Field(t, "match_id")
	wantStatus(t, nodetest.Do(t, "POST", n.AdminURL()+"/v1/nodes/"+nodetest.Inside(n).ID+"/drain", ""), 202)
	nodetest.Eventually(t, "the node is draining", nodetest.Inside(n).Scheduler.Draining)
	enter(t, n, id, "ann")
	wantStatus(t, nodetest.Do(t, "POST", n.AdminURL()+"/v1/matches", `{"game":"tag"}`), 503)
}
