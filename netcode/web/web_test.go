package web

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func get(method, path string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	Handler().ServeHTTP(w, r)
	return w
}

func TestPrivateFilesAreNotServed(t *testing.T) {
	h := Files(fstest.MapFS{".env": {}, "words.server/index.html": {}, ".well-known/a": {}}, http.NotFoundHandler())
	for path, want := range map[string]int{
		"/.env": 404, "/%2eenv": 404, "/a/../.env": 404, "/words.server/": 404, "/.well-known/a": 200,
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if w.Code != want {
			t.Errorf("%s: status %d, want %d", path, w.Code, want)
		}
	}
}

func TestServesPageAndClient(t *testing.T) {
	for path, want := range map[string]string{
		"/":                    "<!doctype html>",
		"/app.js":              "WebSocket",
		"/style.css":           "--bg",
		"/overtime.js":         "WebSocket",
		"/overtime-predict.js": "Predictor",
		"/overtime-marked.js":  "overtime.v1.z",
		"/overtime-local.js":   "Worker",
		"/overtime-live.js":    "liveState",
		"/overtime.d.ts":       "declare class Client",
	} {
		w := get("GET", path)
		if w.Code != 200 || !strings.Contains(w.Body.String(), want) || w.Header().Get("Content-Type") != served[path] {
			t.Errorf("%s: %d %q", path, w.Code, w.Header().Get("Content-Type"))
		}
		for _, name := range []string{"Content-Security-Policy", "ETag", "Cache-Control", "X-Content-Type-Options"} {
			if w.Header().Get(name) == "" {
				t.Errorf("%s: no %s", path, name)
			}
		}
		if foreign := w.Header().Get("Access-Control-Allow-Origin") == "*"; foreign != strings.HasPrefix(path, "/overtime") {
			t.Errorf("%s: for pages of others: %v", path, foreign)
		}
		if head := get("HEAD", path); head.Code != 200 || head.Body.Len() != 0 {
			t.Errorf("HEAD %s: %d, %d bytes", path, head.Code, head.Body.Len())
		}
		z := get("GET", path, "Accept-Encoding", "br, gzip")
		plain, err := gzip.NewReader(z.Body)
		if err != nil || z.Header().Get("Content-Encoding") != "gzip" || z.Header().Get("Vary") != "Accept-Encoding" {
			t.Fatalf("%s: gzip: %v, %v", path, err, z.Header())
		}
		if b, err := io.ReadAll(plain); err != nil || !bytes.Equal(b, w.Body.Bytes()) {
			t.Errorf("%s: compressed it is another file: %v", path, err)
		}
	}
}

func TestServesNothingElse(t *testing.T) {
	for _, path := range []string{"/.gitkeep", "/package.json", "/missing", "/../web.go", "/dist/app.js", "/app.js/", "/index.html/"} {
		if w := get("GET", path); w.Code != 404 {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
	if w := get("POST", "/"); w.Code != 405 || w.Header().Get("Allow") == "" {
		t.Errorf("POST: %d", w.Code)
	}
}

// TestRevalidates: a page that is still the same is not sent again, also through a proxy that compresses it and makes its tag a weak one.
func TestRevalidates(t *testing.T) {
	etag := get("GET", "/app.js").Header().Get("ETag")
	for _, have := range []string{etag, "W/" + etag, `"other", W/` + etag, "*"} {
		if w := get("GET", "/app.js", "If-None-Match", have); w.Code != http.StatusNotModified || w.Body.Len() != 0 {
			t.Errorf("%s: %d, %d bytes", have, w.Code, w.Body.Len())
		}
	}
	if w := get("GET", "/style.css", "If-None-Match", etag); w.Code != 200 {
		t.Errorf("another: %d", w.Code)
	}
}

func TestPackage(t *testing.T) {
	z, err := gzip.NewReader(get("GET", tarball).Body)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(r)
		if err != nil || len(b) == 0 {
			t.Errorf("%s: %d bytes, %v", h.Name, len(b), err)
		}
		names = append(names, strings.TrimPrefix(h.Name, "package/"))
	}
	if !slices.Equal(names, packed) {
		t.Errorf("the package has %v", names)
	}
}

func TestServedFilesHaveNoSourcePaths(t *testing.T) {
	source := regexp.MustCompile(`sourceMappingURL|file://|node_modules|(web|\.\.)/(src|build)/|/(home|Users|tmp)/`)
	for path := range served {
		if found := source.FindString(get("GET", path).Body.String()); found != "" {
			t.Errorf("%s contains %q", path, found)
		}
	}
}
