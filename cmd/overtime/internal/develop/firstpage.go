package develop

import (
	"html/template"
	"net/http"
	"strings"
	"time"
)

// This file has what a tab shows in place of the game's page: the first build's progress, or the playground.

// patience is how long a request for a page waits for the first build before it gets the progress instead.
const patience = time.Second

// The plugin in netcode/web/src/vite.ts has a page like this for the time before the command runs.
var progressPage = template.Must(template.New("").Parse(`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Building the game</title>
<link rel="icon" href="data:,">
<body style="font: 1rem/1.5 system-ui, sans-serif; max-width: 36rem; margin: 15vh auto; padding: 0 1rem">
<h1>Building the game</h1>
<p>The first build can take some minutes, and has run for {{.Seconds}} s. The game then opens here by itself.</p>
<p style="overflow-wrap: anywhere"><code>{{.Step}}</code></p>
<script>setTimeout(() => location.reload(), 200)</script>
`))

func wantsPage(r *http.Request) bool {
	return r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html")
}

// noteProgress tells the author what a long build is doing. Any goroutine.
func (d *developer) noteProgress(step string) {
	d.mu.Lock()
	d.step = step
	d.mu.Unlock()
	d.say("", "%s", step)
}

// serveProgress answers with a page that shows how far the first build is, and reloads itself.
func (d *developer) serveProgress(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	step := d.step
	d.mu.Unlock()
	if !isLocal(r) { // it names the game's packages
		step = ""
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(http.StatusServiceUnavailable)
	_ = progressPage.Execute(w, map[string]any{"Seconds": int(time.Since(d.began).Seconds()), "Step": step})
}

// leadsToPlayground reports whether the author opens the address of a game that has no page there.
func leadsToPlayground(a *http.Response, r *http.Request) bool {
	unrouted := a.StatusCode == http.StatusNotFound && strings.HasPrefix(a.Header.Get("Content-Type"), "text/plain")
	return (unrouted || a.Header.Get("Overtime-Page") == "none") && r.URL.Path == "/" && wantsPage(r) &&
		isLocal(r) && isSameOrigin(r) && r.Header.Get("Sec-Fetch-Dest") != "iframe"
}

// redirect replaces a program's response.
func redirect(a *http.Response, to string) {
	a.Body.Close()
	a.StatusCode, a.Header = http.StatusFound, http.Header{"Location": {to}, "Cache-Control": {"no-store"}}
	a.Body, a.ContentLength = http.NoBody, 0
}
