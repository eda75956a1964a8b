package nodetest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/netcode/token"
)

// StartCluster runs nodes on loopback that know each other.
func StartCluster(t testing.TB, count int, change func(i int, c *cluster.Config)) []*cluster.Node {
	t.Helper()
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(token.GenerateKey().Line()), 0o600); err != nil {
		t.Fatal(err)
	}
	var nodes []*cluster.Node
	for i := range count {
		nodes = append(nodes, Start(t, func(c *cluster.Config) {
			c.Gossip, c.SecretFile = "127.0.0.1:0", secret
			for _, n := range nodes {
				c.Join = append(c.Join, Inside(n).Peers.Members().Addr())
			}
			if change != nil {
				change(i, c)
			}
		}))
	}
	Eventually(t, "all nodes know each other", func() bool {
		for _, n := range nodes {
			if len(Inside(n).Peers.Others()) != count-1 {
				return false
			}
		}
		return true
	})
	return nodes
}

// Eventually waits until something holds.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(Patience); ; time.Sleep(5 * time.Millisecond) {
		if holds() {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s: not within %v", what, Patience)
		}
	}
}

// OwnerOf returns the node that has a match.
func OwnerOf(nodes []*cluster.Node, match string) *cluster.Node {
	for _, n := range nodes {
		if Inside(n).Host.Get(match) != nil {
			return n
		}
	}
	return nil
}
