package playerapi

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

// A game's own page gets the whole client: what overtime.js loads besides, too.
func TestOwnPageHasTheClient(t *testing.T) {
	page := Page(fstest.MapFS{"index.html": {Data: []byte("mine")}}, nil)
	get := func(path string) (int, string) {
		w := httptest.NewRecorder()
		page.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		return w.Code, w.Body.String()
	}
	if _, text := get("/"); text != "mine" {
		t.Errorf("the page is %q", text)
	}
	_, client := get("/overtime.js")
	besides := regexp.MustCompile(`overtime-[a-z]+\.js`).FindAllString(client, -1)
	if len(besides) == 0 {
		t.Error("overtime.js names no other part of it")
	}
	for _, name := range besides {
		if status, _ := get("/" + name); status != 200 {
			t.Errorf("%s: status %d", name, status)
		}
	}
}

func TestClientRoutes(t *testing.T) {
	files := fstest.MapFS{"web/dist/index.html": {Data: []byte("index")}, "web/dist/a.js": {Data: []byte("script")}}
	mux := http.NewServeMux()
	mux.HandleFunc("/scores", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "scores") })
	mux.HandleFunc("/gone", func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no such room", 404) })
	mux.HandleFunc("/silent", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(404) })
	alone, withHandler := Page(files, nil), Page(files, mux)
	const browser = "text/html,application/xhtml+xml,*/*;q=0.8"
	for _, c := range []struct {
		h                    http.Handler
		method, path, accept string
		status               int
		body                 string
	}{
		{alone, "GET", "/a.js", "*/*", 200, "script"},
		{alone, "GET", "/room/abc", browser, 200, "index"},
		{alone, "GET", "/room/ann.lee", browser, 200, "index"},
		{alone, "GET", "/room/abc", "*/*", 200, "index"},
		{alone, "GET", "/room/abc", "application/json", 404, "404"},
		{alone, "POST", "/room/abc", browser, 404, "404"},
		{alone, "GET", "/missing.js", "*/*", 404, "404"},
		{alone, "GET", "/missing.png", browser, 404, "404"},
		{withHandler, "GET", "/room/abc", browser, 200, "index"},
		{withHandler, "GET", "/api/missing", "*/*", 404, "404"},
		{withHandler, "GET", "/scores", browser, 200, "scores"},
		{withHandler, "GET", "/gone", browser, 404, "no such room"},
		{withHandler, "GET", "/silent", browser, 404, ""},
	} {
		r, w := httptest.NewRequest(c.method, c.path, nil), httptest.NewRecorder()
		r.Header.Set("Accept", c.accept)
		c.h.ServeHTTP(w, r)
		html := strings.HasPrefix(w.Header().Get("Content-Type"), "text/html")
		if w.Code != c.status || !strings.HasPrefix(w.Body.String(), c.body) || html != (c.body == "index") ||
			html != (w.Header().Get("Content-Location") == "/") {
			t.Errorf("%s %s for %s: status %d, %q, %v", c.method, c.path, c.accept, w.Code, w.Body, w.Header())
		}
	}
}

func TestCDNKeepsNeitherFilesNorMisses(t *testing.T) {
	files := fstest.MapFS{"index.html": {Data: []byte("index")}, "a.js": {Data: []byte("script")}}
	mux := http.NewServeMux()
	mux.HandleFunc("/scores", func(w http.ResponseWriter, _ *http.Request) { w.(http.Flusher).Flush() })
	mux.HandleFunc("/gone.png", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		w.WriteHeader(http.StatusNotFound)
	})
	check := func(page http.Handler, path, want string) {
		t.Helper()
		w := httptest.NewRecorder()
		page.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if got := w.Result().Header.Get("Cache-Control"); got != want {
			t.Errorf("%s: status %d with Cache-Control %q, want %q", path, w.Code, got, want)
		}
	}
	for _, page := range []http.Handler{Page(nil, nil), Page(files, nil), Page(nil, mux), Page(files, mux)} {
		check(page, "/overtime.js", "private, no-cache")
		check(page, "/assets/index-4f2a.js", "no-store")
	}
	for path, want := range map[string]string{
		"/": "private, no-cache", "/a.js": "private, no-cache", "/scores": "", "/gone.png": "max-age=60",
	} {
		check(Page(files, mux), path, want)
	}
}
