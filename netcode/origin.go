package netcode

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// Origins says which web pages may talk to this server: those it serves itself and those on a list. Browsers send the
// page's origin along and do not let a page forge it; other programs send none and are let through, since they could
// forge it anyway. It is read-only and safe for all goroutines.
type Origins struct {
	allowed  map[string]bool
	patterns []originPattern
	any      bool                     // the list has "*"
	more     func(origin string) bool // may be nil
}

// originPattern is an origin such as https://*.itch.zone, split at the star.
type originPattern struct{ prefix, suffix string }

// subdomain matches what the star of a pattern stands for.
var subdomain = regexp.MustCompile(`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`)

func (p originPattern) matches(origin string) bool {
	rest, hasPrefix := strings.CutPrefix(origin, p.prefix)
	labels, hasSuffix := strings.CutSuffix(rest, p.suffix)
	return hasPrefix && hasSuffix && subdomain.MatchString(labels)
}

// validPattern reports whether a host name is "*." before a domain that is more than a top-level one.
func validPattern(host string) bool {
	domain, ok := strings.CutPrefix(host, "*.")
	return ok && subdomain.MatchString(domain) && (strings.Contains(domain, ".") || domain == "localhost")
}

// packaged are the schemes of pages that come with an app: Capacitor and Ionic, Tauri, Electron and others
// that register "app", and the desktop app of itch.io.
var packaged = []string{"capacitor", "ionic", "tauri", "app", "itch-cave"}

// NewOrigins makes the check from a list of origins in the form that browsers send: "https://play.example.com",
// "http://localhost:5173", or "capacitor://localhost" for a page that comes with an app; lower case, no path.
//
// "https://*.example.com" allows all subdomains at any depth, and "*" allows every page. Such pages may belong to
// anybody, so [Origins.CORS] does not let them use cookies.
func NewOrigins(allow []string) (*Origins, error) {
	o := &Origins{allowed: map[string]bool{}}
	for _, a := range allow {
		if a == "*" {
			o.any = true
			continue
		}
		u, err := url.Parse(a)
		known := err == nil && (u.Scheme == "http" || u.Scheme == "https" || slices.Contains(packaged, u.Scheme))
		if !known || u.Host == "" || a != u.Scheme+"://"+strings.ToLower(u.Host) {
			return nil, fmt.Errorf("netcode: %q is not an origin like https://play.example.com", a)
		}
		origin := strings.TrimSuffix(a, defaultPort[u.Scheme])
		switch prefix, suffix, isPattern := strings.Cut(origin, "*"); {
		case !isPattern:
			o.allowed[origin] = true
		case validPattern(u.Hostname()):
			o.patterns = append(o.patterns, originPattern{prefix, suffix})
		default:
			return nil, fmt.Errorf("netcode: %q is not a pattern like https://*.example.com, or * alone", a)
		}
	}
	return o, nil
}

// With returns a copy of o that also allows the origins for which more returns true, such as the pages of a cluster's
// other nodes. more is called from any goroutine and must not block.
func (o *Origins) With(more func(origin string) bool) *Origins {
	with := *o
	with.more = more
	if previous := o.more; previous != nil {
		with.more = func(origin string) bool { return previous(origin) || more(origin) }
	}
	return &with
}

// defaultPort is what browsers leave out of an origin.
var defaultPort = map[string]string{"http": ":80", "https": ":443"}

// Allowed says whether the request may be served: it has no Origin, or one that is the server's own host or on the list.
// Several origins are refused, and so is "null" unless the list has "*".
func (o *Origins) Allowed(r *http.Request) bool { return o.trusted(r) || o.matchesWildcard(r) }

func (o *Origins) matchesWildcard(r *http.Request) bool {
	v := r.Header.Values("Origin")
	return len(v) == 1 &&
		(o.any || slices.ContainsFunc(o.patterns, func(p originPattern) bool { return p.matches(v[0]) }))
}

// trusted reports whether a request is allowed without the help of a wildcard.
func (o *Origins) trusted(r *http.Request) bool {
	switch v := r.Header.Values("Origin"); len(v) {
	case 0:
		return true
	case 1:
		return o.allowed[v[0]] || own(r, v[0]) || o.more != nil && o.more(v[0])
	}
	return false
}

// own says whether origin is the host that the request was sent to. Behind a proxy that ends TLS the page's scheme is
// https while the request's is http, so without TLS here both are accepted.
func own(r *http.Request, origin string) bool {
	host := strings.ToLower(r.Host)
	if host == "" {
		return false
	}
	is := func(scheme string) bool { return origin == scheme+"://"+strings.TrimSuffix(host, defaultPort[scheme]) }
	return is("https") || (r.TLS == nil && is("http"))
}

// refusal tells a player why their page may not talk to this server.
func refusal(r *http.Request) string {
	return fmt.Sprintf("the server does not allow this game to be played from %.100q", r.Header.Get("Origin"))
}

// CORS serves HTTP calls by the same rule: what is not allowed gets 403, and preflights are answered here. Every page may read its answer,
// so that one that is refused can say why; nothing is done for it.
func (o *Origins) CORS(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Add("Vary", "Origin")
		origin := r.Header.Get("Origin")
		if origin != "" {
			h.Set("Access-Control-Allow-Origin", origin)
		}
		trusted := o.trusted(r)
		allowed := trusted || o.matchesWildcard(r)
		if origin != "" && trusted {
			h.Set("Access-Control-Allow-Credentials", "true")
		}
		if origin != "" && r.Method == http.MethodOptions && r.Header.Get("Access-Control-Request-Method") != "" {
			methods, headers := "GET, POST, DELETE", "Authorization, Content-Type, Idempotency-Key"
			if allowed { // a game's own handler may take other methods and its own headers
				methods += ", PUT, PATCH"
				if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" {
					headers += ", " + asked
				}
			}
			h.Set("Access-Control-Allow-Methods", methods)
			h.Set("Access-Control-Allow-Headers", headers)
			h.Set("Access-Control-Max-Age", "600")
			w.WriteHeader(http.StatusNoContent)
			return
		}
		if !allowed {
			http.Error(w, refusal(r), http.StatusForbidden)
			return
		}
		if origin != "" {
			// Godot's web export takes a response without a readable header for none, and every response has a date.
			h.Set("Access-Control-Expose-Headers", "Retry-After, Date")
		}
		// Browsers attach cookies to simple requests and WebSockets without a preflight. Navigations are outside CORS.
		if !trusted && r.Header.Get("Sec-Fetch-Mode") != "navigate" {
			r = r.Clone(r.Context())
			r.Header.Del("Cookie")
		}
		next.ServeHTTP(w, r)
	})
}
