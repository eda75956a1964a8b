// Package signin turns the token of an identity provider into an account. It supports any OpenID Connect provider,
// Steam and Discord. A player id is a hash of the provider's identity, so all nodes agree on it without a database.
package signin

import (
	"context"
	"crypto/sha256"
	"encoding/base32"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"
)

// timeout bounds one request to a provider.
const timeout = 5 * time.Second

// ErrUnavailable is wrapped by a Verifier that could not reach its provider. Any other error rejects the token.
var ErrUnavailable = errors.New("the sign-in provider is not responding")

// Account is an identity that a provider has confirmed.
type Account struct {
	Issuer  string
	Subject string // unique and permanent within Issuer
	Name    string // may be empty
	Email   string // empty if the provider names none, or says that it is unverified

	AccessToken string // for the client, if the server has redeemed a code
}

// Verifier checks a provider's token, and the nonce that the client has sent with it, if any. Many goroutines call it
// at once. Its errors are for the log, unless the caller knows them to be for the player.
type Verifier func(ctx context.Context, token, nonce string) (Account, error)

const (
	idLetters = 20
	alphabet  = "abcdefghijklmnopqrstuvwxyz234567"
)

// ID returns the account's player id. Stored progress depends on it, so it must never change.
func (a Account) ID() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d:%s%s", len(a.Issuer), a.Issuer, a.Subject))
	return "u" + base32.NewEncoding(alphabet).EncodeToString(sum[:])[:idLetters]
}

// IsAccount reports whether a player id has the form of an account's.
func IsAccount(id string) bool {
	return len(id) == 1+idLetters && id[0] == 'u' && strings.Trim(id[1:], alphabet) == ""
}

// checkExact refuses white space around a setting that is compared with a provider's text, since it would never match.
func checkExact(setting string, values ...string) error {
	for _, value := range values {
		if strings.TrimSpace(value) != value {
			return fmt.Errorf("%s %.100q begins or ends with a space, so no token would match: remove it",
				setting, value)
		}
	}
	return nil
}

// checkURL requires HTTPS, except on loopback: whoever can alter a provider's responses can sign in as anybody.
func checkURL(setting, address string) error {
	u, err := url.Parse(address)
	if err == nil && u.Host != "" {
		ip, _ := netip.ParseAddr(u.Hostname())
		if u.Scheme == "https" || u.Scheme == "http" && (ip.IsLoopback() || u.Hostname() == "localhost") {
			return nil
		}
	}
	return fmt.Errorf("%s %.100q: want a URL that begins with https://", setting, address)
}

// newClient returns an HTTP client that follows only redirects which checkURL allows.
func newClient(transport http.RoundTripper) *http.Client {
	check := func(r *http.Request, via []*http.Request) error {
		if len(via) >= 10 || checkURL("redirect", r.URL.String()) != nil {
			return errors.New("redirected too often, or to a URL without https") // Steam's URL has a secret
		}
		return nil
	}
	return &http.Client{Transport: transport, Timeout: timeout, CheckRedirect: check}
}
