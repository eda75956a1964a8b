package static

import (
	"net/http"
	"strconv"
	"testing"
	"testing/fstest"
)

func TestUnityBuildsAreSentWithTheirCoding(t *testing.T) {
	for _, c := range []struct{ name, contentType, coding string }{
		{"Build/game.framework.js.gz", "text/javascript; charset=utf-8", "gzip"},
		{"Build/game.wasm.br", "application/wasm", "br"},
		{"play/Build/game.data.gz", "application/octet-stream", "gzip"},
		{"Build/game.symbols.json.br", "application/json", "br"},
	} {
		h := Handler(fstest.MapFS{c.name: {Data: []byte(script)}}, nil)
		w := get(h, "/"+c.name, "Accept-Encoding", "gzip, br")
		header := w.Header()
		if header.Get("Content-Type") != c.contentType || header.Get("Content-Encoding") != c.coding ||
			header.Get("Content-Length") != strconv.Itoa(len(script)) || w.Body.String() != script {
			t.Errorf("%s: got %d bytes with %v, want the stored bytes as %+v", c.name, w.Body.Len(), header, c)
		}
		if w := get(h, "/"+c.name, "If-None-Match", header.Get("ETag")); w.Code != http.StatusNotModified {
			t.Errorf("%s: revalidation got status %d", c.name, w.Code)
		}
		if w := get(h, "/"+c.name, "Range", "bytes=0-3"); w.Header().Get("Content-Length") != "4" {
			t.Errorf("%s: a range of 4 bytes got %v", c.name, w.Header())
		}
	}
}

func TestOtherArchivesStayPacked(t *testing.T) {
	for _, name := range []string{"levels.json.gz", "lib/engine.wasm.br", "Build/source.tar.gz"} {
		w := get(Handler(fstest.MapFS{name: {Data: []byte(script)}}, nil), "/"+name)
		if coding := w.Header().Get("Content-Encoding"); coding != "" || w.Body.String() != script {
			t.Errorf("%s: got %d bytes with the coding %q, want the file as it is", name, w.Body.Len(), coding)
		}
	}
}
