package netcode

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/overtime-server/overtime/game/loop"
	"github.com/overtime-server/overtime/netcode/internal/cohort"
	"github.com/overtime-server/overtime/netcode/token"
	"github.com/overtime-server/overtime/schema"
	"github.com/overtime-server/overtime/schema/wire"
)

// lastWords returns what the server said before it closed a connection.
func lastWords(r *tape) (b schema.Bye) {
	r.count(func(m *wire.ServerMessage) bool {
		if x, ok := schema.ReadBye(m); ok {
			b = x
		}
		return false
	})
	return b
}

// Who comes back to a server that was restarted with other keys is told so, and to join again; a token that is simply wrong is not taken for that.
func TestResumeAfterARestart(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", nil)
		after(time.Minute)
		keys, err := token.NewKeyring([]token.Key{{7}})
		if err != nil {
			t.Fatal(err)
		}
		for issued, want := range map[time.Time]schema.CloseCode{
			time.Now().Add(-2 * time.Minute): schema.CloseMatchFailed,
			time.Now():                       schema.CloseResumeToken,
		} {
			tok, err := keys.SignResume(token.Resume{Match: "m", ID: "a", Player: 1, Epoch: 1, Generation: 1, Expiry: issued.Add(resumeLife)})
			if err != nil {
				t.Fatal(err)
			}
			_, r := e.rawHello(schema.Hello{Resume: tok})
			after(100 * time.Millisecond)
			r.expect(t, want)
			if restarted := strings.Contains(lastWords(r).Reason, "restarted"); restarted != (want == schema.CloseMatchFailed) {
				t.Errorf("closed with %d %q", want, lastWords(r).Reason)
			}
		}
	})
}

// Whatever a player is refused for, they are told in words, and the counter keeps its own.
func TestRefusalsHaveWords(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		e.match("m", func(c *loop.Config) { c.Seats = 1 })
		e.rawJoin(e.token("m", "a"))
		for reason, h := range map[string]schema.Hello{
			"match is full": {Token: e.token("m", "b")},
			"unknown match": {Token: e.token("n", "b")},
			"token wrong":   {Token: "x"},
			"version":       {Version: 99},
		} {
			_, r := e.rawHello(h)
			after(100 * time.Millisecond)
			if b := lastWords(r); b.Reason != refusals[reason] || len(b.Reason) < 15 {
				t.Errorf("%s: told %q", reason, b.Reason)
			}
			if n := e.srv.stats.Refused()[reason]; n != 1 {
				t.Errorf("%s: counted %d times", reason, n)
			}
		}
	})
}

// Who leaves before the welcome leaves no ghost.
func TestLeaveBeforeTheWelcome(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		m := e.match("m", nil)
		for _, id := range []string{"a", "b", "c"} {
			c, r := e.rawHello(schema.Hello{Token: e.token("m", id)})
			c.message(c.w.Leave())
			after(100 * time.Millisecond)
			r.expect(t, schema.CloseNormal)
		}
		if i := m.Info(); i.Taken != 0 {
			t.Errorf("%d seats are taken", i.Taken)
		}
	})
}

// Compression is left out for a client that says so in its address, and for everybody where the server says so.
func TestNoCompression(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Config)
		path   string
		want   string
	}{
		"as offered":  {nil, "/v1/play", cohort.GWSOffer},
		"the address": {nil, "/v1/play?a=1&deflate=0", ""},
		"the server":  {func(c *Config) { c.Conn = DefaultConnConfig(); c.Conn.NoCompression = true }, "/v1/play", ""},
	} {
		t.Run(name, func(t *testing.T) {
			virtual(t, c.change, func(t *testing.T, ctx context.Context, e *edge) {
				e.match("m", nil)
				p, _, err := e.joined(e.token("m", "a"), func(h handshake) handshake {
					h.request = "GET " + c.path + " HTTP/1.1"
					return h.set("Sec-WebSocket-Extensions", deflating)
				})
				if err != nil {
					t.Fatal(err)
				}
				defer p.Close()
				if got := p.resp.Header.Get("Sec-WebSocket-Extensions"); got != c.want {
					t.Errorf("answered %q", got)
				}
			})
		})
	}
}

// A refused upgrade names what to upgrade to.
func TestUpgradeRequired(t *testing.T) {
	virtual(t, nil, func(t *testing.T, ctx context.Context, e *edge) {
		c, err := e.raw(func(h handshake) handshake { return h.set("Upgrade", "") })
		if err == nil || c.resp.StatusCode != http.StatusUpgradeRequired || c.resp.Header.Get("Upgrade") != "websocket" {
			t.Errorf("%v, %v", c.resp, err)
		}
		c.Close()
	})
}

// Clients' own close codes share one counter.
func TestCloseCodesAreBounded(t *testing.T) {
	s := newStats()
	for code := range schema.CloseCode(5000) {
		s.ended(code, ConnStats{})
	}
	if n := len(s.Closes()); n > 3000+15+1 || s.Closes()[3000] != 5000-3000-15 || s.Closes()[schema.CloseTooSlow] != 1 {
		t.Errorf("%d codes, %d of clients' own", n, s.Closes()[3000])
	}
}
