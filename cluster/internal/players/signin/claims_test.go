package signin

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/overtime-server/overtime/cluster/internal/players/signin/signintest"
)

func verifier(t *testing.T, issuer *signintest.Issuer, c OIDC) Verifier {
	c.Issuer, c.Audience = issuer.URL, []string{signintest.Audience}
	if c.Transport == nil {
		c.Transport = direct{issuer}
	}
	verify, err := c.Verifier()
	if err != nil {
		t.Fatal(err)
	}
	return verify
}

func TestPublicName(t *testing.T) {
	for text, want := range map[string]string{
		`{"nickname": "Countess", "given_name": "Ada", "email": "ada@example.com"}`: "Countess",
		`{"nickname": "ada.k", "given_name": "Ada", "email": "Ada.K@example.com"}`:  "Ada",
		`{"nickname": "ada.k", "name": "ada.k@example.com"}`:                        "",
		`{"given_name": "ada.k", "email": "ada.k@example.com"}`:                     "",
		`{"nickname": "ada@example.com"}`:                                           "",
		`{"nickname": "+1 555 0100", "given_name": 5}`:                              "",
		`{"nickname": "Ada", "name": "Ada King"}`:                                   "Ada",
	} {
		var c claims
		if err := json.Unmarshal([]byte(text), &c); err != nil || c.publicName() != want {
			t.Errorf("%s: %q, %v", text, c.publicName(), err)
		}
	}
}

func TestAnonymousUsersAndNonces(t *testing.T) {
	const hashed = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad" // of abc
	issuer := signintest.New("http://127.0.0.1")
	for i, c := range []struct {
		config OIDC
		claims claims
		nonce  string
		valid  bool
	}{
		{OIDC{}, claims{"is_anonymous": false, "firebase": claims{"sign_in_provider": "password"}}, "", true},
		{OIDC{}, claims{"is_anonymous": true, "nickname": 5}, "", false},
		{OIDC{}, claims{"firebase": claims{"sign_in_provider": "anonymous"}}, "", false},
		{OIDC{Anonymous: true}, claims{"is_anonymous": true}, "", true},
		{OIDC{}, claims{"nonce": "abc"}, "", true},
		{OIDC{}, claims{"nonce": "abc"}, "abc", true},
		{OIDC{}, claims{"nonce": hashed}, "abc", true},
		{OIDC{}, claims{"nonce": "abc"}, "other", false},
		{OIDC{}, nil, "abc", false},
		{OIDC{Nonce: true}, claims{"nonce": hashed}, "abc", true},
		{OIDC{Nonce: true}, claims{"nonce": hashed}, hashed, false},
		{OIDC{Nonce: true}, claims{"nonce": hashed}, "", false},
	} {
		_, err := verifier(t, issuer, c.config)(t.Context(), issuer.Token("ada", c.claims), c.nonce)
		if c.valid != (err == nil) || errors.Is(err, ErrUnavailable) {
			t.Errorf("case %d: %v", i, err)
		}
	}
}

func TestKeysOutlastAReload(t *testing.T) {
	issuer, config := signintest.New("http://127.0.0.1"), OIDC{Cache: new(KeyCache)}
	for range 2 {
		if _, err := verifier(t, issuer, config)(t.Context(), issuer.Token("ada", nil), ""); err != nil {
			t.Fatal(err)
		}
		issuer.Down.Store(true)
	}
}

func TestNoRedirectToPlainHTTP(t *testing.T) {
	issuer := signintest.New("https://id.test")
	redirect := direct{http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Scheme == "https" {
			http.Redirect(w, r, "http://id.test"+r.URL.Path, http.StatusFound)
		} else {
			issuer.ServeHTTP(w, r)
		}
	})}
	_, err := verifier(t, issuer, OIDC{Transport: redirect})(t.Context(), issuer.Token("ada", nil), "")
	if !errors.Is(err, ErrUnavailable) {
		t.Errorf("got %v", err)
	}
}

// FuzzProviderAnswers feeds discovery documents, key sets, claims and Steam's answers in, without a network.
func FuzzProviderAnswers(f *testing.F) {
	issuer, stranger := signintest.New("http://127.0.0.1"), signintest.New("http://127.0.0.1")
	keys := httptest.NewRecorder()
	issuer.ServeHTTP(keys, httptest.NewRequest("GET", "/keys", nil))
	f.Add(keys.Body.Bytes())
	f.Add([]byte(`{"jwks_uri":"http://127.0.0.1/keys","keys":[{"kty":"RSA","n":"AQAB","e":"AQAB"}]}`))
	f.Add([]byte(`{"nickname":"a","email":"a@b","is_anonymous":"true","firebase":{"sign_in_provider":1},"aud":[]}`))
	f.Add([]byte(`{"response":{"params":{"result":"OK","steamid":"765","publisherbanned":false}}}`))
	forged := stranger.Token("ada", nil)
	f.Fuzz(func(t *testing.T, answer []byte) {
		same := direct{http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(answer) })}
		for _, url := range []string{"", issuer.URL + "/keys"} {
			if a, err := verifier(t, issuer, OIDC{Keys: url, Transport: same})(t.Context(), forged, ""); err == nil {
				t.Errorf("a token with an unknown key is accepted as %+v", a)
			}
		}
		if c := (claims{}); json.Unmarshal(answer, &c) == nil {
			a, err := verifier(t, issuer, OIDC{})(t.Context(), issuer.Token("ada", c), "")
			if err == nil && (a.Subject == "" || a.Issuer != issuer.URL || strings.Contains(a.Name, "@") ||
				c.anonymous()) {
				t.Errorf("accepted as %+v", a)
			}
		}
		if a, err := readSteamAnswer(bytes.NewReader(answer)); err == nil && (a.Subject == "" || a.Issuer != "steam") {
			t.Errorf("accepted from Steam as %+v", a)
		}
	})
}
