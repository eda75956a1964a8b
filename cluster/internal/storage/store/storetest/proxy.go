package storetest

import (
	"net"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Proxy is the network between a node and PostgreSQL. Its methods may be called from any goroutine.
type Proxy struct {
	URL string

	roundTrip atomic.Int64 // nanoseconds
	requests  atomic.Int64

	mu     sync.Mutex // guards the following
	target string
	down   bool
	conns  []net.Conn
}

// NewProxy returns a Proxy for the server of a URL. It ends with the test.
func NewProxy(t testing.TB, address string) *Proxy {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	p := &Proxy{}
	p.URL = Edit(t, address, func(u *url.URL) { p.target, u.Host = u.Host, l.Addr().String() })
	t.Cleanup(func() { _ = l.Close(); p.SetDown(true) })
	go func() {
		for in, err := l.Accept(); err == nil; in, err = l.Accept() {
			p.serve(in)
		}
	}()
	return p
}

func (p *Proxy) serve(in net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.down {
		if out, err := net.Dial("tcp", p.target); err == nil {
			p.conns = append(p.conns, in, out)
			go relay(in, out, func() {})
			go relay(out, in, func() {
				p.requests.Add(1)
				time.Sleep(time.Duration(p.roundTrip.Load()))
			})
			return
		}
	}
	_ = in.Close()
}

func relay(to, from net.Conn, before func()) {
	defer to.Close()
	for b := make([]byte, 64<<10); ; {
		n, err := from.Read(b)
		if err != nil {
			return
		}
		before()
		if _, err := to.Write(b[:n]); err != nil {
			return
		}
	}
}

// SetDown closes all connections and refuses new ones, or accepts them again.
func (p *Proxy) SetDown(down bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.down = down; down {
		for _, c := range p.conns {
			_ = c.Close()
		}
	}
}

// SetTarget sends new connections to another host and port, as a change in DNS does.
func (p *Proxy) SetTarget(target string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.target = target
}

// SetRoundTrip delays every request.
func (p *Proxy) SetRoundTrip(d time.Duration) { p.roundTrip.Store(int64(d)) }

// Requests returns the number of round trips so far.
func (p *Proxy) Requests() int { return int(p.requests.Load()) }
