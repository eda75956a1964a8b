package admin

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/base/listener"
	"github.com/overtime-server/overtime/cluster/internal/base/vocab"
	"github.com/overtime-server/overtime/cluster/internal/testing/simnet"
)

// listen serves an API as a node does, on ln.
func listen(t *testing.T, s *Server, ln net.Listener) {
	l, err := listener.Open(func(string, string) (net.Listener, error) { return ln, nil }, "admin listener", "")
	if err != nil {
		t.Fatal(err)
	}
	l.ForOperators(s, nil, slog.New(slog.DiscardHandler))
	var served sync.WaitGroup
	served.Go(func() { _ = l.Serve() })
	t.Cleanup(func() { l.Close(); served.Wait() })
}

// longResults gives a node two megabytes of results.
func longResults(n *fakeNode) {
	for i := range 1000 {
		n.results = append(n.results, vocab.Match{ID: fmt.Sprintf("m%03d", i), Ended: time.UnixMilli(1), Result: []byte(`"` + strings.Repeat("x", 2000) + `"`)})
	}
}

// Ten times as many callers as once took 1.5 GB, who ask for all results and read none: memory is bounded, and the operator gets the list.
func TestSlowReaders(t *testing.T) {
	s, n := newTest(t, func(c *Config) { c.Key, c.ReadKey = "s3cret", "r3ader" })
	longResults(n)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	listen(t, s, &small{ln})
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	before := heap()
	var answered sync.WaitGroup
	status := make(chan string, 400)
	for range cap(status) {
		c, err := net.Dial("tcp", ln.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		answered.Go(func() {
			fmt.Fprintf(c, "GET /v1/results?limit=1000 HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer r3ader\r\n\r\n")
			line, _ := bufio.NewReaderSize(c, 16).ReadString('\n')
			status <- strings.TrimSpace(line)
		})
	}
	answered.Wait()
	grown := int64(heap()-before) >> 20
	got := map[string]int{}
	for range cap(status) {
		got[<-status]++
	}
	t.Logf("%d MB for %v", grown, got)
	if grown > 80 || got["HTTP/1.1 200 OK"] < 8 || got["HTTP/1.1 200 OK"]+got["HTTP/1.1 503 Service Unavailable"] != cap(status) {
		t.Errorf("%d MB for %v", grown, got)
	}
	r, _ := http.NewRequest("GET", "http://"+ln.Addr().String()+"/v1/results?limit=1000", nil)
	r.Header.Set("Authorization", "Bearer s3cret")
	a, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	if b, err := io.ReadAll(a.Body); a.StatusCode != 200 || len(b) < 2e6 {
		t.Errorf("the operator gets %d, %d bytes, %v", a.StatusCode, len(b), err)
	}
}

// small has connections for which the kernel holds little.
type small struct{ net.Listener }

func (l *small) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		err = c.(*net.TCPConn).SetWriteBuffer(4096)
	}
	return c, err
}

// Whoever reads nothing, or announces a body that never comes, with or without a key, has the connection for a minute at most.
func TestConnectionsThatStandStill(t *testing.T) {
	for name, c := range map[string]struct {
		ask  string
		most time.Duration
	}{
		"an answer that nobody reads":     {"GET /v1/results?limit=1000 HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer s3cret\r\n\r\n", 61 * time.Second},
		"a body that never comes":         {"POST /v1/matches HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer s3cret\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n{", 12 * time.Second},
		"the same without a key":          {"POST /v1/matches HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{", 12 * time.Second},
		"the same where nothing is there": {"POST /v1/none HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer s3cret\r\nContent-Length: 9\r\n\r\n{", 12 * time.Second},
		"a body where none is wanted":     {"POST /v1/nodes/n1/drain HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer s3cret\r\nContent-Length: 9\r\n\r\n{", 12 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, n := newTest(t, func(c *Config) { c.Key = "s3cret" })
				longResults(n)
				net := simnet.New(1)
				host := net.Host("node")
				closed := make(chan struct{})
				ln := &watched{Listener: host.Listen(8081), closed: closed}
				listen(t, s, ln)
				client, err := net.Host("client").Dial(t.Context(), "tcp", host.Addr(8081))
				if err != nil {
					t.Fatal(err)
				}
				defer client.Close()
				began := time.Now()
				fmt.Fprint(client, c.ask)
				select {
				case <-closed:
				case <-time.After(10 * time.Minute):
				}
				if took := time.Since(began); took > c.most {
					t.Errorf("the connection is held for %v", took)
				}
				if used := s.answersOf(RoleAdmin).used.Load() + s.bodies.used.Load(); used != 0 {
					synctest.Wait()
					if used = s.answersOf(RoleAdmin).used.Load() + s.bodies.used.Load(); used != 0 {
						t.Errorf("%d bytes are still reserved", used)
					}
				}
			})
		})
	}
}

// watched closes a channel when its first connection is closed.
type watched struct {
	net.Listener
	closed chan struct{}
}

func (l *watched) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &watchedConn{Conn: c, closed: l.closed}, nil
}

type watchedConn struct {
	net.Conn
	once   sync.Once
	closed chan struct{}
}

func (c *watchedConn) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}
