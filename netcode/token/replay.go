package token

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/hex"
	"strings"
	"time"
)

// Replay lets its bearer watch some viewpoints of a recorded match.
type Replay struct {
	Match  string    // match id, see ValidID
	Grants string    // which viewpoints, in the node's own words; at most MaxSize bytes
	Delay  uint32    // seconds for which a tick stays hidden
	Open   bool      // all viewpoints are allowed once the match has ended
	Live   bool      // a running match is joined near its end
	Expiry time.Time // seconds count

	// Rounds allows all viewpoints of the rounds that have ended. Only a sealed token can have it.
	Rounds bool
	// Alias stands for Match before the bearer of a sealed token, and is otherwise empty. VerifyReplay sets it. It is
	// the same in all tokens that one cluster key has sealed for a match.
	Alias string
}

const (
	flagOpen   = 1
	flagLive   = 2
	flagRounds = 4
)

// SealReplay returns a token for x, or ErrInvalid. Its bearer can read only the expiry; AES-256-GCM hides the rest.
func (k *Keyring) SealReplay(x Replay) (string, error) {
	if !x.valid() {
		return "", ErrInvalid
	}
	var w, plain writer
	key := &(*k.keys.Load())[0]
	x.write(&plain)
	w.expiry(x.Expiry)
	w.p = key.sealer().Seal(w.p, nil, plain.p, nil)
	return key.sign(kindSealed, w)
}

func (x *Replay) valid() bool { return ValidID(x.Match) && len(x.Grants) <= MaxSize }

func (x *Replay) write(w *writer) {
	w.text(x.Match)
	w.text(x.Grants)
	w.number(x.Delay)
	w.number(flagIf(x.Open, flagOpen) | flagIf(x.Live, flagLive) | flagIf(x.Rounds, flagRounds))
}

// VerifyReplay returns what a replay token says, sealed or not, if it is genuine and has not expired at now.
func (k *Keyring) VerifyReplay(s string, now time.Time) (Replay, error) {
	kd, known := kindReplay, uint32(flagOpen|flagLive)
	if strings.HasPrefix(s, kindSealed.prefix) {
		kd, known = kindSealed, known|flagRounds
	}
	r, err := k.verify(kd, s, now)
	if err != nil {
		return Replay{}, err
	}
	if kd == kindSealed {
		if r.p, err = r.key.sealer().Open(nil, nil, r.p, nil); err != nil {
			return Replay{}, errMalformed
		}
	}
	x := Replay{Expiry: r.expires, Match: r.id(), Grants: r.text(), Delay: r.number()}
	flags := r.number()
	if !r.end() || flags&^known != 0 {
		return Replay{}, errMalformed
	}
	x.Open, x.Live = flags&flagOpen != 0, flags&flagLive != 0
	x.Rounds = flags&flagRounds != 0
	if kd == kindSealed {
		x.Alias = "x" + hex.EncodeToString(mac(r.key.alias, x.Match)[:12])
	}
	return x, nil
}

// sealer returns the cipher of sealed tokens, which puts a random nonce before each.
func (d *derived) sealer() cipher.AEAD {
	block, _ := aes.NewCipher(d.encryption)        // the key has a valid size
	aead, _ := cipher.NewGCMWithRandomNonce(block) // which takes any block of package aes
	return aead
}
