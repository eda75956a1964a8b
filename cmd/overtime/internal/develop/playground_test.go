package develop

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lxzan/gws"
)

func TestPlaygroundIsForTheDeveloperAlone(t *testing.T) {
	g := newRig(t)
	g.developer.url, g.tmp = g.url, t.TempDir()
	t.Cleanup(g.seats.close)
	if status, _, _ := g.do("GET", "/_dev/playground/games", ""); status != http.StatusServiceUnavailable {
		t.Errorf("before the first build: status %d", status)
	}
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/_dev/games" { // a program of an earlier release
			http.NotFound(w, r)
			return
		}
		fmt.Fprintln(w, r.Method, r.URL, r.Header.Get("Authorization"))
	}))
	defer admin.Close()
	g.current = &program{build: 2, admin: admin.Listener.Addr().String()}
	if err := os.WriteFile(filepath.Join(g.tmp, "key-2"), []byte("key"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		method, path string
		status       int
		body         string
	}{
		{"GET", "", http.StatusOK, "<title>Playground"},
		{"GET", ".js", http.StatusOK, "/_dev/playground/"},
		{"GET", "/games", http.StatusBadGateway, "later version of Overtime"},
		{"GET", "/v1/matches/m/state", http.StatusOK, "GET /v1/matches/m/state Bearer key"},
		{"POST", "/v1/matches", http.StatusOK, "POST /v1/matches Bearer key"},
		{"POST", "/seats/2", http.StatusOK, `"url":"ws` + g.url[len("http"):] + `/_dev/playground/seats/2/play"`},
		{"GET", "/seats/256/play", http.StatusNotFound, "seats 1 to 255"},
		{"POST", "/seats/2/network?latency=100&stall=0", http.StatusNoContent, ""},
		{"POST", "/seats/2", http.StatusOK, `"latency":100`},
		{"POST", "/seats/256", http.StatusNotFound, "seats 1 to 255"},
	} {
		path := playgroundPath + tt.path
		if status, _, body := g.do(tt.method, path, ""); status != tt.status || !strings.Contains(body, tt.body) {
			t.Errorf("%s %s: %d %.200s", tt.method, path, status, body)
		}
		for name, value := range map[string]string{
			"Sec-Fetch-Site": "cross-site", "Origin": "http://localhost:3000", "X-Forwarded-For": "192.0.2.1",
			"Host":   "203.0.113.7:8080", // as behind ssh -R
			"Cookie": "",                 // and there under the name localhost
		} {
			if status, _, _ := g.do(tt.method, path, "", name, value); status != http.StatusForbidden {
				t.Errorf("%s %s with %s: status %d", tt.method, path, name, status)
			}
		}
	}
	if status, _, _ := g.do("POST", playgroundPath+"/v1/nodes/n/drain", ""); status != http.StatusNotFound {
		t.Errorf("an operation that the page does not need: status %d", status)
	}
}

func TestTunnelsAreNotTheDeveloper(t *testing.T) {
	g := newRig(t)
	name, _ := os.Hostname()
	for host, want := range map[string]int{
		"localhost:9000": 200, "[::1]:8080": 200, "0.0.0.0:8080": 200, name + ":8080": 200,
		"tunnel.example": 403, "my.tunnels.example:8080": 403, "[2001:db8::7]:8080": 403,
	} {
		if status, _, _ := g.do("GET", playgroundPath, "", "Host", host); status != want {
			t.Errorf("%s: status %d, want %d", host, status, want)
		}
	}
}

func TestThePrintedAddressOpensThePlayground(t *testing.T) {
	g := newRig(t)
	wrong := testKey.cookieName() + "=guess"
	status, h, text := g.do("GET", playgroundPath+"?key=guess", "", "Cookie", wrong)
	if status != http.StatusForbidden || h.Get("Set-Cookie") != "" || !strings.Contains(text, "terminal") {
		t.Errorf("with a wrong key: %d %v %s", status, h, text)
	}
	status, h, _ = g.do("GET", g.keyedURL(playgroundPath), "", "Cookie", wrong)
	if status != http.StatusOK || !strings.HasPrefix(h.Get("Set-Cookie"), cookie+";") {
		t.Errorf("with the key: %d %v", status, h)
	}
	dir := filepath.Join(t.TempDir(), "overtime")
	if key := loadAccessKey(dir); key != loadAccessKey(dir) || key == loadAccessKey(t.TempDir()) {
		t.Error("a user must have the same key in each run, and another user another")
	}
}

func TestSeatPlaysThroughThePagesPort(t *testing.T) {
	g := newRig(t)
	g.developer.url = g.url
	t.Cleanup(g.seats.close)
	game := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if socket, err := gws.NewUpgrader(gws.BuiltinEventHandler{}, nil).Upgrade(w, r); err == nil {
			_ = socket.WriteString(`{"text":"` + r.URL.String() + `"}`)
			socket.ReadLoop()
		}
	}))
	defer game.Close()
	g.current = &program{listen: game.Listener.Addr().String()}
	l := &listener{updates: make(chan update, 1)}
	socket, _, err := gws.NewClient(l, &gws.ClientOption{
		Addr:          "ws" + g.url[len("http"):] + playgroundPath + "/seats/1/play?match=m",
		RequestHeader: http.Header{"Origin": {g.url}, "Cookie": {cookie}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer socket.NetConn().Close()
	go socket.ReadLoop()
	if u := <-l.updates; u.Text != "/v1/play?match=m" {
		t.Errorf("the game is asked for %q", u.Text)
	}
}
