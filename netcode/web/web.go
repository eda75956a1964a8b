// Package web holds the TypeScript client and the page that plays the arena, and serves both: every server has the client that it speaks with.
// What is served is made by make bundle and committed in dist, so that a build needs Go only.
package web

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/overtime-server/overtime/game/private"
	"github.com/overtime-server/overtime/netcode/internal/static"
)

//go:embed dist package.json README.md
var files embed.FS

// csp lets the page load its own script and style, run the game's rules as WebAssembly, and talk to any node of the cluster, and nothing else.
const csp = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; style-src 'self'; img-src 'self' data:; " +
	"connect-src 'self' ws: wss: http: https:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// served are the files of dist by their address, with their types; everything else is 404.
var served = map[string]string{
	"/":              "text/html; charset=utf-8",
	"/app.js":        "text/javascript; charset=utf-8",
	"/style.css":     "text/css; charset=utf-8",
	"/overtime.js":   "text/javascript; charset=utf-8", // the client, a module
	besidePredict:    "text/javascript; charset=utf-8", // which that loads when it is needed
	besideLocal:      "text/javascript; charset=utf-8",
	besideMarked:     "text/javascript; charset=utf-8",
	liveObjects:      "text/javascript; charset=utf-8", // a module that a page may import too
	"/overtime.d.ts": "text/plain; charset=utf-8",
	tarball:          "application/gzip", // the client, for npm install URL
}

const (
	tarball       = "/overtime-client.tgz"
	besidePredict = "/overtime-predict.js"
	besideLocal   = "/overtime-local.js"
	besideMarked  = "/overtime-marked.js"
	liveObjects   = "/overtime-live.js"
)

// packed are the files of the npm package.
var packed = []string{"package.json", "README.md", "dist/overtime.js", "dist/overtime-predict.js", "dist/overtime-marked.js", "dist/overtime.d.ts",
	"dist/overtime-react.js", "dist/overtime-react.d.ts", "dist/overtime-vite.js", "dist/overtime-vite.d.ts",
	"dist/overtime-local.js", "dist/overtime-live.js", "dist/overtime-live.d.ts"}

// Files serves a file system as a static host would, with content ETags, compression and range requests, and a folder's
// index.html for the folder. Each version of a file is compressed once. Requests that name no file, and methods other
// than GET and HEAD, go to next, and so do those for a private file such as .env. The handler is safe for concurrent
// use.
func Files(files fs.FS, next http.Handler) http.Handler {
	return static.Handler(private.Without(files), next)
}

// Precompressed serves one file as Files does, from forms that were compressed in advance; gzipped and brotli may be
// nil. hash identifies the content and is the basis of the ETag.
func Precompressed(contentType, hash string, body, gzipped, brotli []byte) http.Handler {
	return &static.File{Type: contentType, Hash: hash, Body: body, Gzip: gzipped, Brotli: brotli}
}

// Dist returns the arena's page and the client's modules, as a static host would need them.
func Dist() fs.FS {
	dist, _ := fs.Sub(files, "dist") // the name is valid
	return dist
}

// ClientPaths returns the paths under which Handler serves the client, as opposed to the arena's page.
func ClientPaths() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(served)), func(at string) bool { return !isClient(at) })
}

func isClient(address string) bool { return strings.HasPrefix(address, "/overtime") }

// Handler serves the page at "/" and its files next to it, the client at "/overtime.js" and "/overtime-client.tgz", for GET and HEAD; every
// other path is 404. It is safe for concurrent use.
func Handler() http.Handler {
	all := load()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		f := all[r.URL.Path]
		switch {
		case r.Method != http.MethodGet && r.Method != http.MethodHead:
			w.Header().Set("Allow", "GET, HEAD")
			http.Error(w, "method not allowed", http.StatusMethodNotAllowed)
		case f == nil:
			w.Header().Set("Cache-Control", "no-store")
			http.NotFound(w, r)
		default:
			w.Header().Set("Content-Security-Policy", csp)
			w.Header().Set("Referrer-Policy", "no-referrer")
			if isClient(r.URL.Path) { // pages of other servers may load it
				w.Header().Set("Access-Control-Allow-Origin", "*")
			}
			f.ServeHTTP(w, r)
		}
	})
}

// load makes the files ready, once for all nodes of a process. They are read-only then.
var load = sync.OnceValue(func() map[string]*static.File {
	all := map[string]*static.File{}
	for address, ctype := range served {
		body, err := read(address)
		if err != nil {
			panic(err) // a file that is embedded: a bug in this package
		}
		all[address] = static.NewFile(ctype, body)
	}
	return all
})

func read(address string) ([]byte, error) {
	switch address {
	case "/":
		return files.ReadFile("dist/index.html")
	case tarball:
		return Package()
	}
	return files.ReadFile("dist" + address)
}

// zip compresses with gzip, the same bytes for the same input.
func zip(b []byte) []byte {
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // the level is valid
	_, _ = z.Write(b)                                       // memory takes all
	_ = z.Close()
	return out.Bytes()
}

// Package returns the client as an npm package, which Handler serves at /overtime-client.tgz.
func Package() ([]byte, error) {
	var out bytes.Buffer
	t := tar.NewWriter(&out)
	for _, name := range packed {
		b, err := files.ReadFile(name)
		if err != nil {
			return nil, err
		}
		if err := t.WriteHeader(&tar.Header{Name: path.Join("package", name), Mode: 0o644, Size: int64(len(b)), Format: tar.FormatUSTAR}); err != nil {
			return nil, fmt.Errorf("pack: %w", err)
		}
		_, _ = t.Write(b)
	}
	if err := t.Close(); err != nil {
		return nil, fmt.Errorf("pack: %w", err)
	}
	return zip(out.Bytes()), nil
}
