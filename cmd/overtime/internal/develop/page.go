package develop

import (
	"bufio"
	"bytes"
	"crypto/subtle"
	"html/template"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/overtime-server/overtime/cmd/overtime/internal/localgame"
	"github.com/overtime-server/overtime/netcode/web"
)

// forwardedTLS matches a Forwarded header (RFC 7239) whose first proxy was reached over HTTPS.
var forwardedTLS = regexp.MustCompile(`(?i)^[^,]*\bproto="?https\b`)

// forward directs a request to a program. It keeps the host and the scheme that the browser used with Vite or a tunnel,
// because the program derives players' URLs from them. A client that forges them misleads only itself.
func forward(r *httputil.ProxyRequest, address string) {
	r.SetURL(&url.URL{Scheme: "http", Host: address})
	r.SetXForwarded()
	r.Out.Host = r.In.Host
	if scheme := r.In.Header.Get("X-Forwarded-Proto"); scheme != "" {
		r.Out.Header.Set("X-Forwarded-Proto", scheme)
	} else if forwardedTLS.MatchString(r.In.Header.Get("Forwarded")) {
		r.Out.Header.Set("X-Forwarded-Proto", "https")
	}
}

// routes passes everything on to the newest program, but for what begins with /_dev/.
func (d *developer) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/", d.pass)
	mux.Handle("POST /_dev/report/{key}", d.programsOnly(d.report))
	mux.Handle("POST /_dev/literals/{key}", d.programsOnly(func(w http.ResponseWriter, r *http.Request) {
		_ = answerLiterals(w, r, d.Project) // the program passes the error on
	}))
	mux.HandleFunc("GET /_dev/news", func(w http.ResponseWriter, r *http.Request) {
		d.news.serve(w, r, isLocal(r) && d.key.admit(w, r))
	})
	mux.HandleFunc("GET /_dev/overlay", d.serveOverlay)
	mux.HandleFunc("GET /_dev/prediction.js", servePredictionOverlay)
	mux.HandleFunc("GET /_dev/replay", d.developerOnly(d.replay))
	mux.HandleFunc("GET /_dev/players", d.developerOnly(d.showPlayers))
	mux.HandleFunc("POST /_dev/players/{number}", d.developerOnly(d.players.setNetwork))
	d.routePlayground(mux)
	mux.HandleFunc("/_dev/", http.NotFound)
	mux.Handle("GET /"+localgame.Dir+"/", &localFiles{d: d})
	mux.HandleFunc("GET /v1/rules/{hash}", func(w http.ResponseWriter, r *http.Request) {
		if !d.serveModule(w, r) {
			d.pass(w, r)
		}
	})
	return d.guard(mux)
}

// pass hands a request to the newest program. It waits for the first one, but a browser's tab gets the progress.
func (d *developer) pass(w http.ResponseWriter, r *http.Request) {
	for arrived := time.Now(); d.playing() == nil; {
		if u, _ := d.news.read(); u.Text != "" {
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = io.WriteString(w, "<!doctype html><title>The game does not build yet</title><body>"+d.news.overlay())
			return
		}
		if wantsPage(r) && time.Since(arrived) > patience {
			d.serveProgress(w, r)
			return
		}
		select {
		case <-r.Context().Done():
			return
		case <-time.After(20 * time.Millisecond):
		}
	}
	proxy := httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			forward(r, d.playing().listen)
			if strings.Contains(r.In.Header.Get("Accept"), "text/html") {
				for _, name := range []string{"Accept-Encoding", "If-None-Match", "If-Modified-Since"} {
					r.Out.Header.Del(name)
				}
			}
		},
		ModifyResponse: func(a *http.Response) error {
			if leadsToPlayground(a, r) {
				redirect(a, playgroundPath)
			}
			dropGameCORS(a)
			return d.addOverlay(a)
		},
		ErrorLog: log.New(io.Discard, "", 0),
	}
	_ = http.NewResponseController(w).EnableFullDuplex() // a route may answer while it reads
	proxy.ServeHTTP(w, r)
}

// programsOnly admits the requests whose path has the key that programs get with their order.
func (d *developer) programsOnly(h http.HandlerFunc) http.Handler {
	return new(http.CrossOriginProtection).Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.PathValue("key")), []byte(d.reportKey)) != 1 {
			http.NotFound(w, r)
			return
		}
		h(w, r)
	}))
}

// report answers POST /_dev/report/{key}, with which a program tells the author something.
func (d *developer) report(w http.ResponseWriter, r *http.Request) {
	kind := r.URL.Query().Get("kind")
	if kind == moved {
		select {
		case d.moved <- struct{}{}:
		default: // nobody waits any more
		}
		return
	}
	b, _ := io.ReadAll(io.LimitReader(r.Body, 64<<10))
	if kind == outdated {
		d.news.withdraw("rules: " + printable(strings.TrimSpace(string(b))))
		return
	}
	if kind == stateChanged {
		d.say("", "%s: %s", kind, b)
		return
	}
	d.say(kind, "%s", b)
}

// replay answers GET /_dev/replay: the page in which the last minute of a match is played, or a list where there are several matches.
func (d *developer) replay(w http.ResponseWriter, r *http.Request) {
	all, name := d.recordings(), r.URL.Query().Get("match")
	i := slices.IndexFunc(all, func(x recording) bool { return x.name == name })
	if len(all) == 1 && name == "" {
		i = 0
	}
	if i < 0 {
		list := struct {
			Title string
			All   []recording
		}{"No match has been played yet", all}
		if len(all) > 0 {
			list.Title = "The last minute of each match"
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_ = matches.Execute(w, list)
		return
	}
	url, err := d.show(r.Context(), all[i])
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	http.Redirect(w, r, url, http.StatusFound)
}

var matches = template.Must(template.New("").Parse(`<!doctype html><meta charset=utf-8><title>{{.Title}}</title><h1>{{.Title}}</h1>
<ul>{{range .All}}<li><a href="?match={{.Name}}">{{.When}}, match {{.Match}}, build {{.Build}}</a>{{end}}</ul>`))

// Name, When, Match and Build are for the list.
func (r recording) Name() string  { return r.name }
func (r recording) When() string  { return r.saved.Format("15:04:05") }
func (r recording) Match() string { return path.Base(r.name) }
func (r recording) Build() string { return path.Dir(r.name) }

// serveOverlay answers GET /_dev/overlay with the markup that the Vite plugin adds to its pages. It waits for the first
// build, so that such a page loads no client or types that are about to be replaced. With ?progress, a long wait
// ends with the page to show instead.
func (d *developer) serveOverlay(w http.ResponseWriter, r *http.Request) {
	var impatient <-chan time.Time
	if r.URL.Query().Has("progress") {
		impatient = time.After(patience)
	}
	select {
	case <-d.tried:
	case <-impatient:
		d.serveProgress(w, r)
		return
	case <-r.Context().Done():
		return
	}
	w.Header().Set("Content-Type", "text/vnd.overtime.overlay; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = io.WriteString(w, d.news.overlay())
}

// addOverlay adds the overlay to a page. A page's own policy would not let it run.
func (d *developer) addOverlay(a *http.Response) error {
	if !strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") || a.Header.Get("Content-Encoding") != "" || a.Request.Method == http.MethodHead {
		return nil
	}
	page := bufio.NewReader(a.Body) // a route may stream it
	start, err := page.Peek(2)
	if err != nil && err != io.EOF {
		return err
	}
	markup := web.MarkupFor(start, d.news.overlay())
	a.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(page, bytes.NewReader(markup)), a.Body}
	if a.ContentLength >= 0 {
		a.ContentLength += int64(len(markup))
		a.Header.Set("Content-Length", strconv.FormatInt(a.ContentLength, 10))
	}
	a.Header.Set("Cache-Control", "no-store")
	for _, name := range []string{"Content-Security-Policy", "X-Frame-Options", "ETag", "Last-Modified"} {
		a.Header.Del(name)
	}
	return nil
}
