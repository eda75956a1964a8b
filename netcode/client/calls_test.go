package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/schema"
)

// TestServer: the same player in every match, also when the guest's token has expired; what is refused names its cause.
func TestServer(t *testing.T) {
	var asked []string
	guests, over := 0, false
	h := httptest.NewServer(http.StripPrefix("/under", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		asked = append(asked, fmt.Sprint(r.URL.Path, " ", r.Header.Get("Authorization"), " ", string(body)))
		answer := func(status int, v any) {
			w.Header().Set("Retry-After", "3")
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(v)
		}
		switch {
		case r.Header.Get("Authorization") == "Bearer old":
			answer(401, map[string]string{"type": "urn:overtime:problem:unauthorized"})
		case r.URL.Path == "/v1/guest":
			guests++
			answer(200, map[string]string{"player_id": "g1", "token": "new"})
		case over:
			answer(404, map[string]string{"type": "urn:overtime:problem:not-found", "detail": "no such match"})
		case r.URL.Path == "/v1/route":
			answer(200, map[string]string{"url": "ws://two/v1/play"})
		default:
			answer(200, map[string]string{"match_id": "m1", "url": "ws://one/v1/play", "token": "t", "player_id": "g1"})
		}
	})))
	defer h.Close()
	s := Server{URL: h.URL + "/under/", Token: "old", Name: "Ann"}
	p, err := s.Quickplay(t.Context(), "tag")
	if err != nil || s.Token != "new" || p.Match != "m1" || p.Player != "g1" {
		t.Errorf("%+v, %v, token %q", p, err, s.Token)
	}
	if _, err := s.Join(t.Context(), "m1"); err != nil || guests != 1 {
		t.Errorf("%v, %d guests", err, guests)
	}
	if p, err = s.Resume(t.Context(), p); err != nil || p.URL != "ws://two/v1/play" {
		t.Errorf("%+v, %v", p, err)
	}
	const quickplay = `{"can_measure":true,"game":"tag","name":"Ann"}` + "\n"
	want := []string{"/v1/quickplay Bearer old " + quickplay, "/v1/guest  {\"name\":\"Ann\"}\n",
		"/v1/quickplay Bearer new " + quickplay,
		"/v1/join Bearer new {\"match_id\":\"m1\",\"name\":\"Ann\"}\n", "/v1/route Bearer new "}
	if !slices.Equal(asked, want) {
		t.Errorf("asked %q", asked)
	}
	over = true
	var refused *ServerError
	if _, err := s.Join(t.Context(), "m1"); !errors.As(err, &refused) ||
		*refused != (ServerError{Status: 404, Type: "not-found", Detail: "no such match", Retry: 3 * time.Second}) {
		t.Errorf("%v", err)
	}
	if _, err := s.Resume(t.Context(), p); !errors.As(err, &refused) {
		t.Errorf("a match that is over is resumed: %v", err)
	}
	h.Close()
	if again, err := s.Resume(t.Context(), p); err != nil || again != p {
		t.Errorf("a server that is away for a moment costs the seat: %v", err)
	}
}

func TestServerKeepsARenewedGuest(t *testing.T) {
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"match_id":"m","token":"player","guest_token":"%s+"}`, r.Header.Get("Authorization")[len("Bearer "):])
	}))
	defer h.Close()
	s := Server{URL: h.URL, Token: "guest"}
	for _, want := range []string{"guest+", "guest++"} {
		if p, err := s.Quickplay(t.Context(), ""); err != nil || p.Token != "player" || s.Token != want {
			t.Errorf("%+v, %v, guest %q, want %q", p, err, s.Token, want)
		}
	}
}

// A place from quickplay whose match has been locked since is given up; a token from a backend waits for the unlock.
func TestLockedMatch(t *testing.T) {
	for _, server := range []string{"http://match", ""} {
		synctest.Test(t, func(t *testing.T) {
			s := newServer(t)
			defer close(s.stop)
			s.with(func() { s.refuse, s.reason = schema.CloseUnavailable, lockedMatch })
			dial := s.network(20 * time.Millisecond).dial
			c, err := New(Config{URL: "ws://match/v1/play", Token: "t", Dial: dial, Handler: Nop{}, place: Place{Server: server}})
			if err != nil {
				t.Fatal(err)
			}
			if err = c.Run(t.Context()); errors.Is(err, ErrGaveUp) != (server == "") || c.Status().Next != NextJoin {
				t.Errorf("server %q: %v, %+v", server, err, c.Status())
			}
			time.Sleep(time.Minute) // timers end
		})
	}
}

// limitedFor refuses so many requests with status 429.
type limitedFor int

func (n *limitedFor) RoundTrip(*http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	if *n--; *n >= 0 {
		w.Header().Set("Retry-After", "3")
		w.WriteHeader(http.StatusTooManyRequests)
	}
	_, _ = w.WriteString("{}")
	return w.Result(), nil
}

func TestServerWaitsOutRateLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		try := func(ctx context.Context, refusals limitedFor) (time.Duration, error) {
			s, began := Server{URL: "http://one", Token: "t", HTTP: &http.Client{Transport: &refusals}}, time.Now()
			_, err := s.Quickplay(ctx, "")
			return time.Since(began), err
		}
		if took, err := try(t.Context(), 2); err != nil || took < 6*time.Second {
			t.Errorf("two refusals: %v after %v", err, took)
		}
		took, err := try(t.Context(), 1000)
		if e, ok := errors.AsType[*ServerError](err); !ok || e.Status != 429 || took > time.Minute {
			t.Errorf("endless refusals: %v after %v", err, took)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if took, err := try(ctx, 1000); !errors.Is(err, context.DeadlineExceeded) || took != time.Second {
			t.Errorf("cancelled: %v after %v", err, took)
		}
	})
}

// Servers of v0.3.0 refuse a request with a field that they do not know.
func TestSignInSendsANonceOnlyIfThereIsOne(t *testing.T) {
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Provider, Token, Name string }
		d := json.NewDecoder(r.Body)
		if d.DisallowUnknownFields(); d.Decode(&in) != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
		_, _ = w.Write([]byte("{}"))
	}))
	defer h.Close()
	s := &Server{URL: h.URL}
	if _, err := s.SignIn(t.Context(), "test", "token"); err != nil {
		t.Error(err)
	}
	if _, err := s.SignInWithNonce(t.Context(), "test", "token", "secret"); err == nil {
		t.Error("the nonce was not sent")
	}
}
