package develop

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/overtime-server/overtime/cmd/overtime/internal/modules"
	"github.com/overtime-server/overtime/cmd/overtime/internal/project"
)

// predictionOverlay is netcode/web/src/dev/overlay.ts, as make bundle writes it.
//
//go:embed prediction.js
var predictionOverlay []byte

func servePredictionOverlay(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(predictionOverlay)
}

// serveModule answers GET /v1/rules/{hash} with a prediction module, which it compiles on the first request. It
// returns false for a hash that no program has announced.
func (d *developer) serveModule(w http.ResponseWriter, r *http.Request) bool {
	hash := r.PathValue("hash")
	if hash != filepath.Base(hash) {
		return false
	}
	if d.Project.Script {
		return d.serveScript(w, r, hash)
	}
	pkg, err := os.ReadFile(filepath.Join(d.tmp, "rules-"+hash))
	if err != nil {
		return false
	}
	file, err := d.module(r.Context(), hash, string(pkg))
	if err != nil {
		d.refuseModule(w, r, err)
		return true
	}
	w.Header().Set("Content-Type", "application/wasm")
	http.ServeFile(w, r, file)
	return true
}

func (d *developer) refuseModule(w http.ResponseWriter, r *http.Request, why error) {
	if r.Context().Err() == nil {
		d.say("", "no client-side prediction: %v", why)
	}
	http.Error(w, "the prediction module does not compile", http.StatusNotFound)
}

// module returns the file of a prediction module. hint is the package that the program named for the game.
func (d *developer) module(ctx context.Context, hash, hint string) (string, error) {
	d.compiling.Lock()
	defer d.compiling.Unlock()
	out := filepath.Join(d.tmp, hash+".wasm")
	if _, err := os.Stat(out); err == nil {
		return out, nil
	}
	pkg, err := d.gamePackage(ctx, hash, hint)
	if err != nil {
		return "", err
	}
	if !d.compiled {
		d.say("", "compiling the prediction module")
	}
	err = modules.Builder{Go: d.Project.Go}.Compile(ctx, pkg, out)
	if err == nil && !d.compiled {
		d.compiled = true
		d.say("", "client-side prediction is ready")
	}
	return out, err
}

// gamePackage finds the package whose func Game defines the game of a hash, which is GAME-BUILD-RANDOM. The hint is
// the package of the match's type, unless the match names another.
func (d *developer) gamePackage(ctx context.Context, hash, hint string) (*project.Package, error) {
	packages, err := d.Project.Packages(ctx)
	if err != nil {
		return nil, err
	}
	games := modules.Games(packages)
	if len(games) == 0 {
		return nil, errors.New("no package has a func Game() game.Def")
	}
	for _, pkg := range games {
		if len(games) == 1 || pkg.ImportPath == hint || pkg.Name == "main" && hint == "main" {
			return &pkg, nil
		}
	}
	game := trimSuffixes(hash, 2)
	for _, pkg := range games {
		if name, err := (modules.Builder{Go: d.Project.Go}).Name(ctx, &pkg); err == nil &&
			trimSuffixes(name, 1) == game {
			return &pkg, nil
		}
	}
	return nil, fmt.Errorf("no package has a func Game() that returns the game %s", game)
}

// trimSuffixes removes the last n hyphen-separated parts of s.
func trimSuffixes(s string, n int) string {
	parts := strings.Split(s, "-")
	return strings.Join(parts[:max(0, len(parts)-n)], "-")
}
