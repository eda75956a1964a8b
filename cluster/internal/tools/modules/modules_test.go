package modules

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
	"github.com/overtime-server/overtime/game/tag"
)

func zipped(text string) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write([]byte(text))
	_ = z.Close()
	return b.Bytes()
}

// lines is a log that a test reads while it is written.
type lines struct {
	mu   sync.Mutex // guards the following
	text strings.Builder
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// A module that comes while the node runs is taken, one that is replaced is still served, and until then one line says how to make it.
func TestModulesCome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log lines
		dir := t.TempDir()
		s := New(os.DirFS(dir), []game.Def{tag.Game(), cards.Game()}, slog.New(slog.NewTextHandler(&log, nil)))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		news := make(chan string, 4)
		go s.Run(ctx, func(h map[string]string) { news <- h["tag"] })
		time.Sleep(3 * lookEvery)
		synctest.Wait()
		if n := strings.Count(log.String(), "overtime page github.com/overtime-server/overtime/game/tag"); n != 1 || len(news) != 1 || <-news != "" {
			t.Fatalf("advised %d times: %s", n, &log)
		}
		var told []string
		for _, text := range []string{"first", "later on"} {
			for name, data := range map[string][]byte{"tag-1.wasm.gz": zipped(text), "tag-1.wasm.br": []byte(text)} {
				if err := os.WriteFile(filepath.Join(dir, name), data, 0o600); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(lookEvery)
			synctest.Wait()
			if len(news) != 1 {
				t.Fatalf("%d times news of %q", len(news), text)
			}
			told = append(told, <-news)
		}
		mux := http.NewServeMux()
		mux.Handle("GET /v1/rules/{hash}", s)
		for _, c := range []struct{ hash, accept, coding, body string }{
			{told[0], "gzip, deflate, br, zstd", "br", "first"},
			{told[1], "GZIP;q=1.0, br;q=0", "gzip", ""},
			{told[1], "", "", "later on"},
			{told[1], "*", "br", "later on"},
			{told[1], "identity, *;q=0", "", "later on"},
		} {
			r := httptest.NewRequest("GET", "/v1/rules/"+c.hash, nil)
			r.Header.Set("Accept-Encoding", c.accept)
			w := httptest.NewRecorder()
			mux.ServeHTTP(w, r)
			body, _ := io.ReadAll(w.Body)
			if w.Code != 200 || w.Header().Get("Content-Encoding") != c.coding || c.body != "" && string(body) != c.body ||
				w.Header().Get("Content-Type") != "application/wasm" || !strings.Contains(w.Header().Get("Cache-Control"), "immutable") {
				t.Errorf("%+v: %d %v %q", c, w.Code, w.Header(), body)
			}
		}
		w := httptest.NewRecorder()
		if mux.ServeHTTP(w, httptest.NewRequest("GET", "/v1/rules/0", nil)); w.Code != 404 {
			t.Errorf("unknown rules: %d", w.Code)
		}
	})
}

// run lets a store look at files once, and returns it with the hash of tag's module and its log.
func run(files fstest.MapFS) (s *Store, hash, log string) {
	var logged lines
	s = New(files, []game.Def{tag.Game()}, slog.New(slog.NewTextHandler(&logged, nil)))
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	s.Run(ctx, func(h map[string]string) { hash = h["tag"] })
	return s, hash, logged.String()
}

func built(name string) fstest.MapFS {
	return fstest.MapFS{
		name + ".wasm.gz": {Data: zipped("module")}, name + ".wasm.br": {Data: []byte("br")}, "page/index.html": {},
	}
}

func TestEmbeddedModulesAreFound(t *testing.T) {
	for _, folder := range []string{"", "rules/", "web/dist/rules/"} {
		if _, hash, log := run(built(folder + "tag-1")); hash == "" {
			t.Errorf("not found in %q: %s", folder, log)
		}
	}
	_, hash, log := run(built("rules/tag-7"))
	if hash != "" || !strings.Contains(log, "level=WARN") || !strings.Contains(log, "rules/tag-7.wasm.gz") {
		t.Errorf("a module of another version: hash %q, log %s", hash, log)
	}
}

// A request costs no decompression, and a shared cache keeps the responses for different origins apart.
func TestServingIsCheapAndKeepsVary(t *testing.T) {
	files := built("tag-1")
	files["tag-1.wasm.gz"].Data = zipped(strings.Repeat("module", 1<<18))
	s, hash, _ := run(files)
	r := httptest.NewRequest("HEAD", "/", nil)
	r.SetPathValue("hash", hash)
	w := httptest.NewRecorder()
	w.Header().Set("Vary", "Origin")
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	s.ServeHTTP(w, r)
	runtime.ReadMemStats(&after)
	if used := after.TotalAlloc - before.TotalAlloc; w.Code != http.StatusOK || used > 1<<18 {
		t.Errorf("status %d, %d bytes allocated", w.Code, used)
	}
	if vary := w.Header().Values("Vary"); !slices.Equal(vary, []string{"Origin", "Accept-Encoding"}) {
		t.Errorf("Vary: %v", vary)
	}
}

func TestUnservedListsTheGamesThatPredict(t *testing.T) {
	got := Unserved([]game.Def{tag.Game(), cards.Game()})
	if hash, ok := got["tag"]; !ok || hash != "" || len(got) != 1 {
		t.Errorf("got %q, want only an empty hash for tag", got)
	}
}
