// Package proxies finds out who the client of a request is when proxies stand between. What Forwarded and X-Forwarded-For say is believed from
// trusted proxies only, from the right, up to the first address that is none of them: whatever a client writes stands further left. Handlers
// behind see the client's address in RemoteAddr, and "https" in X-Forwarded-Proto where the client speaks TLS to the first proxy.
package proxies

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// Trusted are the networks of proxies; loopback always is one. Without any, anybody may say that they speak TLS: they mislead only themselves.
type Trusted []netip.Prefix

// Has says whether an address is that of a proxy, which speaks for many.
func (t Trusted) Has(a netip.Addr) bool {
	return a.IsLoopback() || slices.ContainsFunc(t, func(p netip.Prefix) bool { return p.Contains(a) })
}

// Handler gives next the request as the client made it.
func (t Trusted) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client, proto := t.client(r)
		for _, name := range []string{"Forwarded", "X-Forwarded-For", "X-Forwarded-Proto"} {
			r.Header.Del(name)
		}
		if proto != "" {
			r.Header.Set("X-Forwarded-Proto", proto)
		}
		if client.IsValid() {
			r.RemoteAddr = netip.AddrPortFrom(client, 0).String()
		}
		next.ServeHTTP(w, r)
	})
}

// client returns who made a request, invalid for the peer itself, and how they speak to the first proxy, "" if nobody says so.
func (t Trusted) client(r *http.Request) (client netip.Addr, proto string) {
	hops := forwarded(r.Header.Values("Forwarded"))
	if hops == nil {
		hops = plain(r.Header)
	}
	if len(hops) > 0 {
		proto = hops[0].proto
	}
	if proto == "" { // some say so in this header alone
		proto, _, _ = strings.Cut(strings.Join(r.Header.Values("X-Forwarded-Proto"), ","), ",")
		proto = strings.ToLower(strings.TrimSpace(proto))
	}
	if !t.Has(address(r.RemoteAddr)) {
		if len(t) > 0 {
			proto = ""
		}
		return client, proto
	}
	for i := len(hops) - 1; i >= 0; i-- {
		a := address(hops[i].from)
		if !a.IsValid() { // unknown, or hidden: the proxy before is all that is known
			break
		}
		if client = a; !t.Has(a) {
			break
		}
	}
	return client, proto
}

// hop is what one proxy says of where the request came from.
type hop struct{ from, proto string }

// forwarded reads the header of RFC 7239; nil if there is none.
func forwarded(values []string) (hops []hop) {
	if len(values) == 0 {
		return nil
	}
	for element := range strings.SplitSeq(strings.Join(values, ","), ",") {
		var h hop
		for pair := range strings.SplitSeq(element, ";") {
			name, value, _ := strings.Cut(strings.TrimSpace(pair), "=")
			value = strings.Trim(value, `"`)
			switch strings.ToLower(name) {
			case "for":
				h.from = value
			case "proto":
				h.proto = strings.ToLower(value)
			}
		}
		hops = append(hops, h)
	}
	return hops
}

// plain reads X-Forwarded-For.
func plain(header http.Header) (hops []hop) {
	for _, list := range header.Values("X-Forwarded-For") {
		for from := range strings.SplitSeq(list, ",") {
			hops = append(hops, hop{from: strings.TrimSpace(from)})
		}
	}
	return hops
}

// address reads an address with or without a port; invalid if it is none.
func address(s string) netip.Addr {
	if host, _, err := net.SplitHostPort(s); err == nil {
		s = host
	}
	a, _ := netip.ParseAddr(strings.Trim(s, "[]"))
	return a.Unmap().WithZone("")
}
