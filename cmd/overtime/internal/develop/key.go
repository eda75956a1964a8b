package develop

import (
	"crypto/rand"
	"crypto/subtle"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

const (
	keyLength      = 26 // of rand.Text, at least
	cookieLifetime = 365 * 24 * time.Hour
)

// An accessKey tells the developer from a visitor who comes through a plain TCP tunnel, whose requests can be the same
// in all else. It is in the addresses that the terminal shows, and then in a cookie.
type accessKey string

// loadAccessKey returns the key that a folder keeps between runs, so that a browser needs it only once. If the folder
// cannot be written, the key lasts for one run.
func loadAccessKey(dir string) accessKey {
	file := filepath.Join(dir, "dev-key")
	if text, err := os.ReadFile(file); err == nil && len(text) >= keyLength {
		return accessKey(text)
	}
	key := rand.Text()
	if os.MkdirAll(dir, 0o700) == nil {
		_ = os.WriteFile(file, []byte(key), 0o600)
	}
	return accessKey(key)
}

// cookieName differs between keys, since cookies ignore ports, and one may be forwarded from another machine.
func (k accessKey) cookieName() string { return "overtime-dev-" + string(k[:4]) }

// admit reports whether a request has the key. If that is in its address, the response gets the cookie.
func (k accessKey) admit(w http.ResponseWriter, r *http.Request) bool {
	is := func(text string) bool { return subtle.ConstantTimeCompare([]byte(text), []byte(k)) == 1 }
	if is(r.URL.Query().Get("key")) {
		http.SetCookie(w, &http.Cookie{Name: k.cookieName(), Value: string(k), Path: "/_dev/", HttpOnly: true,
			SameSite: http.SameSiteLaxMode, MaxAge: int(cookieLifetime.Seconds())})
		return true
	}
	cookie, err := r.Cookie(k.cookieName())
	return err == nil && is(cookie.Value)
}
