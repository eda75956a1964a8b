package netcode

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOrigins(t *testing.T) {
	o, err := NewOrigins([]string{"https://play.example.com", "http://localhost:5173", "https://x.example.com:443", "capacitor://localhost", "tauri://localhost", "app://game",
		"itch-cave://game.itch"})
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		host   string
		secure bool
		origin []string
		want   bool
	}{
		{"game.example.com", true, nil, true},
		{"game.example.com", true, []string{"https://game.example.com"}, true},
		{"GAME.example.com:443", true, []string{"https://game.example.com"}, true},
		{"game.example.com:8443", true, []string{"https://game.example.com:8443"}, true},
		{"game.example.com", true, []string{"http://game.example.com"}, false},
		{"game.example.com", false, []string{"https://game.example.com"}, true}, // behind a proxy
		{"127.0.0.1:8080", false, []string{"http://127.0.0.1:8080"}, true},
		{"[::1]:8080", false, []string{"http://[::1]:8080"}, true},
		{"127.0.0.1:8080", false, []string{"http://127.0.0.1:8081"}, false},
		{"127.0.0.1:8080", false, []string{"http://127.0.0.1"}, false},
		{"game.example.com", true, []string{"https://play.example.com"}, true},
		{"game.example.com", true, []string{"https://x.example.com"}, true},
		{"game.example.com", true, []string{"http://localhost:5173"}, true},
		{"game.example.com", true, []string{"capacitor://localhost"}, true},
		{"game.example.com", true, []string{"itch-cave://game.itch"}, true},
		{"game.example.com", true, []string{"tauri://localhost"}, true},
		{"game.example.com", true, []string{"app://game"}, true},
		{"game.example.com", true, []string{"app://other"}, false},
		{"game.example.com", true, []string{"http://play.example.com"}, false},
		{"game.example.com", true, []string{"https://play.example.com:8443"}, false},
		{"game.example.com", true, []string{"https://play.example.com.evil.com"}, false},
		{"game.example.com", true, []string{"https://evil.com"}, false},
		{"game.example.com", true, []string{"HTTPS://PLAY.EXAMPLE.COM"}, false},
		{"game.example.com", true, []string{"https://play.example.com/"}, false},
		{"game.example.com", true, []string{"null"}, false},
		{"game.example.com", true, []string{""}, false},
		{"game.example.com", true, []string{"https://game.example.com", "https://game.example.com"}, false},
		{"", false, []string{"http://"}, false},
	} {
		r := &http.Request{Host: tt.host, Header: http.Header{}}
		if tt.secure {
			r.TLS = &tls.ConnectionState{}
		}
		if tt.origin != nil {
			r.Header["Origin"] = tt.origin
		}
		if got := o.Allowed(r); got != tt.want {
			t.Errorf("host %s, TLS %v, origin %q: %v", tt.host, tt.secure, tt.origin, got)
		}
	}
	for _, bad := range []string{"", "play.example.com", "https://", "https://A.com", "https://a.com/",
		"ftp://a.com", "https://u@a.com", "https://a.com?x"} {
		if _, err := NewOrigins([]string{bad}); err == nil {
			t.Errorf("%q is taken for an origin", bad)
		}
	}
}

func TestOriginPatterns(t *testing.T) {
	const pattern = "https://*.itch.zone"
	for _, tt := range []struct {
		list, origin     string
		allowed, cookies bool
	}{
		{pattern, "https://html.itch.zone", true, false},
		{pattern, "https://a-1.b.itch.zone", true, false},
		{pattern + ":443", "https://html.itch.zone", true, false},
		{pattern + " https://own.itch.zone", "https://own.itch.zone", true, true},
		{"http://*.localhost:5173", "http://a.localhost:5173", true, false},
		{pattern, "https://itch.zone", false, false},
		{pattern, "https://.itch.zone", false, false},
		{pattern, "https://notitch.zone", false, false},
		{pattern, "http://html.itch.zone", false, false},
		{pattern, "https://html.itch.zone:8443", false, false},
		{pattern, "https://html.itch.zone.other.example", false, false},
		{pattern, "https://other.example/.itch.zone", false, false},
		{pattern, "null", false, false},
		{"*", "https://other.example", true, false},
		{"*", "null", true, false},
		{"*", "https://game.example", true, true}, // the server's own page
	} {
		o, err := NewOrigins(strings.Fields(tt.list))
		if err != nil {
			t.Fatal(err)
		}
		o = o.With(func(string) bool { return false })
		r, w := httptest.NewRequest(http.MethodPost, "https://game.example/shop", nil), httptest.NewRecorder()
		r.Header.Set("Origin", tt.origin)
		r.Header.Set("Cookie", "session=1")
		var served, cookies bool
		o.CORS(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			served, cookies = true, len(r.Cookies()) > 0
		})).ServeHTTP(w, r)
		credentials := w.Header().Get("Access-Control-Allow-Credentials") != ""
		if o.Allowed(r) != tt.allowed || served != tt.allowed || cookies != tt.cookies || credentials != tt.cookies {
			t.Errorf("%+v: served %v, cookies %v, credentials %v", tt, served, cookies, credentials)
		}
	}
	for _, bad := range []string{"https://*", "https://*.com", "https://a*.b.com", "https://a.*.com", "*.a.com",
		"https://*.*.a.com", "https://*a.b.com", "https://a.com:*"} {
		if _, err := NewOrigins([]string{bad}); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}

func TestCORS(t *testing.T) {
	o, err := NewOrigins([]string{"https://play.example.com"})
	if err != nil {
		t.Fatal(err)
	}
	called := false
	h := o.CORS(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { called = true }))
	for _, tt := range []struct {
		method, origin, ask string
		status              int
		allowed             string
		called              bool
	}{
		{"POST", "", "", 200, "", true},
		{"POST", "https://play.example.com", "", 200, "https://play.example.com", true},
		{"POST", "https://evil.com", "", 403, "https://evil.com", false},
		{"OPTIONS", "https://play.example.com", "POST", 204, "https://play.example.com", false},
		{"OPTIONS", "https://evil.com", "POST", 204, "https://evil.com", false}, // so that it can read the 403 that follows
		{"OPTIONS", "", "", 200, "", true},
	} {
		called = false
		r := httptest.NewRequest(tt.method, "/v1/quickplay", nil)
		if tt.origin != "" {
			r.Header.Set("Origin", tt.origin)
		}
		if tt.ask != "" {
			r.Header.Set("Access-Control-Request-Method", tt.ask)
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if h := w.Header(); called && tt.allowed != "" && (h.Get("Access-Control-Expose-Headers") != "Retry-After, Date" ||
			h.Get("Access-Control-Allow-Credentials") != "true") {
			t.Errorf("an allowed page cannot read Retry-After or use cookies: %v", h)
		}
		if w.Code != tt.status || called != tt.called || w.Header().Get("Access-Control-Allow-Origin") != tt.allowed || w.Header().Get("Vary") != "Origin" {
			t.Errorf("%+v: %d, called %v, %v", tt, w.Code, called, w.Header())
		}
		if tt.status == 403 && !strings.Contains(w.Body.String(), r.Header.Get("Origin")) {
			t.Errorf("%+v: %q does not name the origin", tt, w.Body)
		}
	}
}

func TestCheckUpgrade(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*http.Request)
		want   int
	}{
		{"good", func(*http.Request) {}, 0},
		{"list in Connection", func(r *http.Request) { r.Header.Set("Connection", "keep-alive, upgrade") }, 0},
		{"more subprotocols", func(r *http.Request) { r.Header.Set("Sec-WebSocket-Protocol", "other, overtime.v1") }, 0},
		{"POST", func(r *http.Request) { r.Method = "POST" }, 405},
		{"HTTP/1.0", func(r *http.Request) { r.ProtoMinor = 0 }, 400},
		{"no Upgrade", func(r *http.Request) { r.Header.Del("Upgrade") }, 426},
		{"no Connection", func(r *http.Request) { r.Header.Del("Connection") }, 426},
		{"version 8", func(r *http.Request) { r.Header.Set("Sec-WebSocket-Version", "8") }, 426},
		{"no key", func(r *http.Request) { r.Header.Del("Sec-WebSocket-Key") }, 400},
		{"short key", func(r *http.Request) { r.Header.Set("Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAA") }, 400},
		{"long key", func(r *http.Request) { r.Header.Set("Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAAAAAA") }, 400},
		{"not base64", func(r *http.Request) { r.Header.Set("Sec-WebSocket-Key", "!!!!!!!!!!!!!!!!!!!!!!==") }, 400},
		{"two keys", func(r *http.Request) { r.Header.Add("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==") }, 400},
		{"body", func(r *http.Request) { r.ContentLength = 5 }, 400},
		{"chunked body", func(r *http.Request) { r.ContentLength = -1 }, 400},
		{"other subprotocol", func(r *http.Request) { r.Header.Set("Sec-WebSocket-Protocol", "overtime.v2") }, 400},
		{"no subprotocol", func(r *http.Request) { r.Header.Del("Sec-WebSocket-Protocol") }, 400},
	} {
		r := httptest.NewRequest("GET", "/v1/play", nil)
		for k, v := range map[string]string{"Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
			"Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Protocol": "overtime.v1"} {
			r.Header.Set(k, v)
		}
		tt.change(r)
		if got, problem := checkUpgrade(r); got != tt.want || (problem == "") != (got == 0) {
			t.Errorf("%s: %d %q, want %d", tt.name, got, problem, tt.want)
		}
	}
}
