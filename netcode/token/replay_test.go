package token

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"
)

func sealed(t *testing.T, k *Keyring, x Replay) (string, Replay) {
	t.Helper()
	s, err := k.SealReplay(x)
	if err != nil {
		t.Fatal(err)
	}
	got, err := k.VerifyReplay(s, now)
	if err != nil {
		t.Fatal(err)
	}
	return s, got
}

func TestSealedReplayShowsOnlyItsExpiry(t *testing.T) {
	k := newRing(t, Key{1})
	want := Replay{Match: "rk7qm3xabcdefghij", Grants: "public", Delay: 120, Open: true, Live: true, Rounds: true}
	want.Expiry = time.Unix(now.Unix()+60, 0)
	s, got := sealed(t, k, want)
	want.Alias = got.Alias
	if got != want || !ValidID(got.Alias) || !Expiry(s).Equal(want.Expiry) {
		t.Errorf("got %+v, which expires at %v", got, Expiry(s))
	}
	payload, _ := encoding.DecodeString(strings.Split(s, ".")[1])
	for _, secret := range []string{"k7qm3x", "abcdef", "public"} {
		if bytes.Contains(payload, []byte(secret)) || strings.Contains(got.Alias, secret) {
			t.Errorf("%q or the alias %s shows %s", payload, got.Alias, secret)
		}
	}
	if _, err := k.VerifyReplay(s, want.Expiry); !errors.Is(err, ErrExpired) {
		t.Errorf("at its expiry: %v", err)
	}
	if _, err := k.VerifyReplay(kindReplay.prefix+s[len(kindSealed.prefix):], now); !errors.Is(err, ErrSignature) {
		t.Errorf("as a plain token: %v", err)
	}
}

func TestAliasDependsOnTheMatchAndTheSealingKey(t *testing.T) {
	old, rotated := newRing(t, Key{1}), newRing(t, Key{2}, Key{1})
	x := Replay{Match: "m1", Expiry: now.Add(time.Hour)}
	s, first := sealed(t, old, x)
	if got, err := rotated.VerifyReplay(s, now); err != nil || got != first {
		t.Errorf("after a rotation: %+v, %v, want %+v", got, err, first)
	}
	if _, err := newRing(t, Key{2}).VerifyReplay(s, now); !errors.Is(err, ErrSignature) {
		t.Errorf("without its key: %v", err)
	}
	_, again := sealed(t, old, x)
	_, otherKey := sealed(t, rotated, x)
	x.Match = "m2"
	_, otherMatch := sealed(t, old, x)
	if again.Alias != first.Alias || otherKey.Alias == first.Alias || otherMatch.Alias == first.Alias {
		t.Errorf("aliases %s, %s, %s and %s", first.Alias, again.Alias, otherKey.Alias, otherMatch.Alias)
	}
}
