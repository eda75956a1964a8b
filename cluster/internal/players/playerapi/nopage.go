package playerapi

import (
	"io"
	"net/http"
)

const noPageHTML = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Game server</title>
<link rel="icon" href="data:,">
<body style="font: 1rem/1.5 system-ui, sans-serif; max-width: 36rem; margin: 15vh auto; padding: 0 1rem">
<h1>This game server is running</h1>
<p>It has no web page. To play, connect with the game's own client.</p>
`

// noPage answers for a server that has neither a page nor a handler, and cannot play the arena. The status is 200,
// because some load balancers check "/".
func noPage(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != "/" || !readOnly(r) {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Overtime-Page", "none") // by which overtime dev knows to open the playground instead
	_, _ = io.WriteString(w, noPageHTML)    // an error means that nobody listens any more
}
