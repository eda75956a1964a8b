package develop

import (
	"context"
	"net/http"
	"os"
	"path/filepath"

	"github.com/overtime-server/overtime/cmd/overtime/internal/scripted"
)

// scriptModule returns the hash of the module of a game in TypeScript, which stays the same through reloads, or "".
func (d *developer) scriptModule() string {
	if !d.Project.Script {
		return ""
	}
	return filepath.Base(d.tmp)
}

// serveScript is serveModule for a game in TypeScript. It builds only what a browser asks for, so reloads do not wait.
func (d *developer) serveScript(w http.ResponseWriter, r *http.Request, hash string) bool {
	build := func(ctx context.Context, source string) ([]byte, error) {
		return scripted.Script(ctx, source, trimSuffixes(hash, 2)) // GAME-BUILD-RANDOM
	}
	contentType := "text/javascript; charset=utf-8"
	if hash == d.scriptModule() {
		build, contentType = d.Predictor.Module, "application/wasm"
	} else if _, err := os.Stat(filepath.Join(d.tmp, "rules-"+hash)); err != nil {
		return false
	}
	d.compiling.Lock()
	file := filepath.Join(d.tmp, hash+".predict")
	_, err := os.Stat(file)
	if err != nil {
		var content []byte
		if content, err = build(r.Context(), d.Project.Root); err == nil {
			err = os.WriteFile(file, content, 0o600)
		}
	}
	d.compiling.Unlock()
	if err != nil {
		d.refuseModule(w, r, err)
		return true
	}
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Cache-Control", "max-age=86400") // no hash is used again
	http.ServeFile(w, r, file)
	return true
}
