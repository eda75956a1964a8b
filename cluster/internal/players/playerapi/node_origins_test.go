package playerapi_test

import (
	"net"
	"net/http"
	"strconv"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
)

// pageStatus returns how a node answers a page of origin: its WebSocket handshake, and a call under CORS.
func pageStatus(t *testing.T, n *cluster.Node, origin string) (socket, call int) {
	t.Helper()
	// Without a key the handshake ends in 400, but only once the origin has been accepted.
	socket = nodetest.Do(t, "GET", n.URL()+"/v1/play", "", "Origin", origin, "Connection", "Upgrade", "Upgrade",
		"websocket",
		"Sec-WebSocket-Version", "13").Status
	return socket, nodetest.Do(t, "GET", n.URL()+"/v1/types/tag", "", "Origin", origin).Status
}

func admitsPage(t *testing.T, n *cluster.Node, origin string) bool {
	t.Helper()
	socket, call := pageStatus(t, n, origin)
	return socket == http.StatusBadRequest && call == http.StatusOK
}

func TestPagesOfOtherNodesAreOwnOrigins(t *testing.T) {
	nodes := nodetest.StartCluster(t, 2, func(i int, c *cluster.Config) {
		if i == 0 {
			c.Public = "https://one.example.com/game"
		}
	})
	first, second := nodes[0], nodes[1]
	port := strconv.Itoa(nodetest.Inside(first).PlayerListener.Addr.(*net.TCPAddr).Port)
	pages := []string{"https://one.example.com", "http://127.0.0.1:" + port, "http://localhost:" + port}
	if !admitsPage(t, second, pages[0]) || !admitsPage(t, first, second.URL()) {
		t.Error("the page of a node's public URL is refused right after the join")
	}
	for _, origin := range pages {
		nodetest.Eventually(t, origin+" is admitted", func() bool { return admitsPage(t, second, origin) })
	}

	// Asking for the page under a name does not make that name the cluster's.
	nodetest.Do(t, "GET", first.URL()+"/", "", "Host", "foreign.example.com", "Origin", "http://foreign.example.com")
	nodetest.Stop(t, first)
	third := nodetest.Start(t, func(c *cluster.Config) {
		c.Gossip, c.SecretFile, c.Join = "127.0.0.1:0", nodetest.Inside(second).Config.SecretFile,
			[]string{nodetest.Inside(second).Peers.Members().Addr()}
	})
	for _, n := range []*cluster.Node{second, third} {
		for _, origin := range pages {
			nodetest.Eventually(t, origin+" is admitted after its node is gone",
				func() bool { return admitsPage(t, n, origin) })
		}
		for _, origin := range []string{
			"http://foreign.example.com", "http://foreign.example.com:" + port, "http://one.example.com",
			"https://one.example.com:8443", "http://localhost", second.AdminURL(), "null",
		} {
			socket, call := pageStatus(t, n, origin)
			if socket != http.StatusForbidden || call != http.StatusForbidden {
				t.Errorf("%s: statuses %d and %d, want 403", origin, socket, call)
			}
		}
	}
}
