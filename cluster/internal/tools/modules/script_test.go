package modules

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/overtime-server/overtime/game"
	"github.com/overtime-server/overtime/game/cards"
)

// Players keep the module from one release of a game to the next, and download only its script.
func TestAScriptIsServedBesideItsModule(t *testing.T) {
	def := cards.Game()
	announce := func(script string) (module, code string) {
		files := fstest.MapFS{}
		for end, text := range map[string]string{scriptModule: "module", scriptCode: script} {
			files[def.Name+end+".gz"] = &fstest.MapFile{Data: zipped(text)}
			files[def.Name+end+".br"] = &fstest.MapFile{Data: []byte("br")}
		}
		s := New(files, []game.Def{def}, slog.New(slog.DiscardHandler))
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		s.Run(ctx, func(hashes map[string]string) { module, code, _ = strings.Cut(hashes[def.Name], "+") })
		for hash, want := range map[string]string{
			module: "application/wasm module", code: "text/javascript; charset=utf-8 " + script,
		} {
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
			r.SetPathValue("hash", hash)
			s.ServeHTTP(w, r)
			if got := w.Header().Get("Content-Type") + " " + w.Body.String(); got != want {
				t.Errorf("hash %q: %s, want %s", hash, got, want)
			}
		}
		return module, code
	}
	module1, code1 := announce("first")
	module2, code2 := announce("second")
	if module1 != module2 || code1 == code2 {
		t.Errorf("%s+%s, and then %s+%s", module1, code1, module2, code2)
	}
}
