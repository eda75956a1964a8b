package bots

import (
	"errors"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
)

// lobbyTransport carries a crowd's requests to the player API, and counts them. With Config.Spread it acts as a load
// balancer. It is safe for concurrent use.
type lobbyTransport struct {
	*http.Transport
	nodes *nodes // nil: all requests go to the target

	requests atomic.Int64
	limited  atomic.Int64 // responses with status 429
	unsent   atomic.Int64 // for lack of files or ports
}

func newLobbyTransport(r *run) *lobbyTransport {
	// Each waiting player keeps a connection, so the buffers are small.
	t := &lobbyTransport{Transport: &http.Transport{
		MaxIdleConnsPerHost: maxBots, IdleConnTimeout: callTimeout, ReadBufferSize: 1024, WriteBufferSize: 1024,
	}}
	if r.cfg.Spread {
		t.nodes = r.nodes
	}
	return t
}

// RoundTrip implements http.RoundTripper.
func (t *lobbyTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	t.requests.Add(1)
	// A real player would not get another's idle connection. With this header, which is not sent, package http repeats
	// a request if the server has just closed that.
	req = req.Clone(req.Context())
	req.Header["Idempotency-Key"] = nil
	resp, err := t.send(req)
	if err == nil && resp.StatusCode == http.StatusTooManyRequests {
		t.limited.Add(1)
	}
	if slices.ContainsFunc(exhausted, func(e error) bool { return errors.Is(err, e) }) {
		t.unsent.Add(1)
	}
	return resp, err
}

// send uses a random node that accepts a connection.
func (t *lobbyTransport) send(req *http.Request) (resp *http.Response, err error) {
	if t.nodes == nil || !strings.HasPrefix(req.URL.Path, "/v1/") { // a region's probe has its own address
		return t.Transport.RoundTrip(req)
	}
	known := t.nodes.all()
	for _, i := range rand.Perm(len(known)) {
		to := req.Clone(req.Context())
		to.URL.Scheme, to.URL.Host, _ = strings.Cut(known[i], "://")
		to.Host = ""
		if req.GetBody != nil {
			to.Body, _ = req.GetBody() // of a buffer
		}
		resp, err = t.Transport.RoundTrip(to)
		if e, ok := errors.AsType[*net.OpError](err); !ok || e.Op != "dial" {
			break
		}
	}
	return resp, err
}
