package develop

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
)

// guard protects the developer's machine from the web pages that are open in its browser.
//
// It refuses host names that are not known to be this machine, because a page can point its own name at this address
// (DNS rebinding). It lets pages of local development servers, such as Vite, use the game as if they came from here.
// Requests from all other origins reach the game unchanged, and the game's own list of origins decides.
func (d *developer) guard(next http.Handler) http.Handler {
	own := []string{hostname(d.Listen)}
	if name, err := os.Hostname(); err == nil {
		own = append(own, hostname(name), strings.TrimSuffix(hostname(name), ".local")+".local")
	}
	names := slices.Clone(own)
	for _, name := range d.Hosts {
		if u, err := url.Parse(name); err == nil && u.Host != "" {
			name = u.Host
		}
		names = append(names, hostname(name))
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := hostname(r.Host)
		_, notIP := netip.ParseAddr(host)
		matches := func(name string) bool { // .example.com is that domain with all its subdomains, as in Vite
			return host == name || strings.HasPrefix(name, ".") && strings.HasSuffix("."+host, name)
		}
		if notIP != nil && !isLoopback(host) && (host == "" || !slices.ContainsFunc(names, matches)) {
			text := fmt.Sprintf("unknown host %q: allow it with overtime dev --allow-hosts", host)
			http.Error(w, text, http.StatusForbidden)
			return
		}
		if !isLoopback(host) && !slices.Contains(own, host) && !isOwnAddress(host) {
			r = r.WithContext(context.WithValue(r.Context(), foreignHost{}, true))
		}
		if origin := r.Header.Get("Origin"); isLocalOrigin(origin, r) {
			if allowOrigin(w, r, origin) {
				return
			}
			r = r.WithContext(context.WithValue(r.Context(), originAllowed{}, true))
		}
		next.ServeHTTP(w, r)
	})
}

// foreignHost is the context key that marks a request for another machine's name or address. A plain TCP tunnel brings
// such requests from loopback, and adds no header.
type foreignHost struct{}

// isOwnAddress reports whether host is an IP address of this machine.
func isOwnAddress(host string) bool {
	ip := net.ParseIP(host)
	if ip == nil {
		return false
	}
	all, _ := net.InterfaceAddrs() // then loopback still works
	return ip.IsUnspecified() || slices.ContainsFunc(all, func(a net.Addr) bool {
		own, ok := a.(*net.IPNet)
		return ok && own.IP.Equal(ip)
	})
}

// originAllowed is the context key that marks a request whose response already has CORS headers.
type originAllowed struct{}

// dropGameCORS removes the game's own allowed origin from such a response: browsers reject a header with two values.
func dropGameCORS(a *http.Response) {
	if a.Request.Context().Value(originAllowed{}) != nil {
		a.Header.Del("Access-Control-Allow-Origin")
	}
}

// isLocalOrigin reports whether origin is another port of loopback or of the host that the request is for.
func isLocalOrigin(origin string, r *http.Request) bool {
	u, err := url.Parse(origin)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || strings.EqualFold(u.Host, r.Host) {
		return false
	}
	return isLoopback(hostname(u.Host)) || hostname(u.Host) == hostname(r.Host)
}

// allowOrigin adds the CORS headers for origin and makes the request look like a same-origin one. It reports whether
// the request was a preflight, which it has answered.
func allowOrigin(w http.ResponseWriter, r *http.Request, origin string) (answered bool) {
	h := w.Header()
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Expose-Headers", "Retry-After, Date")
	h.Add("Vary", "Origin")
	if method := r.Header.Get("Access-Control-Request-Method"); r.Method == http.MethodOptions && method != "" {
		h.Set("Access-Control-Allow-Methods", method)
		h.Set("Access-Control-Allow-Headers", r.Header.Get("Access-Control-Request-Headers"))
		w.WriteHeader(http.StatusNoContent)
		return true
	}
	r.Header.Del("Origin")
	r.Header.Del("Sec-Fetch-Site")
	return false
}

// developerOnly refuses requests from other machines or without the key, and those that pages of other origins have
// caused.
func (d *developer) developerOnly(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !isLocal(r) || !isSameOrigin(r) {
			http.Error(w, "open this address directly, on the machine that runs overtime dev; if that is a container "+
				"or a remote machine, forward the port with ssh -L or your editor, and use localhost",
				http.StatusForbidden)
			return
		}
		if !d.key.admit(w, r) {
			http.Error(w, "This page needs a key. Open the playground's whole address, which overtime dev has printed "+
				"in its terminal. This browser then remembers the key.", http.StatusForbidden)
			return
		}
		next(w, r)
	}
}

// ownOriginOnly refuses the pages of local development servers, which guard lets pass as the same origin.
func ownOriginOnly(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.Context().Value(originAllowed{}) != nil {
			http.Error(w, "pages of other origins may not use this address", http.StatusForbidden)
			return
		}
		next(w, r)
	}
}

// isLocal reports whether a request seems to come from this machine. One through a plain TCP tunnel may do so too.
func isLocal(r *http.Request) bool {
	if r.Context().Value(foreignHost{}) != nil {
		return false
	}
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil || r.Header.Get("X-Forwarded-For") != "" || r.Header.Get("Forwarded") != "" {
		return false
	}
	if local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr); ok {
		if local.AddrPort().Addr().Unmap() == from.Addr().Unmap() {
			return true
		}
	}
	return from.Addr().Unmap().IsLoopback()
}

// isSameOrigin reports whether a request is not one that a page of another origin has caused. Unlike
// [http.CrossOriginProtection] alone, it also applies to GET, which opens WebSockets and starts replays.
func isSameOrigin(r *http.Request) bool {
	post := *r
	post.Method = http.MethodPost
	return new(http.CrossOriginProtection).Check(&post) == nil
}

// hostname returns the lower-case host of HOST or HOST:PORT.
func hostname(hostport string) string {
	if host, _, err := net.SplitHostPort(hostport); err == nil {
		hostport = host
	}
	return strings.TrimSuffix(strings.ToLower(strings.Trim(hostport, "[]")), ".")
}

func isLoopback(host string) bool {
	addr, err := netip.ParseAddr(host)
	return host == "localhost" || strings.HasSuffix(host, ".localhost") || err == nil && addr.Unmap().IsLoopback()
}
