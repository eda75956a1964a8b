package nodetest

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/overtime-server/overtime/cluster"
)

// A Network has the nodes, the clients and the mock servers of a test.
type Network struct {
	Start  func(cluster.Config) (*cluster.Node, error)
	Dial   func(ctx context.Context, network, addr string) (net.Conn, error) // nil: the machine's
	Listen func() (net.Listener, error)
}

// Net is the machine's loopback, except while simtest.Loopback runs a test.
var Net = Network{Start: cluster.Start, Listen: func() (net.Listener, error) {
	return net.Listen("tcp",
		"127.0.0.1:0")
}}

// Serve runs a mock server until the test ends.
func Serve(t testing.TB, h http.Handler) *httptest.Server {
	t.Helper()
	l, err := Net.Listen()
	if err != nil {
		t.Fatal(err)
	}
	s := &httptest.Server{Listener: l, Config: &http.Server{Handler: h}}
	s.Start()
	t.Cleanup(s.Close)
	return s
}
