package playback

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"
)

// protect keeps the web pages that are open in the user's browser away from the recording. It refuses cross-origin
// requests that change something, and host names that are not known to be this machine: a page can point its own name
// at this address (DNS rebinding). listen is the address that the user asked for.
func protect(listen string, next http.Handler) http.Handler {
	names := []string{"localhost", hostname(listen)}
	if name, err := os.Hostname(); err == nil {
		names = append(names, hostname(name), strings.TrimSuffix(hostname(name), ".local")+".local")
	}
	next = new(http.CrossOriginProtection).Handler(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := hostname(r.Host)
		_, notIP := netip.ParseAddr(host)
		if notIP != nil && !strings.HasSuffix(host, ".localhost") && (host == "" || !slices.Contains(names, host)) {
			http.Error(w, fmt.Sprintf("unknown host %q: use an IP address, or the name in --listen", host),
				http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// hostname returns the lower-case host of HOST or HOST:PORT.
func hostname(hostport string) string {
	if host, _, err := net.SplitHostPort(hostport); err == nil {
		hostport = host
	}
	return strings.TrimSuffix(strings.ToLower(strings.Trim(hostport, "[]")), ".")
}
