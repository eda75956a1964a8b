package admin

import (
	"crypto/sha256"
	"crypto/subtle"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/overtime-server/overtime/cluster/internal/base/text"
)

// admit says who has sent a request, or why it may do nothing: only what an operator can have meant gets in.
func (s *Server) admit(r *http.Request) (*caller, error) {
	nobody := &caller{}
	if s.isKeyless() && !s.hostAllowed(r.Host) {
		// Without a key, a page of a foreign name that resolves to our address must not get in (DNS rebinding).
		return nobody, errHost
	}
	if !originAllowed(r) || !s.siteAllowed(r) {
		return nobody, errOrigin
	}
	if !s.limiter.Allow(r) { // before the key: it cannot be guessed quickly either
		return nobody, errRate
	}
	if role := s.roleOf(r); role != RoleNone {
		return &caller{role: role, recorded: true}, nil
	}
	if s.open(r) {
		return nobody, nil
	}
	if s.cfg.Identify == nil {
		return nobody, errKeyMissing
	}
	switch p, err := s.cfg.Identify(r, bearer(r)); {
	case err != nil && problemOf(err) != nil:
		return nobody, err
	case err != nil || p == nil:
		return nobody, errKeyMissing
	case p.HasKey:
		return &caller{role: p.Role, person: p, key: bearer(r), recorded: true}, nil
	default:
		return &caller{role: p.Role, person: p, recorded: true}, nil
	}
}

// isKeyless reports whether everybody who reaches the listener may do everything.
func (s *Server) isKeyless() bool { return s.keys.Load().operate == "" && s.cfg.Identify == nil }

// bearer returns the key in a request, or "".
func bearer(r *http.Request) string {
	scheme, given, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	if !utf8.ValidString(given) { // browsers send a header's letters such as ü as Latin-1, others as UTF-8
		letters := make([]rune, len(given))
		for i := range len(given) {
			letters[i] = rune(given[i])
		}
		given = string(letters)
	}
	return text.Value(given) // as the key itself is read
}

// roleOf returns the role of a shared key. It compares digests, so that the time taken says nothing about a key or its
// length.
func (s *Server) roleOf(r *http.Request) Role {
	if s.isKeyless() {
		return RoleAdmin
	}
	keys, given := s.keys.Load(), bearer(r)
	sum := sha256.Sum256([]byte(given))
	is := func(key string) bool {
		k := sha256.Sum256([]byte(text.Value(key)))
		return subtle.ConstantTimeCompare(sum[:], k[:]) == 1 && given != ""
	}
	operate, read := is(keys.operate), is(keys.read)
	switch {
	case operate:
		return RoleAdmin
	case read:
		return RoleRead
	}
	return RoleNone
}

// hostAllowed accepts loopback and the name that the listener was given.
func (s *Server) hostAllowed(host string) bool {
	name := hostname(host)
	return IsLoopback(name) || name != "" && name == hostname(s.cfg.Addr)
}

// originAllowed accepts a request without Origin, which no browser page of another site sends, or with our own.
func originAllowed(r *http.Request) bool {
	list := r.Header.Values("Origin")
	if len(list) == 0 {
		return true
	}
	u, err := url.Parse(list[0])
	return len(list) == 1 && err == nil && u.Host != "" && strings.EqualFold(u.Host, r.Host)
}

// siteAllowed refuses what a page of another site has a browser fetch without an Origin: an image, a script, a frame. A link may lead to our own page.
func (s *Server) siteAllowed(r *http.Request) bool {
	switch r.Header.Get("Sec-Fetch-Site") {
	case "cross-site", "same-site":
		return r.Header.Get("Sec-Fetch-Dest") == "document" && s.open(r)
	}
	return true
}

// hostname cuts the port off HOST:PORT, and the brackets off an IPv6 address.
func hostname(hostport string) string {
	if h, _, err := net.SplitHostPort(hostport); err == nil {
		return strings.ToLower(h)
	}
	return strings.ToLower(strings.Trim(hostport, "[]"))
}

// IsLoopback reports whether a host name or address reaches this machine only.
func IsLoopback(name string) bool {
	if name == "localhost" {
		return true
	}
	a, err := netip.ParseAddr(name)
	return err == nil && a.Unmap().IsLoopback()
}
