package signin

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
)

const (
	clockSkew   = time.Minute
	keyLife     = time.Hour        // after which keys are fetched again, so that revoked ones stop working
	fetchEvery  = 10 * time.Second // at most, however many tokens name unknown keys
	maxDocument = 1 << 20          // bytes of a provider's response
)

// OIDC describes an OpenID Connect provider.
type OIDC struct {
	Issuer   string
	Audience []string // a token must be meant for one of them
	Keys     string   // URL of the key set; default: from the issuer's discovery document

	Anonymous bool // the provider's anonymous users count as accounts
	Nonce     bool // a token's nonce must be the SHA-256 of the client's

	Cache     *KeyCache         // nil: the verifier has its own
	Transport http.RoundTripper // nil: the default
}

// KeyCache keeps providers' keys from one Verifier to the next, as over a reload. The zero value is ready, and safe for
// concurrent use.
type KeyCache struct {
	sources sync.Map // *keySource, by issuer and URL of the key set
}

func (k *KeyCache) source(c OIDC) *keySource {
	if k == nil {
		return &keySource{config: c}
	}
	s, _ := k.sources.LoadOrStore([2]string{c.Issuer, c.Keys}, &keySource{config: c})
	return s.(*keySource)
}

// Verifier returns the check of the provider's ID tokens. The provider is first contacted with the first token.
func (c OIDC) Verifier() (Verifier, error) {
	if err := cmp.Or(checkExact("issuer", c.Issuer), checkExact("audience", c.Audience...)); err != nil {
		return nil, err
	}
	if err := checkURL("issuer", c.Issuer); err != nil {
		return nil, err
	}
	if c.Keys != "" {
		if err := checkURL("keys", c.Keys); err != nil {
			return nil, err
		}
	}
	if len(c.Audience) == 0 || slices.Contains(c.Audience, "") {
		return nil, errors.New(
			"audience is missing: list your client ids, or tokens for any other app would be accepted")
	}
	return (&provider{OIDC: c, source: c.Cache.source(c)}).verify, nil
}

type provider struct {
	OIDC
	source *keySource

	mu       sync.Mutex // guards the following
	verifier *oidc.IDTokenVerifier
	since    time.Time
}

// current returns a verifier whose keys are no older than keyLife, unless the provider is down.
func (p *provider) current() *oidc.IDTokenVerifier {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.verifier == nil || time.Since(p.since) > keyLife {
		keys := oidc.NewRemoteKeySet(oidc.ClientContext(context.Background(), &http.Client{Transport: p.source}),
			p.Issuer)
		p.since = time.Now()
		p.verifier = oidc.NewVerifier(p.Issuer, keys, &oidc.Config{
			SkipClientIDCheck:    true, // it takes only one audience
			SupportedSigningAlgs: []string{oidc.RS256, oidc.ES256},
			Now:                  func() time.Time { return time.Now().Add(-clockSkew) },
		})
	}
	return p.verifier
}

func (p *provider) verify(ctx context.Context, raw, nonce string) (Account, error) {
	token, err := p.current().Verify(ctx, raw)
	if err != nil {
		// go-oidc does not wrap the transport's error.
		if strings.Contains(err.Error(), ErrUnavailable.Error()) || ctx.Err() != nil {
			return Account{}, fmt.Errorf("%w: %v", ErrUnavailable, err)
		}
		return Account{}, err
	}
	if !slices.ContainsFunc(token.Audience, func(a string) bool { return slices.Contains(p.Audience, a) }) {
		return Account{}, fmt.Errorf("the token is for the audience %.100q, not %.100q", token.Audience, p.Audience)
	}
	if token.Subject == "" {
		return Account{}, errors.New("the token has no subject")
	}
	var c claims
	if err := token.Claims(&c); err != nil {
		return Account{}, err
	}
	if c.anonymous() && !p.Anonymous {
		return Account{}, errors.New(`the token is of an anonymous user (allow them with "anonymous": true)`)
	}
	if err := checkNonce(token.Nonce, nonce, p.Nonce); err != nil {
		return Account{}, err
	}
	return Account{Issuer: p.Issuer, Subject: token.Subject, Name: c.publicName(), Email: c.email()}, nil
}

// keySource answers go-oidc's requests for the key set. go-oidc sends one for every token that it cannot verify, so
// keySource limits how often the provider is asked, and serves the last key set in between and during outages.
type keySource struct {
	config OIDC

	mu      sync.Mutex // guards the following; held during a fetch, which others would have to wait for anyway
	keys    []byte
	err     error // of the last fetch
	fetched time.Time
}

// RoundTrip implements http.RoundTripper.
func (s *keySource) RoundTrip(*http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fetched.IsZero() || time.Since(s.fetched) >= fetchEvery {
		var keys []byte
		if keys, s.err = s.fetch(); s.err == nil {
			s.keys = keys
		}
		s.fetched = time.Now()
	}
	if s.keys == nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, s.err)
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(s.keys))}, nil
}

func (s *keySource) fetch() ([]byte, error) {
	discovery := struct {
		Keys string `json:"jwks_uri"`
	}{s.config.Keys}
	if discovery.Keys == "" {
		_, err := s.get(strings.TrimSuffix(s.config.Issuer, "/")+"/.well-known/openid-configuration", &discovery)
		if err = cmp.Or(err, checkURL("jwks_uri", discovery.Keys)); err != nil {
			return nil, err
		}
	}
	type key struct{ Kty, N, E, X, Y string }
	var set struct{ Keys []key }
	body, err := s.get(discovery.Keys, &set)
	usable := func(k key) bool {
		return k.Kty == "RSA" && k.N != "" && k.E != "" || k.Kty == "EC" && k.X != "" && k.Y != ""
	}
	if err == nil && !slices.ContainsFunc(set.Keys, usable) {
		err = fmt.Errorf("%s has no RSA or EC key", discovery.Keys)
	}
	return body, err
}

func (s *keySource) get(url string, into any) ([]byte, error) {
	resp, err := newClient(s.config.Transport).Get(url)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: status %d", url, resp.StatusCode)
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxDocument))
	if err == nil {
		err = json.Unmarshal(body, into)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", url, err)
	}
	return body, nil
}
