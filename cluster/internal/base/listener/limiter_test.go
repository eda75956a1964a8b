package listener

import (
	"bytes"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// caller is a connection from an address.
type caller struct {
	net.Conn
	from   string
	closed bool
}

func (c *caller) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.from))
}
func (c *caller) Close() error { c.closed = true; return nil }

// Ten times as many silent connections as there are files leave half of the files free, and three quarters of the rest to other networks.
func TestLimiter(t *testing.T) {
	log := &bytes.Buffer{}
	l := NewLimiter(1024, netip.Addr.IsLoopback, slog.New(slog.NewTextHandler(log, nil)))
	open := func(count int, from func(i int) string) (in []*caller) {
		for i := range count {
			x := &caller{from: from(i)}
			if l.State(x, http.StateNew); !x.closed {
				in = append(in, x)
			}
		}
		return in
	}
	one := open(10240, func(int) string { return "203.0.113.9:1" })
	household := open(10240, func(i int) string { return fmt.Sprintf("[2001:db8:0:%x::1]:1", i%256) })
	if len(one) != 128 || len(household) != 128 || l.Refused() != 2*10240-256 {
		t.Errorf("one address holds %d, one household %d; %d refused", len(one), len(household), l.Refused())
	}
	if n := strings.Count(log.String(), "refused"); n < 1 || n > 4 {
		t.Errorf("the log has %d words on it", n)
	}
	if others := open(10240, func(i int) string { return fmt.Sprintf("198.51.%d.%d:1", i/250, i%250) }); len(others) != 256 {
		t.Errorf("others hold %d", len(others))
	}
	for _, x := range one {
		l.State(x, http.StateHijacked) // they are players now
		l.State(x, http.StateClosed)
	}
	if proxy := open(200, func(int) string { return "127.0.0.1:1" }); len(proxy) != 128 {
		t.Errorf("a proxy gets %d of what is free, want 128", len(proxy))
	}
}

// Idle connections are kept for a long time, so they must never keep a new client out.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	l := NewLimiter(8, netip.Addr.IsLoopback, slog.New(slog.DiscardHandler))
	open := func(states ...http.ConnState) *caller {
		c := &caller{from: "127.0.0.1:1"}
		l.State(c, http.StateNew)
		for _, s := range states {
			l.State(c, s)
		}
		return c
	}
	busy, socket := open(http.StateIdle, http.StateActive), open(http.StateIdle, http.StateHijacked)
	oldest, newer, silent := open(http.StateIdle), open(http.StateIdle), open()
	if c := open(); c.closed || !oldest.closed || newer.closed {
		t.Errorf("closed: new %v, oldest idle %v, newer idle %v", c.closed, oldest.closed, newer.closed)
	}
	l.State(oldest, http.StateClosed)
	if a, b := open(), open(); a.closed || !b.closed || busy.closed || socket.closed || silent.closed {
		t.Errorf("closed: last that fits %v, next %v, busy %v, WebSocket %v",
			a.closed, b.closed, busy.closed, socket.closed)
	}
}

// A line that is longer than the limit must not keep out the players who have seats.
func TestLongPollsMakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(8, netip.Addr.IsLoopback, slog.New(slog.DiscardHandler))
		var all [5]caller
		for i := range all {
			all[i].from = "127.0.0.1:1"
			l.State(&all[i], http.StateNew)
			l.State(&all[i], http.StateActive)
			path := "/v1/quickplay?wait=20s"
			if i == 0 {
				path = "/level.bin"
			}
			l.Request(&all[i], httptest.NewRequest(http.MethodGet, path, nil))
			time.Sleep(time.Second)
		}
		if all[0].closed || !all[1].closed || all[2].closed || all[4].closed || l.Refused() != 1 {
			t.Errorf("%+v", all)
		}
	})
}

func TestStreamsOfEventsMakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := NewLimiter(2, netip.Addr.IsLoopback, slog.New(slog.DiscardHandler))
		stream, player := &caller{from: "127.0.0.1:1"}, &caller{from: "127.0.0.1:2"}
		r := httptest.NewRequest(http.MethodGet, "/news", nil)
		r.Header.Set("Accept", "text/event-stream")
		l.State(stream, http.StateNew)
		l.Request(stream, r)
		time.Sleep(longPoll)
		l.State(player, http.StateNew)
		if !stream.closed || player.closed {
			t.Errorf("closed: the stream %v, the new connection %v", stream.closed, player.closed)
		}
	})
}
