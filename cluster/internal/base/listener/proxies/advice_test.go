package proxies

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

func TestAdviceIsGivenOnce(t *testing.T) {
	const fly, xff = "Fly-Client-IP", "X-Forwarded-For"
	for name, c := range map[string]struct {
		peer, option string
		sent         []string
		want         string // "": nothing is logged
	}{
		"no proxy":           {"172.16.0.1", "", nil, ""},
		"trusted":            {"10.0.0.1", "", []string{xff, "X-Real-IP"}, ""},
		"configured":         {"10.0.0.1", fly, []string{xff, fly}, ""},
		"header never comes": {"10.0.0.1", "CF-Connecting-IP", []string{xff}, "but not Cf-Connecting-Ip"},
		"untrusted":          {"192.168.0.1", "", []string{xff}, `add its network to --proxies"`},
		"public":             {"203.0.113.7", "", []string{xff}, `add its network to --proxies"`},
		"Fly.io":             {"172.16.0.1", "", []string{xff, fly}, "--proxies, and set --proxy-header " + fly},
		"Fly.io, trusted":    {"10.0.0.1", "", []string{xff, fly}, "set --proxy-header " + fly},
		"header, no trust":   {"100.64.0.2", "X-Real-IP", []string{"X-Real-IP"}, `add its network to --proxies"`},
	} {
		var log strings.Builder
		h := Trusted{netip.MustParsePrefix("10.0.0.0/8")}.
			Handler(c.option, slog.New(slog.NewTextHandler(&log, nil)), http.NotFoundHandler())
		for range 3 {
			r := httptest.NewRequest("GET", "/", nil)
			r.RemoteAddr = c.peer + ":1234"
			for _, header := range c.sent {
				r.Header.Set(header, "198.51.100.1")
			}
			h.ServeHTTP(httptest.NewRecorder(), r)
		}
		if got := log.String(); !strings.Contains(got, c.want) || strings.Count(got, "\n") != min(1, len(c.want)) {
			t.Errorf("%s: logged %q, want %q", name, got, c.want)
		}
	}
}
