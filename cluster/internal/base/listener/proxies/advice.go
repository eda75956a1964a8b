package proxies

import (
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
)

// clientHeaders name the client, the more specific ones first. On Fly.io and behind Cloudflare, as on Render, the last
// entries of X-Forwarded-For are public addresses of the platform.
var clientHeaders = []string{"Fly-Client-IP", "CF-Connecting-IP", forwardedFor, forwarded, "X-Real-IP"}

// sharedNetwork is the range of RFC 6598, which platforms use internally.
var sharedNetwork = netip.MustParsePrefix("100.64.0.0/10")

// advisor logs each mistake in the proxy settings once. Safe for concurrent use.
type advisor struct {
	log    *slog.Logger
	header string // as configured

	private, public, unread sync.Once
}

// look examines a request before its headers are rewritten. Anybody can send such headers, so nothing but the peer's
// address is logged, and a public peer does not use up the warning about a private one.
func (a *advisor) look(r *http.Request, trusted bool) {
	sent := ""
	for _, name := range clientHeaders {
		if sent == "" && r.Header.Get(name) != "" {
			sent = name
		}
	}
	if sent == "" {
		return
	}
	peer, needsHeader := address(r.RemoteAddr), sent != forwardedFor && a.header == ""
	if trusted {
		if a.header != "" && r.Header.Get(a.header) == "" {
			a.unread.Do(func() {
				a.log.Warn("a proxy sends "+sent+" but not "+a.header+": all players behind it share one rate limit",
					"proxy", peer, "fix", "set --proxy-header to the header that it always writes")
			})
		}
		if needsHeader {
			a.unread.Do(func() {
				a.log.Warn("a proxy sends the client's address in "+sent+": set --proxy-header "+sent+" if it always "+
					"does, or clients may share one address or choose theirs with X-Forwarded-For", "proxy", peer)
			})
		}
		return
	}
	once := &a.public
	if peer.IsPrivate() || peer.IsLinkLocalUnicast() || sharedNetwork.Contains(peer) {
		once = &a.private
	}
	once.Do(func() {
		fix := "if it is your proxy, add its network to --proxies"
		if needsHeader {
			fix += ", and set --proxy-header " + sent
		}
		a.log.Warn("ignoring "+sent+" from an untrusted address: all players behind it share one rate limit",
			"address", peer, "fix", fix)
	})
}
