// Package proxies finds the client of a request that came through reverse proxies. It reads one header, from trusted
// proxies only, from right to left, up to the first address that is not a proxy: whatever a client writes stands
// further left. It never combines headers, because a proxy passes on unchanged those that it does not write.
//
// Handlers see the client's address in RemoteAddr, and "https" in X-Forwarded-Proto if the client used TLS.
package proxies

import (
	"fmt"
	"log/slog"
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

// The headers that proxies commonly write.
const (
	forwardedFor   = "X-Forwarded-For"
	forwardedProto = "X-Forwarded-Proto"
	forwarded      = "Forwarded" // RFC 7239
)

// CheckHeader returns an error unless name is empty or the name of a header.
func CheckHeader(name string) error {
	if strings.Trim(strings.ToLower(name), "abcdefghijklmnopqrstuvwxyz0123456789-_") != "" {
		return fmt.Errorf("%q is not a header name such as X-Forwarded-For, Forwarded or X-Real-IP", name)
	}
	return nil
}

// Handler gives next the request as the client made it. header names the header in which the proxies write the
// client's address. If it is empty, that is X-Forwarded-For, or Forwarded for a request without X-Forwarded-For.
func (t Trusted) Handler(header string, log *slog.Logger, next http.Handler) http.Handler {
	header = http.CanonicalHeaderKey(header)
	advice := &advisor{log: log, header: header}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, trusted := header, t.Has(address(r.RemoteAddr))
		if name == "" {
			name = forwardedFor
			if r.Header[forwardedFor] == nil && r.Header[forwarded] != nil {
				name = forwarded
			}
		}
		advice.look(r, trusted)
		hops := readHops(r.Header, name)
		proto := clientProto(r.Header, hops, header == forwarded)
		for _, name := range []string{forwarded, forwardedFor, forwardedProto} {
			r.Header.Del(name)
		}
		if proto != "" && (trusted || len(t) == 0) {
			r.Header.Set(forwardedProto, proto)
		}
		if client := t.client(hops); trusted && client.IsValid() {
			r.RemoteAddr = netip.AddrPortFrom(client, 0).String()
		}
		next.ServeHTTP(w, r)
	})
}

// client returns the rightmost address that is not a proxy's; invalid if the nearest hop names none.
func (t Trusted) client(hops []hop) (client netip.Addr) {
	for _, h := range hops {
		a := address(h.from)
		if !a.IsValid() { // unknown or hidden: the proxy before it is all that is known
			break
		}
		if client = a; !t.Has(a) {
			break
		}
	}
	return client
}

// clientProto returns the scheme that the client used with the first proxy; "" if no header says. A client that forges
// it misleads only itself.
func clientProto(h http.Header, hops []hop, preferHops bool) string {
	proto, _, _ := strings.Cut(h.Get(forwardedProto), ",")
	if proto == "" && !preferHops {
		hops = readHops(h, forwarded)
	}
	if n := len(hops); n > 0 && hops[n-1].proto != "" && (proto == "" || preferHops) {
		proto = hops[n-1].proto
	}
	return strings.ToLower(strings.TrimSpace(proto))
}

// hop is what one proxy says of where the request came from.
type hop struct{ from, proto string }

// readHops parses Forwarded, or a header that lists addresses. The nearest proxy's entry comes first.
func readHops(header http.Header, name string) (hops []hop) {
	for _, element := range splitFromRight(strings.Join(header[name], ","), ',') {
		if name != forwarded {
			hops = append(hops, hop{from: element})
			continue
		}
		var h hop
		for _, pair := range splitFromRight(element, ';') {
			switch key, value, _ := strings.Cut(pair, "="); strings.ToLower(key) {
			case "for":
				h.from = strings.Trim(value, `"`)
			case "proto":
				h.proto = strings.Trim(value, `"`)
			}
		}
		hops = append(hops, h)
	}
	return hops
}

// splitFromRight splits s at separators outside quoted strings, last part first. It starts at the proxy's end, so that
// neither a client's unbalanced quote nor a separator in a quoted Host changes how the proxy's part is read.
func splitFromRight(s string, separator byte) (parts []string) {
	quoted, end := false, len(s)
	for i := len(s) - 1; i >= 0; i-- {
		switch {
		case s[i] == '"' && !(quoted && i > 0 && s[i-1] == '\\'):
			quoted = !quoted
		case s[i] == separator && !quoted:
			parts, end = append(parts, strings.TrimSpace(s[i+1:end])), i
		}
	}
	return append(parts, strings.TrimSpace(s[:end]))
}

// address reads an address with or without a port; invalid if it is none.
func address(s string) netip.Addr {
	if host, _, err := net.SplitHostPort(s); err == nil {
		s = host
	}
	a, _ := netip.ParseAddr(strings.Trim(s, "[]"))
	return a.Unmap().WithZone("")
}
