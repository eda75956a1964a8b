package playback

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestOtherSitesAreRefused(t *testing.T) {
	h := protect("review.example:7000", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for _, c := range []struct {
		method, host, site, origin string
		want                       int
	}{
		{"GET", "127.0.0.1:7000", "", "", 200},
		{"GET", "localhost:7000", "same-site", "", 200}, // redirected from overtime dev
		{"GET", "Review.example:7000", "", "", 200},
		{"POST", "[::1]:7000", "same-origin", "http://[::1]:7000", 200},
		{"GET", "rebound.example:7000", "same-origin", "", 403},
		{"POST", "127.0.0.1:7000", "cross-site", "https://other.example", 403},
		{"POST", "127.0.0.1:7000", "", "https://other.example", 403},
	} {
		r, w := httptest.NewRequest(c.method, "/_replay/go", nil), httptest.NewRecorder()
		r.Host, r.Header = c.host, http.Header{"Sec-Fetch-Site": {c.site}, "Origin": {c.origin}}
		if h.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("%+v: status %d", c, w.Code)
		}
	}
}
