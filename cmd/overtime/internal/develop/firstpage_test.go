package develop

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestTabShowsTheFirstBuild(t *testing.T) {
	g := newRig(t)
	g.noteProgress("still building: <b>secret/rules")
	for _, path := range []string{"/", "/room/abc", "/_dev/overlay?progress"} {
		status, _, text := g.do("GET", path, "", "Accept", "text/html")
		if status != http.StatusServiceUnavailable || !strings.Contains(text, "&lt;b&gt;secret/rules") {
			t.Errorf("%s: %d %s", path, status, text)
		}
	}
	_, _, text := g.do("GET", "/", "", "Accept", "text/html", "X-Forwarded-For", "192.0.2.1")
	if !strings.Contains(text, "Building the game") || strings.Contains(text, "secret") {
		t.Errorf("a phone gets %s", text)
	}
}

func TestGameWithoutPageLeadsToPlayground(t *testing.T) {
	const playground = "<title>Playground"
	none := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Overtime-Page", "none")
		_, _ = io.WriteString(w, "no page")
	}
	own := func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "its own") }
	for _, c := range []struct {
		game                      http.HandlerFunc
		path, header, value, want string
	}{
		{none, "/", "Sec-Fetch-Site", "none", playground},
		{http.NotFound, "/", "Sec-Fetch-Site", "none", playground},
		{http.NotFound, "/other", "Sec-Fetch-Site", "none", "404"},
		{own, "/", "Sec-Fetch-Site", "none", "its own"},
		{none, "/", "Accept", "*/*", "no page"},
		{none, "/", "X-Forwarded-For", "192.0.2.1", "no page"}, // the playground would refuse these three
		{none, "/", "Sec-Fetch-Site", "cross-site", "no page"},
		{none, "/", "Sec-Fetch-Dest", "iframe", "no page"},
	} {
		g, game := newRig(t), httptest.NewServer(c.game)
		t.Cleanup(game.Close)
		g.current = &program{listen: game.Listener.Addr().String()}
		_, _, text := g.do("GET", c.path, "", "Accept", "text/html", c.header, c.value)
		if !strings.Contains(text, c.want) {
			t.Errorf("%s with %s %s: got %.100q, want %s", c.path, c.header, c.value, text, c.want)
		}
	}
}
