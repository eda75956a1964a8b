package proxies

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
)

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
		trusted.Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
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
		Trusted(nil).Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.RemoteAddr != from || r.Header.Get("X-Forwarded-Proto") != want {
				t.Errorf("%q: %s, %q", header, r.RemoteAddr, r.Header.Get("X-Forwarded-Proto"))
			}
		})).ServeHTTP(nil, r)
	}
}
