package static

import (
	"compress/gzip"
	"crypto/rand"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

var script = strings.Repeat("draw();\n", 1<<12)

func get(h http.Handler, path string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest("GET", path, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	w.Header().Set("Vary", "Origin")
	h.ServeHTTP(w, r)
	return w
}

func text(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	if w.Header().Get("Content-Encoding") != "gzip" {
		return w.Body.String()
	}
	z, err := gzip.NewReader(w.Body)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestCompressesAndRevalidates(t *testing.T) {
	files := fstest.MapFS{"a.js": {Data: []byte(script)}}
	full := Handler(files, nil)
	full.(*dir).room = 0
	for name, h := range map[string]http.Handler{
		"in memory": NewFile("text/javascript", []byte(script)), "cached": Handler(files, nil), "cache full": full,
	} {
		for accept, coding := range map[string]string{"": "", "br, gzip": "gzip", "*, gzip;q=0": ""} {
			w := get(h, "/a.js", "Accept-Encoding", accept)
			header := w.Header()
			if header.Get("Content-Encoding") != coding || text(t, w) != script ||
				!strings.HasPrefix(header.Get("Content-Type"), "text/javascript") ||
				header.Get("Cache-Control") != "private, no-cache" ||
				!slices.Equal(header.Values("Vary"), []string{"Origin", "Accept-Encoding"}) {
				t.Errorf("%s, %q: status %d, %v", name, accept, w.Code, header)
			}
			w = get(h, "/a.js", "Accept-Encoding", accept, "If-None-Match", header.Get("ETag"))
			if w.Code != http.StatusNotModified || w.Body.Len() != 0 {
				t.Errorf("%s, %q: status %d for an unchanged file", name, accept, w.Code)
			}
		}
		w := get(h, "/a.js", "Accept-Encoding", "gzip", "Range", "bytes=8-11")
		if w.Code != http.StatusPartialContent || w.Body.String() != "draw" {
			t.Errorf("%s: range: status %d, %q", name, w.Code, w.Body)
		}
	}
}

// countingFS counts how often files are opened.
type countingFS struct {
	fs.StatFS
	opened int
}

func (c *countingFS) Open(name string) (fs.File, error) { c.opened++; return c.StatFS.Open(name) }

func TestReadsEachVersionOnce(t *testing.T) {
	files := fstest.MapFS{"a.js": {Data: []byte(script)}}
	counted := &countingFS{StatFS: files}
	h := Handler(counted, nil)
	etag := ""
	for range 5 {
		etag = get(h, "/a.js", "Accept-Encoding", "gzip").Header().Get("ETag")
	}
	if counted.opened != 1 {
		t.Errorf("the file was read %d times", counted.opened)
	}
	used := h.(*dir).used
	files["a.js"] = &fstest.MapFile{Data: []byte(strings.ToUpper(script)), ModTime: time.Now()}
	w := get(h, "/a.js", "Accept-Encoding", "gzip", "If-None-Match", etag)
	if w.Code != http.StatusOK || text(t, w) != strings.ToUpper(script) || h.(*dir).used > used*3/2 {
		t.Errorf("after a change: status %d, cache grew from %d to %d bytes", w.Code, used, h.(*dir).used)
	}
}

func TestPaths(t *testing.T) {
	noise := make([]byte, 4096)
	_, _ = rand.Read(noise)
	h := Handler(fstest.MapFS{
		"index.html": {Data: []byte("top")}, "help/index.html": {Data: []byte("help")}, "art/noise": {Data: noise},
		"empty.txt": {},
	}, http.NotFoundHandler())
	for path, want := range map[string]string{
		"/": "top", "/index.html": "top", "/help/": "help", "/art/noise": string(noise), "/empty.txt": "",
		"/../index.html": "top",
	} {
		w := get(h, path, "Accept-Encoding", "gzip")
		if w.Code != http.StatusOK || w.Body.String() != want {
			t.Errorf("%s: status %d, %.20q", path, w.Code, w.Body)
		}
	}
	if w := get(h, "/help?a=1"); w.Code != http.StatusMovedPermanently || w.Header().Get("Location") != "./help/?a=1" {
		t.Errorf("a folder without a slash: status %d, %v", w.Code, w.Header())
	}
	for _, path := range []string{"/art/", "/missing"} {
		if w := get(h, path); w.Code != http.StatusNotFound {
			t.Errorf("%s: status %d", path, w.Code)
		}
	}
}

// slowClient takes 4 KiB a second, on a connection with a write deadline.
type slowClient struct {
	*httptest.ResponseRecorder
	deadline time.Time
}

func (c *slowClient) SetWriteDeadline(t time.Time) error { c.deadline = t; return nil }

func (c *slowClient) Write(b []byte) (int, error) {
	if time.Sleep(time.Duration(len(b)) * time.Second / 4096); time.Now().After(c.deadline) {
		return 0, os.ErrDeadlineExceeded
	}
	return c.ResponseRecorder.Write(b)
}

func TestSlowDownloadsFinish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		body := make([]byte, 1<<20)
		for _, h := range []http.Handler{NewFile("", body), Handler(fstest.MapFS{"game": {Data: body}}, nil)} {
			c := &slowClient{httptest.NewRecorder(), time.Now().Add(30 * time.Second)}
			if h.ServeHTTP(c, httptest.NewRequest("GET", "/game", nil)); c.Body.Len() != len(body) {
				t.Errorf("%T: cut off after %d bytes", h, c.Body.Len())
			}
		}
	})
}
