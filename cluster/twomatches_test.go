package cluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// Whoever is on their way to a match of a ticket, or in it, may look for the next one, and gets it once they have left; others do not wait for them.
func TestOneMatchForAPlayer(t *testing.T) {
	t.Parallel()
	nodes := nodetest.StartCluster(t, 2, nil)
	ticket := func(player string) string {
		t.Helper()
		a := nodetest.Insist(t, "POST", nodes[0].AdminURL()+"/v1/tickets", fmt.Sprintf(`{"queue":"duel","game":"tag","size":2,"players":[{"id":"%s"}]}`, player), "Idempotency-Key", player+t.Name()+time.Now().String())
		if a.Status != 201 {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		return a.Field(t, "ticket_id")
	}
	ann := ticket("ann")
	ticket("bob")
	first := assigned(t, nodes[1], ann)

	again := ticket("ann") // on their way
	cat := ticket("cat")
	nodetest.Eventually(t, "explain says why", func() bool {
		return strings.Contains(string(nodetest.Do(t, "GET", nodes[1].AdminURL()+"/v1/tickets/"+again+"/explain", "").Body), "still in another match")
	})
	p := nodetest.Join(t, first.URL, first.Tokens["ann"])
	p.Welcomed()
	for _, n := range nodes {
		nodetest.Inside(n).Lobby.HoldSeats(0) // from now on only who is there counts
	}
	dan := ticket("dan")
	second := assigned(t, nodes[0], dan)
	if x := assigned(t, nodes[0], cat); x.Match != second.Match {
		t.Errorf("cat is in %s, dan in %s", x.Match, second.Match)
	}
	if x := ticketOf(t, nodetest.Do(t, "GET", nodes[0].AdminURL()+"/v1/tickets/"+again, "")); x.State == "assigned" {
		t.Errorf("ann is in %s and gets %s", first.Match, x.Assignment.Match)
	}
	eve := ticket("eve")
	p.Client.Leave()
	if err := <-p.End; err != nil {
		t.Fatal(err)
	}
	if x, y := assigned(t, nodes[0], again), assigned(t, nodes[0], eve); x.Match != y.Match || x.Match == first.Match {
		t.Errorf("ann is in %s, eve in %s, after %s", x.Match, y.Match, first.Match)
	}
}
