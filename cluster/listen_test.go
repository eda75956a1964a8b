package cluster_test

import (
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/overtime-server/overtime/cluster"
	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/testing/logtest"
	"github.com/overtime-server/overtime/cluster/internal/testing/nodetest"
	"github.com/overtime-server/overtime/netcode/client"
	"github.com/overtime-server/overtime/schema"
)

// A handshake that says nothing, or a byte now and then, is ended; so is one that stops in the middle of TLS.
func TestHalfOpenHandshakesEnd(t *testing.T) {
	t.Parallel()
	plain := nodetest.Start(t, nil)
	cert, key, _ := nodetest.WriteCertificate(t)
	secure := nodetest.Start(t, func(c *cluster.Config) { c.TLSCert, c.TLSKey = cert, key })
	var all sync.WaitGroup // all at once, which t.Parallel would not do on a machine with few cores
	defer all.Wait()
	for name, c := range map[string]struct {
		node *cluster.Node
		say  string
		drip string
		tls  bool // after a TLS handshake
	}{
		"silent":            {node: plain},
		"half a request":    {node: plain, say: "GET /v1/play HTTP/1.1\r\nHost: x\r\n"},
		"dripping":          {node: plain, say: "GET /v1/play HTTP/1.1\r\nHost: x\r\nX: ", drip: "a"},
		"silent to TLS":     {node: secure},
		"half a TLS record": {node: secure, say: "\x16\x03\x01\x02\x00\x01"},
		"silent over TLS":   {node: secure, tls: true},
	} {
		all.Go(func() {
			conn, err := net.Dial("tcp", nodetest.Inside(c.node).PlayerListener.Addr.String())
			if err != nil {
				t.Error(err)
				return
			}
			defer conn.Close()
			if c.tls {
				s := tls.Client(conn, &tls.Config{InsecureSkipVerify: true}) // whose it is does not matter here
				err = s.Handshake()
			}
			if err == nil {
				_, err = conn.Write([]byte(c.say))
			}
			var timeout net.Error
			if errors.As(err, &timeout) && timeout.Timeout() {
				t.Errorf("%s: %v", name, err)
				return
			} // on a busy machine the other side may have hung up by now
			if gone := hangsUp(conn, c.drip, time.Now().Add(nodetest.Patience)); !gone {
				t.Errorf("%s: still open after %v", name, nodetest.Patience)
			}
		})
	}
}

// hangsUp reads, and says drip every 250 ms, until the other side hangs up or the time is over.
func hangsUp(conn net.Conn, drip string, until time.Time) bool {
	buf := make([]byte, 512)
	for {
		step := time.Now().Add(250 * time.Millisecond)
		if drip == "" || step.After(until) {
			step = until
		}
		_ = conn.SetReadDeadline(step)
		_, err := conn.Read(buf)
		if timeout, ok := err.(net.Error); err != nil && !(ok && timeout.Timeout()) {
			return true
		}
		if err != nil && !time.Now().Before(until) {
			return false
		}
		if _, err := conn.Write([]byte(drip)); drip != "" && err != nil {
			return true
		}
	}
}

// Too long a header gets 431, or the connection is reset before the client has read that.
func TestHeadersAreBounded(t *testing.T) {
	n := nodetest.Start(t, nil)
	h := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	for _, url := range []string{n.URL() + "/healthz", n.AdminURL() + "/v1/matches"} {
		for size, want := range map[int]int{24 << 10: 200, 4 * listener.MaxHeader: 431} {
			r, err := http.NewRequest("GET", url, nil)
			if err != nil {
				t.Fatal(err)
			}
			r.Header.Set("X-Long", strings.Repeat("x", size))
			resp, err := h.Do(r)
			if err != nil && want == 431 {
				continue
			}
			if err != nil {
				t.Fatal(err)
			}
			resp.Body.Close()
			if resp.StatusCode != want {
				t.Errorf("%s: status %d for %d bytes of header, want %d", url, resp.StatusCode, size, want)
			}
		}
	}
}

func TestPlayOverTLS(t *testing.T) {
	cert, key, pool := nodetest.WriteCertificate(t)
	n := nodetest.Start(t, func(c *cluster.Config) { c.TLSCert, c.TLSKey = cert, key })
	conf := &tls.Config{RootCAs: pool}
	h := &http.Client{Transport: &http.Transport{TLSClientConfig: conf, DisableKeepAlives: true, ForceAttemptHTTP2: true}}
	resp, err := h.Post(n.URL()+"/v1/quickplay", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	a := nodetest.Answer{Status: resp.StatusCode, Body: body}
	url := a.Field(t, "url")
	if want := "wss://" + nodetest.Inside(n).PlayerListener.Addr.String() + "/v1/play"; url != want {
		t.Fatalf("url %s, want %s", url, want)
	}
	p := &nodetest.Player{T: t, Welcomes: make(chan *schema.Welcome, 1), End: make(chan error, 1)}
	p.Client, err = client.New(client.Config{URL: url, Token: a.Field(t, "token"), TLS: conf, Handler: p, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	go func() { p.End <- p.Client.Run(t.Context()) }()
	p.Welcomed()
	p.Client.Leave()
	if err := <-p.End; err != nil {
		t.Errorf("the client ended with %v", err)
	}
}

// The admin listener speaks TLS where it has a certificate, and the log warns of one without that others can reach.
func TestAdminOverTLS(t *testing.T) {
	log := &logtest.Buffer{}
	cert, key, pool := nodetest.WriteCertificate(t)
	n := nodetest.Start(t, func(c *cluster.Config) { c.AdminTLSCert, c.AdminTLSKey = cert, key })
	h := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}, DisableKeepAlives: true}}
	resp, err := h.Get(n.AdminURL() + "/v1/nodes")
	if err != nil {
		t.Fatal(err)
	}
	if resp.Body.Close(); resp.StatusCode != 200 || !strings.HasPrefix(n.AdminURL(), "https://") {
		t.Errorf("%s: %d", n.AdminURL(), resp.StatusCode)
	}
	nodetest.Start(t, func(c *cluster.Config) {
		c.Admin, c.AdminKey, c.Log = "0.0.0.0:0", "s3cret", slog.New(slog.NewTextHandler(log, nil))
	})
	if !log.Has("admin API has no TLS") {
		t.Error("the log does not warn")
	}
}

// A node that refuses connections of players answers operators.
func TestOperatorsAreAnsweredInACrowd(t *testing.T) {
	n := nodetest.Start(t, func(c *cluster.Config) { nodetest.Env(c).OpenFiles = 40 }) // half of them for connections that say nothing
	for range 200 {
		c, err := net.Dial("tcp", nodetest.Inside(n).PlayerListener.Addr.String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
	}
	nodetest.Eventually(t, "some are refused", func() bool { return nodetest.Inside(n).Limiter.Refused() >= 180 })
	began := time.Now()
	a := nodetest.Do(t, "GET", n.AdminURL()+"/metrics", "")
	if a.Status != 200 || !strings.Contains(string(a.Body), "overtime_idle_connections_refused_total 1") {
		t.Errorf("%d after %v", a.Status, time.Since(began))
	}
}
