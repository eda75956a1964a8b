package develop

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/lxzan/gws"
)

const testKey accessKey = "THEDEVELOPERSKEY"

// cookie is what the developer's browser sends.
var cookie = testKey.cookieName() + "=" + string(testKey)

// rig is the page of overtime dev in front of a stand-in for the game.
type rig struct {
	*developer
	t   *testing.T
	url string
}

func newRig(t *testing.T) *rig {
	config := Config{Log: io.Discard, Hosts: []string{"https://tunnel.example", ".tunnels.example"}}
	d := &developer{Config: config, reportKey: "key", key: testKey, tried: make(chan struct{})}
	front := httptest.NewServer(d.routes())
	t.Cleanup(front.Close)
	return &rig{d, t, front.URL}
}

func (g *rig) startGame() {
	game := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" {
			w.Header().Set("Content-Security-Policy", "default-src 'self'")
			_, _ = io.WriteString(w, "<!doctype html><title>Game</title>")
			return
		}
		w.Header().Set("Scheme", r.Header.Get("X-Forwarded-Proto"))
		w.Header().Set("Access-Control-Allow-Origin", "*") // as the client library has
		_, _ = io.WriteString(w, "host "+r.Host+" origin "+r.Header.Get("Origin"))
	}))
	g.t.Cleanup(game.Close)
	g.current = &program{listen: strings.TrimPrefix(game.URL, "http://")}
}

// do sends a request with the developer's cookie; headers are pairs of name and value.
func (g *rig) do(method, path, body string, headers ...string) (int, http.Header, string) {
	g.t.Helper()
	r, _ := http.NewRequestWithContext(g.t.Context(), method, g.url+path, strings.NewReader(body))
	r.Header.Set("Cookie", cookie)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	if host := r.Header.Get("Host"); host != "" {
		r.Host = host
	}
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		g.t.Fatal(err)
	}
	defer a.Body.Close()
	b, _ := io.ReadAll(a.Body)
	return a.StatusCode, a.Header, string(b)
}

type listener struct {
	gws.BuiltinEventHandler
	updates chan update
}

func (l listener) OnMessage(_ *gws.Conn, m *gws.Message) {
	var u update
	_ = json.Unmarshal(m.Bytes(), &u)
	l.updates <- u
}

// listen opens the WebSocket of the overlay, and returns a function that waits for its next update.
func (g *rig) listen(header http.Header) func() update {
	g.t.Helper()
	l := listener{updates: make(chan update, 16)}
	addr := strings.Replace(g.url, "http", "ws", 1) + "/_dev/news"
	socket, _, err := gws.NewClient(l, &gws.ClientOption{Addr: addr, RequestHeader: header})
	if err != nil {
		g.t.Fatal(err)
	}
	g.t.Cleanup(func() { socket.NetConn().Close() })
	go socket.ReadLoop()
	return func() update {
		select {
		case u := <-l.updates:
			return u
		case <-time.After(time.Minute):
			g.t.Fatal("no update")
			return update{}
		}
	}
}

// Before the first build, a page shows why it fails. Then pages get the overlay, and all else passes unchanged.
func TestPage(t *testing.T) {
	g := newRig(t)
	g.say("build", "no such thing")
	if status, _, text := g.do("GET", "/", ""); status != 503 || !strings.Contains(text, "/_dev/news") {
		t.Errorf("%d %s", status, text)
	}
	g.startGame()
	want := "<!doctype html><title>Game</title>" + g.news.overlay()
	if status, _, text := g.do("GET", "/", ""); status != 200 || text != want {
		t.Errorf("%d %s", status, text)
	}
	close(g.tried)
	if _, _, text := g.do("GET", "/_dev/overlay", ""); text != g.news.overlay() {
		t.Errorf("Vite's pages get %s", text)
	}
	if _, _, text := g.do("GET", "/v1/x", ""); text != "host "+strings.TrimPrefix(g.url, "http://")+" origin " {
		t.Error(text)
	}

	next := g.listen(http.Header{"Origin": {g.url}, "Cookie": {cookie}})
	first := next()
	if first.Text != "build: no such thing" {
		t.Error(first)
	}
	g.do("POST", "/_dev/report/key?kind=state", "Mana was removed")
	if u, _ := g.news.read(); u != first {
		t.Errorf("after a note, pages are told %q", u.Text)
	}
	g.do("POST", "/_dev/report/key?kind=rules", "a <b>panic")
	if u := next(); u.Text != "rules: a <b>panic" || u.Page != first.Page {
		t.Error(u)
	}
	g.news.reloadPages()
	if u := next(); u.Page == first.Page {
		t.Error("no reload")
	}
	for _, visitor := range []http.Header{{"X-Forwarded-For": {"192.0.2.1"}, "Cookie": {cookie}}, {}} {
		if u := g.listen(visitor)(); u.Text == "" || strings.Contains(u.Text, "panic") {
			t.Errorf("a visitor with %v sees %q", visitor, u.Text)
		}
	}
}

func TestAccess(t *testing.T) {
	g := newRig(t)
	g.startGame()
	for _, c := range []struct {
		request string
		headers []string
		want    int
	}{
		{"GET /", []string{"Host", "localhost:8080"}, 200},
		{"GET /", []string{"Host", "192.168.1.5:8080"}, 200},
		{"GET /", []string{"Host", "Tunnel.example"}, 200},
		{"GET /", []string{"Host", "my.tunnels.example"}, 200},
		{"GET /", []string{"Host", "mytunnels.example"}, 403},
		{"GET /", []string{"Host", "my.tunnel.example"}, 403},
		{"GET /", []string{"Host", "rebound.example:8080"}, 403},
		{"GET /_dev/news", []string{"Host", "rebound.example:8080"}, 403},
		{"GET /_dev/news", []string{"Origin", "https://other.example", "Upgrade", "websocket"}, 403},
		{"GET /_dev/news", []string{"Origin", "null", "Upgrade", "websocket"}, 403},
		{"GET /_dev/replay", nil, 200},
		{"GET /_dev/replay", []string{"Sec-Fetch-Site", "cross-site"}, 403},
		{"GET /_dev/replay", []string{"X-Forwarded-For", "192.0.2.1"}, 403},
		{"GET /_dev/replay", []string{"Cookie", ""}, 403},
		{"GET /_dev/players", []string{"Cookie", ""}, 403},
		{"POST /_dev/report?kind=rules", nil, 404},
		{"POST /_dev/report/guess?kind=rules", nil, 404},
		{"POST /_dev/literals/guess", nil, 404},
		{"POST /_dev/report/key?kind=rules", []string{"Origin", "https://other.example"}, 403},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		if status, _, _ := g.do(method, path, "forged", c.headers...); status != c.want {
			t.Errorf("%s %v: status %d, want %d", c.request, c.headers, status, c.want)
		}
	}
	if u, _ := g.news.read(); u.Text != "" {
		t.Errorf("the bar shows %q", u.Text)
	}
}

// A page from Vite's port uses the game as its own page does. Other origins are left to the game.
func TestLocalOrigins(t *testing.T) {
	g := newRig(t)
	g.startGame()
	for origin, local := range map[string]bool{
		"http://localhost:5173": true, "http://[::1]:3000": true, "https://other.example": false,
		"http://localhost.other.example": false, "null": false,
	} {
		_, h, text := g.do("POST", "/v1/guest", "", "Origin", origin)
		allowed := strings.Join(h.Values("Access-Control-Allow-Origin"), ", ")
		if (allowed == origin) != local || strings.HasSuffix(text, origin) == local {
			t.Errorf("%s: headers %v, the game saw %q", origin, h, text)
		}
		status, h, _ := g.do("OPTIONS", "/v1/guest", "", "Origin", origin,
			"Access-Control-Request-Method", "POST", "Access-Control-Request-Headers", "authorization")
		if (status == 204 && h.Get("Access-Control-Allow-Headers") == "authorization") != local {
			t.Errorf("%s: preflight %d %v", origin, status, h)
		}
	}
}

func TestControlCharactersAreEscaped(t *testing.T) {
	var log bytes.Buffer
	d := &developer{Config: Config{Log: &log}}
	d.say("rules\x1b[2J", "%s", "panic: \x1b]0;title\a\rx\u009b\u202e\r\n\tgrüße.go:1")
	want := `rules\u001b[2J: panic: \u001b]0;title\u0007\u000dx\u009b\u202e` + "\n           \tgrüße.go:1\n"
	if !strings.HasSuffix(log.String(), want) {
		t.Errorf("%q", log.String())
	}
}

func TestTheGameLearnsTheBrowsersScheme(t *testing.T) {
	g := newRig(t)
	g.startGame()
	for _, c := range []struct{ header, value, want string }{
		{"Accept", "*/*", "http"},
		{"X-Forwarded-Proto", "https", "https"},
		{"Forwarded", `for=192.0.2.1;proto="https", proto=http`, "https"},
		{"Forwarded", "for=192.0.2.1;proto=http, proto=https", "http"},
	} {
		if _, h, _ := g.do("POST", "/v1/quickplay", "", c.header, c.value); h.Get("Scheme") != c.want {
			t.Errorf("%s: %s gives %q, want %s", c.header, c.value, h.Get("Scheme"), c.want)
		}
	}
}
