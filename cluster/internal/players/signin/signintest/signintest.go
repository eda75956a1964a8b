// Package signintest is an OpenID Connect issuer for tests.
package signintest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"sync/atomic"
	"time"
)

// Audience is the default audience of tokens.
const Audience = "game"

// Issuer serves a discovery document and one key, and signs tokens with ES256.
type Issuer struct {
	URL      string // where it is served; set it before the first request
	Down     atomic.Bool
	Requests atomic.Int64
	key      atomic.Pointer[ecdsa.PrivateKey]
}

// New returns an issuer with a new key.
func New(url string) *Issuer {
	i := &Issuer{URL: url}
	i.Rotate()
	return i
}

// Rotate replaces the key.
func (i *Issuer) Rotate() { i.key.Store(must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))) }

func (i *Issuer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i.Requests.Add(1)
	x, y := i.public()
	switch {
	case i.Down.Load():
		w.WriteHeader(http.StatusBadGateway)
	case r.URL.Path == "/.well-known/openid-configuration":
		_ = json.NewEncoder(w).Encode(map[string]string{"issuer": i.URL, "jwks_uri": i.URL + "/keys"})
	case r.URL.Path == "/keys":
		key := map[string]string{"kty": "EC", "crv": "P-256", "alg": "ES256", "kid": x, "x": x, "y": y}
		_ = json.NewEncoder(w).Encode(map[string]any{"keys": []any{key}})
	default:
		http.NotFound(w, r)
	}
}

// Token returns an ID token that is valid for an hour. changes replace or add claims.
func (i *Issuer) Token(subject string, changes map[string]any) string {
	claims := map[string]any{"iss": i.URL, "sub": subject, "aud": Audience, "exp": time.Now().Add(time.Hour).Unix()}
	maps.Copy(claims, changes)
	kid, _ := i.public()
	signed := encode(must(json.Marshal(map[string]string{"alg": "ES256", "kid": kid}))) + "." +
		encode(must(json.Marshal(claims)))
	sum := sha256.Sum256([]byte(signed))
	r, s, err := ecdsa.Sign(rand.Reader, i.key.Load(), sum[:])
	return signed + "." + encode(append(must(r, err).FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...))
}

func (i *Issuer) public() (x, y string) {
	point := must(i.key.Load().PublicKey.Bytes())
	return encode(point[1:33]), encode(point[33:])
}

func encode(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
