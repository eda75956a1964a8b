package address

import (
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
	"testing"
)

func TestListenAddress(t *testing.T) {
	for in, want := range map[string]string{
		"127.0.0.1:8080":             "127.0.0.1:8080",
		":8080":                      ":8080",
		"[::1]:0":                    "[::1]:0",
		"http://127.0.0.1:8080":      "127.0.0.1:8080",
		"http://localhost:8080/":     "localhost:8080",
		"https://play.example.com":   "play.example.com:443",
		"http://play.example.com":    "play.example.com:80",
		"":                           "",
		"127.0.0.1":                  "",
		"127.0.0.1:http":             "",
		"127.0.0.1:65536":            "",
		"127.0.0.1:-1":               "",
		"http://127.0.0.1:8080/play": "",
		"http://":                    "",
	} {
		if got, err := Listen(in); got != want || (err == nil) != (want != "") {
			t.Errorf("Listen(%q) = %q, %v; want %q", in, got, err, want)
		}
	}
}

func TestPlayURL(t *testing.T) {
	for _, c := range []struct {
		in   string
		tls  bool
		want string
		bad  bool
	}{
		{"", false, "", false},
		{"play.example.com:80", false, "ws://play.example.com:80/v1/play", false},
		{"play.example.com:443", true, "wss://play.example.com:443/v1/play", false},
		{"https://play.example.com", false, "wss://play.example.com/v1/play", false},
		{"http://play.example.com/", true, "ws://play.example.com/v1/play", false},
		{"wss://example.com/games/v1/play", false, "wss://example.com/games/v1/play", false},
		{"https://example.com/overtime", false, "wss://example.com/overtime/v1/play", false},
		{"https://example.com/overtime/", false, "wss://example.com/overtime/v1/play", false},
		{"wss://example.com/socket", false, "wss://example.com/socket", false},
		{"[2001:db8::1]:8080", false, "ws://[2001:db8::1]:8080/v1/play", false},
		{"2001:db8::1", true, "wss://[2001:db8::1]/v1/play", false},
		{"https://play.example.com/v1/play/", false, "wss://play.example.com/v1/play", false},
		{"https://spiele.münchen.example", false, "", true},
		{"https//example.com", false, "", true},
		{"http:/example.com", false, "", true},
		{"https://example.com:99999", false, "", true},
		{"*", false, "", true},
		{"0.0.0.0:8080", false, "", true},
		{"https://a.example.com,https://b.example.com", false, "", true},
		{"https://me:secret@example.com", false, "", true},
		{"ftp://example.com", false, "", true},
		{"https://example.com/?a=b", false, "", true},
		{"https://", false, "", true},
	} {
		if got, err := PlayURL(c.in, c.tls); got != c.want || (err != nil) != c.bad {
			t.Errorf("PlayURL(%q, %v) = %q, %v; want %q", c.in, c.tls, got, err, c.want)
		}
	}
}

func TestRequestURL(t *testing.T) {
	for _, c := range []struct {
		host  string
		tls   bool
		proto string
		want  string
	}{
		{"127.0.0.1:8080", false, "", "ws://127.0.0.1:8080/v1/play"},
		{"play.example.com", true, "", "wss://play.example.com/v1/play"},
		{"play.example.com", false, "https", "wss://play.example.com/v1/play"},
		{"play.example.com", false, "http", "ws://play.example.com/v1/play"},
		{"[::1]:8080", false, "", "ws://[::1]:8080/v1/play"},
		{"", false, "", ""},
		{":8080", false, "", ""},
		{"a@b", false, "", ""},
		{"a/b", false, "", ""},
		{"a?b", false, "", ""},
		{"a b", false, "", ""},
	} {
		r := &http.Request{Host: c.host, Header: http.Header{}}
		if c.tls {
			r.TLS = &tls.ConnectionState{}
		}
		r.Header.Set("X-Forwarded-Proto", c.proto)
		got, err := OfRequest(r)
		if got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("OfRequest(host %q, tls %v, proto %q) = %q, %v; want %q", c.host, c.tls, c.proto, got, err, c.want)
		}
	}
}

// Whatever a Host header holds, the answer is a WebSocket URL with exactly that host, or an error.
func FuzzRequestURL(f *testing.F) {
	for _, s := range []string{"127.0.0.1:8080", "[::1]:1", "a@b", "a#b", "a%zz", "\x00", "a:b:c"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, host string) {
		s, err := OfRequest(&http.Request{Host: host, Header: http.Header{}})
		if err != nil {
			return
		}
		u, err := url.Parse(s)
		if err != nil || u.Scheme != "ws" || u.Host != host || u.Path != PlayPath || u.RawQuery != "" || u.Fragment != "" || u.User != nil {
			t.Errorf("host %q gives %q", host, s)
		}
	})
}

func TestReachable(t *testing.T) {
	any4 := &net.TCPAddr{IP: net.IPv4zero, Port: 8080}
	for _, c := range []struct {
		addr net.Addr
		host string
		want string
	}{
		{&net.TCPAddr{IP: net.IPv4(10, 0, 0, 1), Port: 80}, "other", "10.0.0.1:80"},
		{any4, "play.example.com", "play.example.com:8080"},
		{any4, "::1", "[::1]:8080"},
		{any4, "", "127.0.0.1:8080"},
		{&net.TCPAddr{IP: net.IPv6unspecified, Port: 1}, "", "127.0.0.1:1"},
	} {
		if got := Reachable(c.addr, c.host); got != c.want {
			t.Errorf("Reachable(%v, %q) = %q, want %q", c.addr, c.host, got, c.want)
		}
	}
}

// A machine is reached where its default route is, not on the bridge of its containers.
func TestOwnAddress(t *testing.T) {
	at := func(cidrs ...string) (list []net.Addr) {
		for _, s := range cidrs {
			ip, n, err := net.ParseCIDR(s)
			if err != nil {
				t.Fatal(err)
			}
			list = append(list, &net.IPNet{IP: ip, Mask: n.Mask})
		}
		return list
	}
	docker := networkInterface{"docker0", at("172.17.0.1/16")}
	for _, c := range []struct {
		list           []networkInterface
		route4, route6 string
		want           string
	}{
		{[]networkInterface{docker, {"eth0", at("198.51.100.7/24", "fe80::1/64")}}, "eth0", "", "198.51.100.7"},
		{[]networkInterface{docker, {"eth0", at("198.51.100.7/24", "10.1.2.3/24")}}, "eth0", "", "10.1.2.3"},
		{[]networkInterface{{"eth0", at("2001:db8::7/64")}}, "", "eth0", "2001:db8::7"},
		{[]networkInterface{docker, {"eth0", at("2001:db8::7/64")}}, "", "eth0", "2001:db8::7"},
		{[]networkInterface{{"en0", at("192.168.1.7/24")}}, "", "", "192.168.1.7"},
		{nil, "", "", "127.0.0.1"},
	} {
		if got := ownAddress(c.list, c.route4, c.route6); got != c.want {
			t.Errorf("of %v with routes by %q and %q: %s, want %s", c.list, c.route4, c.route6, got, c.want)
		}
	}
	if got := Advertised("10.0.0.1:7946", nil, 0); got != "10.0.0.1:7946" {
		t.Errorf("an address that is given becomes %s", got)
	}
}
