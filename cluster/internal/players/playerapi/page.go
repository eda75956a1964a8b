package playerapi

import (
	"bufio"
	"io"
	"io/fs"
	"mime"
	"net"
	"net/http"
	"path"
	"strings"

	"github.com/overtime-server/overtime/netcode/web"
)

// Page is what the player listener serves besides its own routes: the client, the game's page, then the game's handler.
// A client-side route such as /room/abc that none of them knows gets the page's index.html. If page and next are both
// nil, it serves the page that plays the arena.
func Page(page fs.FS, next http.Handler) http.Handler {
	ours := web.Handler()
	if page == nil && next == nil {
		return ours
	}
	if page != nil {
		page = rooted(page)
		next = web.Files(page, clientRoutes(web.Files(page, http.NotFoundHandler()), next))
	}
	mux := http.NewServeMux()
	for _, file := range web.ClientPaths() {
		mux.Handle(file, ours)
	}
	mux.Handle("/", uncachedMisses(next))
	return mux
}

// uncachedMisses keeps caches from storing a 404, unless next has a Cache-Control for it. During a rolling deploy, a
// file that this node lacks may already be on another one.
func uncachedMisses(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if readOnly(r) && r.Header.Get("Upgrade") == "" {
			w = missWriter{w}
		}
		next.ServeHTTP(w, r)
	})
}

// missWriter marks a 404 for uncachedMisses. It has the optional methods that a game's handler may assert.
type missWriter struct{ http.ResponseWriter }

func (w missWriter) WriteHeader(status int) {
	if status == http.StatusNotFound && w.Header().Get("Cache-Control") == "" {
		w.Header().Set("Cache-Control", "no-store")
	}
	w.ResponseWriter.WriteHeader(status)
}

// Flush implements http.Flusher.
func (w missWriter) Flush() { _ = w.FlushError() }

// FlushError is for http.ResponseController.
func (w missWriter) FlushError() error { return http.NewResponseController(w.ResponseWriter).Flush() }

// Hijack implements http.Hijacker.
func (w missWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// ReadFrom implements io.ReaderFrom, with which the kernel sends a file.
func (w missWriter) ReadFrom(r io.Reader) (int64, error) { return io.Copy(w.ResponseWriter, r) }

// Unwrap is for http.ResponseController.
func (w missWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// rooted returns the folder that has index.html. //go:embed keeps the path to a folder, such as web/dist, so rooted
// descends for as long as there is nothing but one folder.
func rooted(files fs.FS) fs.FS {
	list, err := fs.ReadDir(files, ".")
	if err != nil || len(list) != 1 || !list[0].IsDir() {
		return files
	}
	sub, err := fs.Sub(files, list[0].Name())
	if err != nil {
		return files
	}
	deeper := rooted(sub)
	if _, err := fs.Stat(deeper, "index.html"); err == nil {
		return deeper
	}
	return sub
}

// clientRoutes handles the requests that name no file. The game's handler, which may be nil, comes first; a page that
// it does not know is answered with the site's index.html.
func clientRoutes(site, handler http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case handler == nil && !isClientRoute(r, true):
			http.NotFound(w, r)
			return
		case handler != nil && !isClientRoute(r, false):
			handler.ServeHTTP(w, r)
			return
		case handler != nil:
			held := &notFoundWriter{ResponseWriter: w}
			if handler.ServeHTTP(held, r); !held.unrouted() {
				return
			}
		}
		w.Header().Add("Vary", "Accept")
		w.Header().Set("Content-Location", "/") // by which the Vite plugin knows to serve its own page instead
		index := r.Clone(r.Context())
		index.URL.Path = "/"
		site.ServeHTTP(w, index)
	})
}

// isClientRoute reports whether a request asks for a page rather than for an asset or data. With anyType, a client that
// accepts anything counts too, as link previews do.
func isClientRoute(r *http.Request, anyType bool) bool {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		return false
	}
	accept, ext := r.Header.Get("Accept"), path.Ext(r.URL.Path)
	if strings.Contains(accept, "text/html") {
		return mime.TypeByExtension(ext) == ""
	}
	return anyType && ext == "" && (accept == "" || accept == "*/*")
}

// notFoundWriter holds back the response of http.NotFound, with which routers say that they have no such route. Any
// other response passes, including a 404 in the handler's own words.
type notFoundWriter struct {
	http.ResponseWriter
	held    bool // status 404 has not been passed on
	dropped bool // nor will it be
}

func (w *notFoundWriter) WriteHeader(status int) {
	if w.held = status == http.StatusNotFound; !w.held {
		w.ResponseWriter.WriteHeader(status)
	}
}

func (w *notFoundWriter) Write(b []byte) (int, error) {
	if w.dropped = w.dropped || w.held && string(b) == "404 page not found\n"; w.dropped {
		return len(b), nil
	}
	w.release()
	return w.ResponseWriter.Write(b)
}

// Flush implements http.Flusher.
func (w *notFoundWriter) Flush() {
	if !w.dropped {
		w.release()
		_ = http.NewResponseController(w.ResponseWriter).Flush() // the interface has no way to report an error
	}
}

// Unwrap is for http.ResponseController.
func (w *notFoundWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *notFoundWriter) release() {
	if w.held {
		w.held = false
		w.ResponseWriter.WriteHeader(http.StatusNotFound)
	}
}

// unrouted completes the handler's response, or reports that it had no route and nothing has been written.
func (w *notFoundWriter) unrouted() bool {
	if !w.dropped {
		w.release()
	}
	return w.dropped
}
