package admin

import (
	"embed"
	"maps"
	"net/http"
	"slices"
)

// consolePolicy lets the page load its own script and style and talk to this listener, and nothing else; no text of its script can become markup.
const consolePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; base-uri 'none'; " +
	"form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

//go:embed console/index.html console/console.js console/console.css
var consoleFiles embed.FS

// consoleRoutes is a page for people: what runs, what is wrong, and what an operator does by hand. make bundle makes its script. It holds nothing secret, so it is served to everybody who may reach the
// listener; what it shows it asks the API for, with the key that is entered in it.
func (s *Server) consoleRoutes() []Route {
	page := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", consolePolicy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Cache-Control", "private, no-cache")
		name := "console/index.html"
		if r.URL.Path != "/" {
			name = r.URL.Path[1:]
		}
		http.ServeFileFS(w, r, consoleFiles, name)
	})
	list := []Route{Raw("", "GET /console/session", "", "", http.HandlerFunc(s.consoleSession))}
	list[0].role = RoleRead
	for _, path := range []string{"/", "/console/console.js", "/console/console.css"} {
		file := Raw("", "GET "+path, "", "", page)
		file.role = RoleNone
		list = append(list, file)
	}
	return list
}

// consoleSession tells the console what it cannot learn from the API. It needs a key, and is no part of the API.
func (s *Server) consoleSession(w http.ResponseWriter, r *http.Request) {
	who, ok := r.Context().Value(callerKey{}).(*caller)
	if !ok { // no node passes this request on
		s.fail(w, r, errNoPath)
		return
	}
	operations := []string{}
	for _, route := range s.table {
		if route.name != "" && who.may(route) {
			operations = append(operations, route.name)
		}
	}
	name, role := who.names()
	JSON(w, http.StatusOK, map[string]any{
		"who":         name,
		"role":        role,
		"operations":  operations,
		"development": s.cfg.Development,
		"games":       slices.Sorted(maps.Keys(s.cfg.Node.Counters().Games)),
	})
}
