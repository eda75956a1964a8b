package simtest

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"testing"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
)

// Loopback runs a test that is written for package nodetest in virtual time, once for each seed. Meanwhile nodetest.Net
// and http.DefaultTransport lead into the simulation, so neither the test nor its parents may be parallel. Clients and
// mock servers are on 127.0.0.1, and each node has a loopback address of its own.
func Loopback(t *testing.T, test func(t *testing.T)) {
	realNet, realTransport := nodetest.Net, http.DefaultTransport
	defer func() { nodetest.Net, http.DefaultTransport = realNet, realTransport }()
	eachSeed(t, max(1, *SeedCount), func(t *testing.T, seed uint64) {
		simulate(t, seed, func(w *World) {
			local := w.Net.Host("127.0.0.1")
			http.DefaultTransport = &http.Transport{DialContext: local.Dial, DisableKeepAlives: true}
			nodetest.Net = nodetest.Network{Start: w.startOnLoopback, Dial: local.Dial,
				Listen: func() (net.Listener, error) { return local.Listen(0), nil }}
			test(w.T)
		})
	})
}

func (w *World) startOnLoopback(cfg cluster.Config) (*cluster.Node, error) {
	own := cfg.Log
	n := w.newNode(fmt.Sprint("127.0.0.", w.Started+2), &cfg)
	cfg.Log = cmp.Or(own, cfg.Log)
	if cfg.Gossip != "" {
		cfg.Gossip, cfg.Link = n.Machine.Addr(simnet.GossipPort), n.Machine.Addr(linkPort)
	}
	err := w.start(n, cfg)
	return n.Node, err
}
