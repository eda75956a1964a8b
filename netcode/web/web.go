// Package web holds the TypeScript client and the page that plays the arena, and serves both: every server has the client that it speaks with.
// What is served is made by make bundle and committed in dist, so that a build needs Go only.
package web

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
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
	besideMarked:     "text/javascript; charset=utf-8",
	"/overtime.d.ts": "text/plain; charset=utf-8",
	tarball:          "application/gzip", // the client, for npm install URL
}

const (
	tarball       = "/overtime-client.tgz"
	besidePredict = "/overtime-predict.js"
	besideMarked  = "/overtime-marked.js"
)

// packed are the files of the npm package.
var packed = []string{"package.json", "README.md", "dist/overtime.js", "dist/overtime-predict.js", "dist/overtime-marked.js", "dist/overtime.d.ts"}

// file is one file, ready to be served.
type file struct {
	body, zipped []byte // zipped is nil where that would be no shorter
	ctype, etag  string
	foreign      bool // pages of other servers may load it
}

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
			http.NotFound(w, r)
		default:
			f.serve(w, r)
		}
	})
}

// load makes the files ready, once for all nodes of a process. They are read-only then.
var load = sync.OnceValue(func() map[string]*file {
	all := map[string]*file{}
	for address, ctype := range served {
		body, err := read(address)
		if err != nil {
			panic(err) // a file that is embedded: a bug in this package
		}
		sum := sha256.Sum256(body)
		all[address] = &file{body: body, ctype: ctype, etag: hex.EncodeToString(sum[:8]), foreign: strings.HasPrefix(address, "/overtime")}
		if z := zip(body); len(z) < len(body)*9/10 {
			all[address].zipped = z
		}
	}
	return all
})

func read(address string) ([]byte, error) {
	switch address {
	case "/":
		return files.ReadFile("dist/index.html")
	case tarball:
		return pack()
	}
	return files.ReadFile("dist" + address)
}

// serve writes the file. Browsers keep it and ask each time whether it is still the same: a new binary is a new page.
func (f *file) serve(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Type", f.ctype)
	h.Set("Cache-Control", "no-cache")
	h.Set("Content-Security-Policy", csp)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	if f.foreign {
		h.Set("Access-Control-Allow-Origin", "*")
	}
	body, tag := f.body, f.etag
	if f.zipped != nil {
		h.Set("Vary", "Accept-Encoding")
		if acceptsGzip(r) {
			h.Set("Content-Encoding", "gzip")
			body, tag = f.zipped, tag+"-gzip"
		}
	}
	h.Set("ETag", `"`+tag+`"`)
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body)) // compares If-None-Match as RFC 9110 13.1.2 says
}

// acceptsGzip reads Accept-Encoding as far as browsers and proxies write it.
func acceptsGzip(r *http.Request) bool {
	for x := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, q, _ := strings.Cut(strings.ReplaceAll(x, " ", ""), ";")
		if name == "gzip" {
			return q != "q=0"
		}
	}
	return false
}

// zip compresses with gzip, the same bytes for the same input.
func zip(b []byte) []byte {
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // the level is valid
	_, _ = z.Write(b)                                       // memory takes all
	_ = z.Close()
	return out.Bytes()
}

// pack makes the npm package.
func pack() ([]byte, error) {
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
