package token

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"strings"
	"sync/atomic"
	"time"
)

// kind is what a token is for. Its letter is in the token's text, its purpose in the key.
type kind struct {
	prefix  string
	purpose string
	index   int
}

var (
	kindPlayer = kind{"o1p.", "player", 0}
	kindResume = kind{"o1r.", "resume", 1}
	kindGuest  = kind{"o1g.", "guest", 2}
	kindLine   = kind{"o1l.", "line", 3}
	kindReplay = kind{"o1w.", "replay", 4}
	kindSealed = kind{"o1s.", "sealed replay", 5}
	kinds      = [...]kind{kindPlayer, kindResume, kindGuest, kindLine, kindReplay, kindSealed}
)

// Keyring signs and verifies tokens. It is safe for all goroutines.
type Keyring struct {
	keys atomic.Pointer[[]derived] // by cluster key; what it points to never changes
}

// derived holds the keys that are derived from one cluster key.
type derived struct {
	signing           [len(kinds)][]byte // by kind
	encryption, alias []byte             // of sealed tokens
}

// NewKeyring makes a keyring from cluster keys: 1 to 16 different ones, the first signs.
func NewKeyring(keys []Key) (*Keyring, error) {
	k := &Keyring{}
	if err := k.Replace(keys); err != nil {
		return nil, err
	}
	return k, nil
}

// Replace changes the cluster keys while the keyring is in use, which is how keys are rotated: first every node gets the new one
// behind the old, then in front of it, then the old one is dropped. Any goroutine may call it. After an error the keys are as
// they were.
func (k *Keyring) Replace(keys []Key) error {
	if err := checkKeys(keys); err != nil {
		return err
	}
	all := make([]derived, len(keys))
	for i, key := range keys {
		for _, kd := range kinds {
			d, err := derive(key, kd.purpose)
			if err != nil {
				return err
			}
			all[i].signing[kd.index] = d
		}
		all[i].encryption, all[i].alias = key.Derive("replay encryption"), key.Derive("replay alias")
	}
	k.keys.Store(&all)
	return nil
}

var encoding = base64.RawURLEncoding.Strict()

// sign returns the token of kind kd around the payload in w.
func (k *Keyring) sign(kd kind, w writer) (string, error) { return (*k.keys.Load())[0].sign(kd, w) }

func (d *derived) sign(kd kind, w writer) (string, error) {
	if w.bad {
		return "", ErrInvalid
	}
	s := kd.prefix + encoding.EncodeToString(w.p)
	s += "." + encoding.EncodeToString(mac(d.signing[kd.index], s))
	if len(s) > maxSize {
		return "", ErrInvalid
	}
	return s, nil
}

// verify checks s up to its expiry and returns its payload. A key is tried after the other; whoever forges learns from
// the time only how many keys there are.
func (k *Keyring) verify(kd kind, s string, now time.Time) (*reader, error) {
	if len(s) > maxSize || !strings.HasPrefix(s, kd.prefix) {
		return nil, errMalformed
	}
	dot := strings.LastIndexByte(s, '.')
	if dot < len(kd.prefix) {
		return nil, errMalformed
	}
	payload, err := encoding.DecodeString(s[len(kd.prefix):dot])
	if err != nil {
		return nil, errMalformed
	}
	sum, err := encoding.DecodeString(s[dot+1:])
	if err != nil || len(sum) != sha256.Size || strings.ContainsAny(s, "\r\n") { // the decoder skips line ends
		return nil, errMalformed
	}
	r := &reader{p: payload, key: k.signer(kd, s[:dot], sum)}
	if r.key == nil {
		return nil, ErrSignature
	}
	r.expires = r.expiry()
	if r.bad {
		return nil, errMalformed
	}
	if !now.Before(r.expires) {
		return nil, ErrExpired
	}
	return r, nil
}

// Expiry returns when a token says that it expires, the zero time if it is none. Anybody can write that: it is good for choosing words, not for
// letting somebody in.
func Expiry(s string) time.Time {
	for _, kd := range kinds {
		if text, ok := strings.CutPrefix(s, kd.prefix); ok && len(s) <= MaxSize {
			text, _, _ = strings.Cut(text, ".")
			payload, err := encoding.DecodeString(text)
			r := reader{p: payload}
			if at := r.expiry(); err == nil && !r.bad {
				return at
			}
		}
	}
	return time.Time{}
}

// IsGuest reports whether s has the form of a guest token. It verifies nothing.
func IsGuest(s string) bool { return strings.HasPrefix(s, kindGuest.prefix) }

// signer returns the key that has made a signature, or nil. It compares in constant time.
func (k *Keyring) signer(kd kind, text string, sum []byte) *derived {
	keys := *k.keys.Load()
	for i := range keys {
		if hmac.Equal(mac(keys[i].signing[kd.index], text), sum) {
			return &keys[i]
		}
	}
	return nil
}

func mac(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}
