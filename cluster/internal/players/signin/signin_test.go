package signin

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/overtime-server/overtime/cluster/internal/players/signin/signintest"
)

// direct calls a handler without a network.
type direct struct{ http.Handler }

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r)
	return w.Result(), nil
}

func newIssuer(t *testing.T) (*signintest.Issuer, Verifier) {
	issuer := signintest.New("http://127.0.0.1")
	config := OIDC{Issuer: issuer.URL, Audience: []string{"phone", signintest.Audience}, Transport: direct{issuer}}
	verify, err := config.Verifier()
	if err != nil {
		t.Fatal(err)
	}
	return issuer, verify
}

func TestIDsNeverChange(t *testing.T) {
	id := Account{Issuer: "https://accounts.example.com", Subject: "1234"}.ID()
	if id != "uyt3zogm7iqg4lrzbnsqd" || !IsAccount(id) {
		t.Errorf("id %s", id)
	}
	if (Account{Issuer: "a", Subject: "bc"}).ID() == (Account{Issuer: "ab", Subject: "c"}).ID() {
		t.Error("two identities have one id")
	}
	for _, id := range []string{"", "user1", "g" + id[1:], id + "a", id[:10] + "-" + id[11:]} {
		if IsAccount(id) {
			t.Errorf("%q counts as an account", id)
		}
	}
}

func TestTokens(t *testing.T) {
	issuer, verify := newIssuer(t)
	with := func(claim string, value any) string { return issuer.Token("ada", map[string]any{claim: value}) }
	payload := strings.Split(issuer.Token("ada", nil), ".")[1]
	for name, c := range map[string]struct {
		token string
		valid bool
	}{
		"plain":           {issuer.Token("ada", nil), true},
		"second audience": {with("aud", []string{"other", "phone"}), true},
		"clock skew":      {with("exp", time.Now().Unix()-20), true},
		"odd name":        {with("nickname", 5), true},
		"expired":         {with("exp", time.Now().Unix()-90), false},
		"not yet valid":   {with("nbf", time.Now().Unix()+1800), false},
		"other audience":  {with("aud", "other"), false},
		"other issuer":    {with("iss", "http://127.0.0.2"), false},
		"no subject":      {with("sub", ""), false},
		"other key":       {signintest.New(issuer.URL).Token("ada", nil), false},
		"unsigned": {base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`)) + "." + payload + ".",
			false},
		"no token": {"hello", false},
	} {
		account, err := verify(t.Context(), c.token, "")
		if c.valid != (err == nil) || c.valid && account.Subject != "ada" || errors.Is(err, ErrUnavailable) {
			t.Errorf("%s: %+v, %v", name, account, err)
		}
	}
}

func TestKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		issuer, verify := newIssuer(t)
		check := func(token string) error {
			defer synctest.Wait()
			_, err := verify(t.Context(), token, "")
			return err
		}
		issuer.Down.Store(true)
		if err := check(issuer.Token("ada", nil)); !errors.Is(err, ErrUnavailable) {
			t.Fatalf("provider down: %v", err)
		}
		issuer.Down.Store(false)
		time.Sleep(fetchEvery)
		old := issuer.Token("ada", map[string]any{"exp": time.Now().Add(100 * time.Hour).Unix()})
		if err := check(old); err != nil {
			t.Fatalf("provider back: %v", err)
		}
		before := issuer.Requests.Load()
		for range 50 {
			if check(signintest.New(issuer.URL).Token("ada", nil)) == nil {
				t.Fatal("an unknown key was accepted")
			}
		}
		if n := issuer.Requests.Load() - before; n != 0 {
			t.Errorf("unknown keys caused %d requests", n)
		}
		issuer.Down.Store(true)
		time.Sleep(2 * keyLife)
		if err := check(old); err != nil {
			t.Errorf("known key during an outage: %v", err)
		}
		issuer.Down.Store(false)
		issuer.Rotate()
		time.Sleep(2 * keyLife)
		if check(old) == nil {
			t.Error("a revoked key is still accepted")
		}
		issuer.Rotate()
		time.Sleep(fetchEvery)
		if err := check(issuer.Token("ada", nil)); err != nil {
			t.Errorf("new key: %v", err)
		}
	})
}

func TestSteam(t *testing.T) {
	steam := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		const ok = `{"response":{"params":{"result":"OK","steamid":"765","ownersteamid":"766","publisherbanned":%t}}}`
		switch q := r.URL.Query(); {
		case r.URL.Path != "/ISteamUserAuth/AuthenticateUserTicket/v1/" || q.Get("key") != "SECRET":
			w.WriteHeader(http.StatusForbidden)
		case q.Get("appid") == "480" && q.Get("identity") == "overtime" && strings.HasPrefix(q.Get("ticket"), "14"):
			fmt.Fprintf(w, ok, q.Get("ticket") == "14ff")
		default:
			fmt.Fprint(w, `{"response":{"error":{"errorcode":101,"errordesc":"Invalid ticket"}}}`)
		}
	}))
	verify, err := Steam{App: 480, Identity: "overtime", Key: "SECRET", URL: steam.URL}.Verifier()
	if err != nil {
		t.Fatal(err)
	}
	if a, err := verify(t.Context(), "1400", ""); err != nil || a != (Account{Issuer: "steam", Subject: "765"}) {
		t.Errorf("valid ticket: %+v, %v", a, err)
	}
	for _, ticket := range []string{"00", "14ff", "14&appid=1"} {
		if _, err := verify(t.Context(), ticket, ""); err == nil || errors.Is(err, ErrUnavailable) {
			t.Errorf("ticket %s: %v", ticket, err)
		}
	}
	steam.Close()
	if _, err := verify(t.Context(), "1400", ""); !errors.Is(err, ErrUnavailable) ||
		strings.Contains(err.Error(), "SECRET") {
		t.Errorf("Steam down: %v", err)
	}
}
