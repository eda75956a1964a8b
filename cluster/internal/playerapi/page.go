package playerapi

import (
	"io/fs"
	"net/http"
	"path"
	"strings"

	"github.com/overtime-server/overtime/netcode/web"
)

// clientFiles are served whatever the game's own page is.
var clientFiles = []string{"/overtime.js", "/overtime-predict.js", "/overtime-marked.js", "/overtime.d.ts", "/overtime-client.tgz"}

// Page is what the player listener serves besides its own routes: the client, the game's page, then the game's handler. Without either, both nil,
// it is the page that plays the arena.
func Page(page fs.FS, next http.Handler) http.Handler {
	ours := web.Handler()
	if page == nil && next == nil {
		return ours
	}
	mux := http.NewServeMux()
	for _, f := range clientFiles {
		mux.Handle(f, ours)
	}
	if next == nil {
		next = http.NotFoundHandler()
	}
	if page != nil {
		next = pageHandler(rooted(page), next)
	}
	mux.Handle("/", next)
	return mux
}

// rooted returns the folder that has index.html: files itself, or its only folder, as with //go:embed of one.
func rooted(files fs.FS) fs.FS {
	if _, err := fs.Stat(files, "index.html"); err == nil {
		return files
	}
	list, err := fs.ReadDir(files, ".")
	if err == nil && len(list) == 1 && list[0].IsDir() {
		if sub, err := fs.Sub(files, list[0].Name()); err == nil {
			return sub
		}
	}
	return files
}

// pageHandler serves files, and passes all other requests to next. Folders are not listed.
func pageHandler(files fs.FS, next http.Handler) http.Handler {
	server := http.FileServerFS(files)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead || !isFile(files, r.URL.Path) {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Cache-Control", "no-cache") // a new server may have a new page
		w.Header().Set("X-Content-Type-Options", "nosniff")
		server.ServeHTTP(w, r)
	})
}

// isFile reports whether there is a file for a request's path, or a folder with an index.
func isFile(files fs.FS, at string) bool {
	name := strings.TrimPrefix(path.Clean("/"+at), "/")
	if name == "" {
		name = "."
	}
	info, err := fs.Stat(files, name)
	if err == nil && info.IsDir() {
		info, err = fs.Stat(files, path.Join(name, "index.html"))
	}
	return err == nil && !info.IsDir()
}
