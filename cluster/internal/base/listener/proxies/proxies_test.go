package proxies

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

var discard = slog.New(slog.DiscardHandler)

func TestClient(t *testing.T) {
	const proxy, ingress, client = "10.0.0.7:4711", "10.0.0.1", "203.0.113.9"
	for name, c := range map[string]struct {
		peer        string
		header      []string // names and values
		from, proto string
	}{
		"nobody between":         {client + ":99", nil, client + ":99", ""},
		"one proxy":              {proxy, []string{"X-Forwarded-For", client, "X-Forwarded-Proto", "https"}, client + ":0", "https"},
		"two proxies":            {proxy, []string{"X-Forwarded-For", client + ", " + ingress, "X-Forwarded-Proto", "https, http"}, client + ":0", "https"},
		"on this machine":        {"127.0.0.1:1", []string{"X-Forwarded-For", client}, client + ":0", ""},
		"two headers":            {proxy, []string{"X-Forwarded-For", client, "X-Forwarded-For", ingress}, client + ":0", ""},
		"a client who lies":      {proxy, []string{"X-Forwarded-For", "127.0.0.1, " + client}, client + ":0", ""},
		"a stranger who lies":    {client + ":99", []string{"X-Forwarded-For", "127.0.0.1", "X-Forwarded-Proto", "https", "Forwarded", "for=127.0.0.1"}, client + ":99", ""},
		"RFC 7239":               {proxy, []string{"Forwarded", `for="[2001:db8::1]:4711";proto=https, for=10.0.0.1`}, "[2001:db8::1]:0", "https"},
		"RFC 7239 in capitals":   {proxy, []string{"Forwarded", "For=203.0.113.9; Proto=HTTPS"}, client + ":0", "https"},
		"a hidden client":        {proxy, []string{"Forwarded", "for=_hidden, for=10.0.0.1"}, ingress + ":0", ""},
		"with a port":            {proxy, []string{"X-Forwarded-For", client + ":1234"}, client + ":0", ""},
		"nothing said":           {proxy, nil, proxy, ""},
		"IPv4 written as IPv6":   {"[::ffff:10.0.0.7]:1", []string{"X-Forwarded-For", client}, client + ":0", ""},
		"proxies among them all": {proxy, []string{"X-Forwarded-For", "10.0.0.3, 10.0.0.2"}, "10.0.0.3:0", ""},
	} {
		trusted := Trusted{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("192.0.2.1/32")}
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = c.peer
		for i := 0; i < len(c.header); i += 2 {
			r.Header.Add(c.header[i], c.header[i+1])
		}
		trusted.Handler("", discard, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.RemoteAddr != c.from || r.Header.Get("X-Forwarded-Proto") != c.proto {
				t.Errorf("%s: %s, %q; want %s, %q", name, r.RemoteAddr, r.Header.Get("X-Forwarded-Proto"), c.from, c.proto)
			}
		})).ServeHTTP(nil, r)
	}
}

// Without trusted proxies everything is as the peer says, but for lists.
func TestNoProxies(t *testing.T) {
	for header, want := range map[string]string{"https": "https", "https, http": "https", "http,https": "http", "": ""} {
		r := httptest.NewRequest("GET", "/", nil)
		r.Header.Set("X-Forwarded-Proto", header)
		r.Header.Set("X-Forwarded-For", "127.0.0.1")
		from := r.RemoteAddr
		Trusted(nil).Handler("", discard, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.RemoteAddr != from || r.Header.Get("X-Forwarded-Proto") != want {
				t.Errorf("%q: %s, %q", header, r.RemoteAddr, r.Header.Get("X-Forwarded-Proto"))
			}
		})).ServeHTTP(nil, r)
	}
}

// A proxy passes on the headers that it does not write itself, so only one header may count.
func TestOnlyOneHeaderCounts(t *testing.T) {
	const client, forged = "203.0.113.9", "198.51.100.1"
	for _, c := range []struct {
		option      string
		header      []string
		from, proto string
		warns       bool
	}{
		{"", []string{forwardedFor, client, forwardedProto, "https", forwarded, "for=" + forged + ";proto=http"},
			client, "https", false},
		{"", []string{forwardedFor, `"` + forged + ", " + client}, client, "", false},
		{"", []string{forwardedFor, client, forwarded, "proto=https"}, client, "https", false},
		{"", []string{forwarded, "for=" + client + ";proto=https"}, client, "https", true},
		{"", []string{forwarded, "for=" + client + ";proto=http", forwardedProto, "https"}, client, "https", true},
		{"forwarded",
			[]string{forwardedFor, forged, forwardedProto, "http", forwarded, "for=" + client + ";proto=https"},
			client, "https", false},
		{"Forwarded", []string{forwarded, `for="` + forged + ", for=" + client}, client, "", false},
		{"Forwarded", []string{forwarded, "for=" + client + `;host="a,for=` + forged + `"`}, client, "", false},
		{"Forwarded", []string{forwarded, `host="a\";for=` + forged + `;";for=` + client}, client, "", false},
		{"X-Forwarded-For", []string{forwarded, "for=" + forged}, "127.0.0.1", "", true}, // the header is missing
		{"CF-Connecting-IP", []string{"CF-Connecting-IP", client, forwardedFor, forged}, client, "", false},
	} {
		r := httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr = "127.0.0.1:1"
		for i := 0; i < len(c.header); i += 2 {
			r.Header.Add(c.header[i], c.header[i+1])
		}
		var log strings.Builder
		Trusted(nil).Handler(c.option, slog.New(slog.NewTextHandler(&log, nil)), http.NotFoundHandler()).
			ServeHTTP(httptest.NewRecorder(), r)
		if address(r.RemoteAddr).String() != c.from || r.Header.Get(forwardedProto) != c.proto ||
			strings.Contains(log.String(), "--proxy-header") != c.warns {
			t.Errorf("%+v: got %s, %q, log %q", c, r.RemoteAddr, r.Header.Get(forwardedProto), &log)
		}
	}
}
