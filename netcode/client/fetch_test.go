package client

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestFetchKeepsTheTokenWithinItsOrigin(t *testing.T) {
	echo := func(w http.ResponseWriter, r *http.Request) {
		_, _ = w.Write([]byte(`"` + r.Header.Get("Authorization") + `"`))
	}
	other := httptest.NewServer(http.HandlerFunc(echo))
	defer other.Close()
	mux := http.NewServeMux()
	mux.HandleFunc("/echo", echo)
	mux.Handle("/here", http.RedirectHandler("/echo", http.StatusFound))
	mux.Handle("/away", http.RedirectHandler(other.URL, http.StatusFound))
	own := httptest.NewServer(mux)
	defer own.Close()
	for path, want := range map[string]string{"here": "Bearer token", "away": ""} {
		var got string
		s := Server{URL: own.URL, Token: "token"}
		if err := s.Fetch(t.Context(), path, nil, &got); err != nil || got != want {
			t.Errorf("%s: got %q and %v, want %q", path, got, err, want)
		}
	}
}
